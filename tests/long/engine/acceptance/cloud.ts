import type { OpenNebulaArgs } from "../../../../index";
import type { OnedAccess } from "../../../image/support/xmlRpc";
import { MetalLb } from "../../../support/cluster/metalLb";
import { lowCpuServices, waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import type { PackedProject } from "../../../support/engine/packedProject";
import { startRepository } from "../../../support/image/packageRepository";
import {
  execInPod,
  kubectl,
  removeNamespace,
  tryKubectl,
} from "../../../support/kubernetes/kubectl";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { getTestRegistry } from "../../../support/mocha/prerequisites";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import { readReadmeProgram } from "../../../support/util/manualExamples";
import { runForOutput } from "../../../support/util/runCommand";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import { addUnpreparedServer } from "../../cluster/faults/realCloud";
import { Guests } from "../hosts/guests";
import { NpmProject } from "./npmProject";

/** The README's address. In the program, it stands for the load balancer's current address. */
export const readmeAddress = "192.0.2.50";

/** The README's program in a project with the packed package, MetalLB, and two servers without OpenNebula. */
export class ReadmeCloud {
  readonly namespace = "one";
  readonly guests = new Guests((script) => this.run(script));
  /** oneadmin's access to the API, as of the last update. */
  access: OnedAccess = { password: "" };
  /** The load balancer's address. */
  address = "";
  private readonly fragments: string[] = [];

  private constructor(
    readonly project: PackedProject,
    readonly hosts: readonly [KvmHost, KvmHost],
    readonly metalLb: MetalLb,
  ) {}

  /** Creates the servers, and the project with the package of a built checkout. */
  static async create(remains: Cleanup, checkout: string): Promise<ReadmeCloud> {
    const hosts = [
      await addUnpreparedServer(remains),
      await addUnpreparedServer(remains, 1),
    ] as const;
    for (const { host } of hosts) {
      for (const other of hosts) host.addHostsEntry(other.host.name, other.host.address);
    }
    const project = await NpmProject.create(readReadmeProgram(), checkout);
    const cloud = new ReadmeCloud(project, hosts, await MetalLb.start(remains));
    remains.add(() => removeNamespace(cloud.namespace));
    cloud.project.write("key", sampleKeys.pkcs1.privateKey, 0o600);
    await cloud.type(`pulumi config set registry ${requireInitialized(getTestRegistry())}`);
    await cloud.moveTo("one.example.net");
    await cloud.adaptToTestbed();
    return cloud;
  }

  private async adaptToTestbed(): Promise<void> {
    const storeKey = readManualCommands("hosts/add-hosts.md", "Add a host");
    await this.type(storeKey.replace("~/.ssh/id_ed25519", "key"));
    const { url, keyUrl, version } = await startRepository();
    this.set({
      version,
      expose: this.metalLb.buildExpose(readmeAddress),
      hypervisors: this.hosts.map((host) => host.toHypervisorArgs()),
      storage: { datastores: { accessMode: "ReadWriteMany" } },
      // Only requests: three replicas must fit on the test bed's node.
      services: lowCpuServices,
    });
    this.set(`backup: { password: config.getSecret("backup.password") },
      image: {
        build: {
          registry: config.require("registry"),
          packageRepository: "${url}",
          packageKey: "${keyUrl}",
          network: "host",
        },
      }`);
    await this.setEnrollment();
  }

  /** Sets `enrolment` to the login, the test bed's packages and this value of `preflight`. */
  async setEnrollment(preflight?: boolean): Promise<void> {
    const { url, keyUrl } = await startRepository();
    this.set(`enrolment: {
      login: { privateKey: config.requireSecret("enrolment.login.privateKey") },
      packageRepository: "${url}",
      packageKey: "${keyUrl}",
      preflight: ${String(preflight)},
    }`);
  }

  /** Selects a new load balancer address, `monitorAddress` and `hostname` for the next update. */
  async moveTo(hostname: string): Promise<void> {
    this.address = await this.metalLb.findFreeAddress();
    for (const { host } of this.hosts) host.addHostsEntry(hostname, this.address);
    this.set({ hostname });
  }

  /** Waits until a host is about to copy a disk from this name, and holds it there. Returns the function that releases it. */
  async holdTransfer(hostname: string): Promise<() => Promise<unknown>> {
    const runOnHosts = (script: string) =>
      Promise.all(this.hosts.map((host) => host.runAsRoot(script)));
    await runOnHosts(`cat >/usr/local/bin/ssh <<'END'
#!/bin/sh
case "$*" in "-n ${hostname} "*tar*) touch /tmp/held; while [ -e "$0" ]; do sleep 0.2; done ;; esac
exec /usr/bin/ssh "$@"
END
chmod 755 /usr/local/bin/ssh`);
    const isHeld = async () => (await runOnHosts("find /tmp -maxdepth 1 -name held")).some(Boolean);
    await eventually("a transfer is held", isHeld, 240, 1000);
    return () => runOnHosts("rm -f /usr/local/bin/ssh /tmp/held");
  }

  /** Replaces inputs in the program. A string is TypeScript, as in the manual. */
  set(inputs: Partial<OpenNebulaArgs> | string): void {
    this.fragments.push(typeof inputs === "string" ? inputs : JSON.stringify(inputs).slice(1, -1));
    const program = readReadmeProgram(...this.fragments);
    this.project.write("index.ts", program.replaceAll(readmeAddress, this.address));
  }

  /** Runs plain `pulumi up`, and returns its output. */
  async up(): Promise<string> {
    const output = await this.project.succeed(["pulumi", "up", "--yes"]);
    const { oneadminPassword: password = "", caCertificate } = JSON.parse(
      await this.type("pulumi stack output --json --show-secrets"),
    ) as Record<string, string>;
    this.access = { address: this.address, password, caCertificate };
    return output;
  }

  /** Deletes the leader's pod, and waits until its successor is ready. */
  async deleteLeaderPod(): Promise<void> {
    const pod = ["-n", this.namespace, `pod/${await waitForLeaderPod(this)}`];
    await kubectl(["delete", ...pod], { seconds: 600 });
    const isReady = async () =>
      (await tryKubectl(["wait", ...pod, "--for=condition=Ready"])).code === 0;
    await eventually("a new pod is ready", isReady, 300, 1000);
  }

  /** Runs commands in the project's directory, and returns their standard output. */
  type(commands: string): Promise<string> {
    const { path: cwd, env } = this.project;
    return runForOutput("bash", ["-eo", "pipefail", "-c", commands], { cwd, env, seconds: 900 });
  }

  /** Runs a script in the leader's oned container. */
  async run(script: string): Promise<string> {
    const pod = await waitForLeaderPod(this);
    return execInPod({ namespace: this.namespace, pod, container: "oned" }, script);
  }
}
