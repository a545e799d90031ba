import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getObjects, isObject, type JsonObject } from "../../../../cli/lib/util/json";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { kubectl, runJob } from "../../../support/kubernetes/kubectl";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import { runForOutput } from "../../../support/util/runCommand";
import { FakeBmc, waitForFencingTests } from "../faults/fakeBmc";
import type { KvmHost } from "../faults/kvmHost";
import { addServer, createDatastoreDirectory, withBackups } from "../faults/realCloud";
import { WritingVms } from "../faults/writingVms";

/** Seconds between a host's probes. Each probe starts Ruby, and the hosts share their CPUs with Ceph and the pods. */
const probePeriods = { STATE_VM: "60", EXEC_VM: "120", MONITOR_VM: "300", MONITOR_HOST: "300" };

/** A front-end with VM failover and VM backups, and two KVM hosts that share only the directory /srv. */
export class StorageCloud {
  readonly vms: WritingVms;

  private constructor(
    readonly frontEnd: TestFrontEnd,
    readonly servers: readonly [KvmHost, KvmHost],
  ) {
    this.vms = new WritingVms(this);
  }

  static async start(cleanup: Cleanup): Promise<StorageCloud> {
    const servers = [
      await addServer(cleanup, 0, createDatastoreDirectory()),
      await addServer(cleanup, 1, createDatastoreDirectory()),
    ] as const;
    const nfsExports = createDatastoreDirectory();
    for (const server of servers) {
      for (const { host } of servers) server.host.addHostsEntry(host.name, host.address);
      // OpenNebula's published node package has this setting, which migrations need. A package built from source may lack it.
      server.host.write(".ssh/config", "StrictHostKeyChecking accept-new\n");
      await server.powerOff();
      await installStorageClients(server);
      await runForOutput("mount", ["--bind", nfsExports, join(server.host.root, "srv")]);
      await server.start();
    }
    const bmc = new FakeBmc(new Map(servers.map((server) => [server.host.name, server])));
    cleanup.add(() => bmc.close());
    const redfish = await bmc.listen(getWorkstationAddress());
    const frontEnd = await TestFrontEnd.deploy((address) => ({
      services: { ...lowCpuServices, ...coreServices, sshd: {} },
      hypervisors: servers.map((server) => ({
        ...server.toHypervisorArgs(),
        powerControl: { redfish, system: server.host.name },
      })),
      settings: [
        ...Object.entries(probePeriods).map(([name, value]) => ({
          file: "/etc/one/monitord.conf",
          path: `PROBES_PERIOD/${name}`,
          value,
        })),
        // libvirt doesn't recognize the FUSE mount that replaces NFS as shared storage.
        {
          file: "/var/lib/one/remotes/etc/vmm/kvm/kvmrc",
          path: "MIGRATE_OPTIONS",
          value: "--unsafe",
        },
      ],
      // A busy test server must not make a healthy host look hung.
      recovery: { silenceSeconds: 60 },
      tproxy: { enabled: false },
      onegateEndpoint: `http://${address}:5030`,
      ...withBackups,
    }));
    cleanup.add(() => frontEnd.remove());
    await frontEnd.waitForEnrollment();
    await waitForFencingTests(2, () => frontEnd.run("onehost list -x"));
    return new StorageCloud(frontEnd, servers);
  }

  /** Runs commands from the manual in the front-end pod, with this cloud's hosts in place of kvm1 and kvm2. */
  runManualCommands(commands: string): Promise<string> {
    const names = this.servers.map(({ host }) => host.name).join(" ");
    return this.frontEnd.run(
      `one() { TMPDIR=/tmp/oned "$@"; }\n${commands.replaceAll("kvm1 kvm2", names)}`,
    );
  }

  /** Runs an entrypoint command in the container that the CLI uses, and returns its output. */
  runEntrypoint(...args: string[]): Promise<string> {
    const target = ["-n", this.frontEnd.namespace, this.frontEnd.pod, "-c", "sshd"];
    const command = ["/usr/local/bin/entrypoint", ...args];
    return kubectl(["exec", ...target, "--", ...command], { seconds: 1200 });
  }

  /** Returns the findings of `check`, except for the directories that failovers leave on failed hosts. */
  async check(): Promise<JsonObject[]> {
    const output = await this.runEntrypoint("check");
    const result: unknown = JSON.parse(output.trim().split("\n").at(-1) ?? "");
    if (!isObject(result)) throw new Error(`\`check\` printed no result: ${output}`);
    return getObjects(result, "findings").filter(({ kind }) => kind !== "unused-disks");
  }

  /** Imports tests/outside-host/guest.asm into a datastore, under the datastore's name. */
  async importGuest(datastore: string): Promise<void> {
    const hasSize = async (): Promise<boolean> =>
      /<TOTAL_MB>[1-9]/.test(await this.frontEnd.run(`onedatastore show -x ${datastore}`));
    await eventually(`${datastore} has reported its size`, hasSize, 600, 1000);
    const guest = readFileSync(join(this.servers[0].host.root, "usr/share/guest"), "base64");
    await this.frontEnd.run(
      `base64 -d <<<${guest} >/var/tmp/guest && truncate -s 16M /var/tmp/guest
      oneimage create -d ${datastore} --name ${datastore} --path /var/tmp/guest --type OS --prefix vd`,
    );
    const isReady = async (): Promise<boolean> =>
      (await this.frontEnd.run(`oneimage show -x ${datastore}`)).includes("<STATE>1</STATE>");
    await eventually("the image is ready", isReady, 300, 1000);
  }

  /** Starts a VM and returns its ID. By default, it has the imported guest, a volatile disk and a context CD. */
  async startVm(
    storage: "ceph" | "nfs",
    server: KvmHost,
    template = `CPU=0.1 MEMORY=64 DISK=[IMAGE=${storage}-images] DISK=[TYPE=fs,FORMAT=raw,SIZE=4,DEV_PREFIX=vd]
      CONTEXT=[NETWORK=NO] OS=[ARCH=x86_64,MACHINE=pc,BOOT=disk0] FEATURES=[ACPI=yes,GUEST_AGENT=no]`,
  ): Promise<number> {
    const output = await this.frontEnd.run(`onevm create --hold <<<'${template}'`);
    const id = Number(/\d+/.exec(output)?.[0]);
    await this.frontEnd.run(`onevm deploy ${id} ${server.host.name} ${storage}-disks`);
    await this.waitUntilRunning(id, server);
    return id;
  }

  /** Live-migrates a VM and waits until it has arrived. */
  async migrate(id: number, target: KvmHost): Promise<void> {
    await this.frontEnd.run(`onevm migrate --live ${id} ${target.host.name}`);
    await this.waitUntilRunning(id, target);
  }

  /** Runs the VM backup CronJob once, and returns its log. */
  backUp(): Promise<string> {
    return runJob(this.frontEnd.namespace, "one-vm-backup", `backup-${Date.now()}`);
  }

  /** Sets an option of OpenNebula's backup job, which the first backup has created. */
  async configureBackupJob(option: string): Promise<void> {
    await this.frontEnd.run(
      `echo ${option} >/tmp/job && onebackupjob update vm-backup /tmp/job --append`,
    );
  }

  /** Restores a VM's newest backup as a new VM, and returns the new ID. */
  async restoreCopy(id: number): Promise<number> {
    const output = await this.runEntrypoint("vm-backup", "restore", String(id));
    return Number(requireInitialized(/restored as VM (\d+)/.exec(output)?.[1]));
  }

  /** Powers on the hosts that are off, and returns them to service. */
  async restoreHosts(): Promise<void> {
    for (const server of this.servers.filter(({ isOn }) => !isOn)) {
      await server.start();
      await this.frontEnd.run(`onehost enable ${server.host.name}`);
    }
    const areOn = async (): Promise<boolean> =>
      (await this.frontEnd.run("onehost list --csv --no-header -l STAT")) === "on\non";
    await eventually("both hosts are monitored", areOn, 600, 1000);
  }

  /** Returns all hosts to service, and terminates all VMs. */
  async reset(): Promise<void> {
    await this.restoreHosts();
    await this.vms.terminateAll();
  }

  /** Waits until the front-end has fenced a host and finished its failover. */
  async waitUntilOffline({ host }: KvmHost): Promise<void> {
    const isOffline = async (): Promise<boolean> =>
      (await this.frontEnd.run("onehost list --csv -l NAME,STAT")).includes(`${host.name},off`);
    await eventually(`${host.name} is offline`, isOffline, 600, 1000);
  }

  /** Waits until OpenNebula reports that a VM is running on a host. */
  async waitUntilRunning(id: number, { host }: KvmHost): Promise<void> {
    const row = new RegExp(`^${id},runn,${host.name}$`, "m");
    const isRunning = async (): Promise<boolean> =>
      row.test(await this.frontEnd.run("onevm list --csv -l ID,STAT,HOST"));
    await eventually(`VM ${id} is running on ${host.name}`, isRunning, 600, 1000);
  }
}

/** Runs the part of host preparation that installs the NFS and Ceph clients, with the test server's network. */
async function installStorageClients({ host }: KvmHost): Promise<void> {
  const functions = [
    "host-packages",
    "package-login",
    "package-source",
    "hypervisor-packages",
    "storage-clients",
  ].map((file) => readFileSync(join(projectRoot, "docker/caretaker/enrolment", file), "utf8"));
  const variables = "version=unused repository=unused repository_key=unused";
  const steps =
    "set -eu; identify_system; finish_installations; read_sources; install_storage_clients";
  const input = [variables, ...functions, `{ ${steps}; } </dev/null`].join("\n");
  const mounts = `mount --bind /dev "$1/dev" && mount -t proc proc "$1/proc" &&
    for file in resolv.conf hosts; do mount --bind -o ro "/etc/$file" "$1/etc/$file"; done &&
    exec chroot "$1" sh -s`;
  const isolated = ["--mount", "--propagation", "private", "sh", "-c", mounts, "sh", host.root];
  await runForOutput("unshare", isolated, { input, seconds: 1800 });
}
