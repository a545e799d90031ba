import { expect } from "chai";
import { coreServices, slowProbes } from "../../../support/cluster/replicaSettings";
import { useEngineProject } from "../../../support/engine/engineProject";
import { Runbook } from "../../../support/engine/runbook";
import { execInPod, waitForJob } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { useTools } from "../../../support/mocha/tools";
import { serveGuestImage } from "../../../support/servers/guestImageServer";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";

const shellFunction = readManualCommands(
  "guides/opennebula-tasks.md",
  "OpenNebula tasks: networks, GPUs, VMs, OneFlow and showback",
);

// The tests share one deployment and run in order, so that the objects get the IDs of the manual.
describe("The manual's task and ACL recipes", function () {
  this.timeout(900_000);
  useTools("qemu-img");
  before(function () {
    return requireRealHosts(this);
  });
  const cloud = useEngineProject("one", {
    "credentials.sshPrivateKey": sampleKeys.pkcs1.privateKey,
    "tproxy.enabled": "false",
  });
  const cleanup = new Cleanup();
  let server: KvmHost;
  let shell: Runbook;

  before(async () => {
    server = await addServer(cleanup, 0, createDatastoreDirectory());
    const { project } = cloud;
    project.setInput("hypervisors", [{ ...server.toHypervisorArgs(), name: "kvm1" }]);
    project.setInput("services", coreServices);
    project.setInput("settings", [
      ...slowProbes(170, "EXEC_VM", "MONITOR_VM"),
      { file: "/etc/one/oned.conf", action: "rm", path: "VM_RESTRICTED_ATTR", value: "BACKUP" },
    ]);
    project.setInput("showback", { costs: { cpu: 3600, memory: 0.01, disk: 0.0001 } });
    await project.stack.up();
    shell = await Runbook.create(project.directory);
  });
  after(() => cleanup.run());

  /** Runs the manual's commands on the workstation. */
  const type = (commands: string) => shell.run(`${shellFunction}\n${commands}`);
  const run = (script: string) =>
    execInPod({ namespace: "one", pod: "one-0", container: "oned" }, script);
  const read = (object: string, path: string) =>
    run(`${object} -x | xmllint --xpath 'string(/*/${path})' -`);

  /** Runs a script as a user whose password is the manual's, and returns its output even if it fails. */
  const runAs = (user: string, script: string) =>
    run(`echo ${user}:PASSWORD >/tmp/auth; export ONE_AUTH=/tmp/auth; { ${script}; } 2>&1 || true`);

  async function waitForState(vm: string, state: string): Promise<void> {
    const hasState = async (): Promise<boolean> => {
      const found = await run(`onevm list --no-header -l STAT -f NAME=${vm}`);
      if (found === "fail") throw new Error(await read(`onevm show ${vm}`, "USER_TEMPLATE/ERROR"));
      return found === state;
    };
    await eventually(`${vm} is in state "${state}"`, hasState, 90, 1000);
  }

  it("creates the helpdesk, a team with a quota, and the auditors", async () => {
    await type(
      readManualCommands("security/users.md", "Let a helpdesk restart VMs but not delete them"),
    );
    await type(readManualCommands("guides/teams.md", "Create a group with a quota"));
    await type(readManualCommands("security/users.md", "Create a read-only auditor"));
    await run("for user in alice bob; do oneuser create $user PASSWORD --group physics; done");
    await run(
      "onetemplate create --name large --cpu 41 --memory 64 && onetemplate chown large alice",
    );
    expect(await runAs("alice", "onetemplate instantiate large")).to.match(
      /limit of 40 reached for CPU/,
    );
  });

  it("lets an auditor read the logs in Kubernetes, but no Secret", async () => {
    await type(readManualCommands("security/users.md", "Create a read-only auditor, 3"));
    const ask = async (request: string) =>
      (await shell.try(`kubectl -n one --as vera auth can-i ${request}`)).stdout.trim();
    expect(await ask("get pods --subresource=log")).to.equal("yes");
    expect(await ask("get secrets")).to.equal("no");
    expect(await ask("create pods --subresource=exec")).to.equal("no");
  });

  it("creates a VLAN network, and replaces its security group", async () => {
    await type(readManualCommands("guides/opennebula-tasks.md", "VLAN and VXLAN networks"));
    await type(
      readManualCommands("guides/opennebula-tasks.md", "Security groups: a firewall for VMs"),
    );
    expect(await read("onevnet show office", "VLAN_ID")).to.equal("20");
    expect(await read("onevnet show office", "TEMPLATE/SECURITY_GROUPS")).to.equal("100");
    // Test kernels lack VLAN devices, so the VMs get a plain bridge.
    await run("printf '%s\\n' VN_MAD=fw PHYDEV= | onevnet update office --append");
  });

  it("imports a disk, and runs it behind the security group", async () => {
    const url = await serveGuestImage(cleanup, server.host);
    const commands = readManualCommands("guides/opennebula-tasks.md", "Import VMs from Proxmox, 2");
    // With `--vcpu`, the NIC would need vhost-net, which test kernels lack.
    await type(
      commands.replace("http://files.example.net/web1.qcow2", url).replace(" --vcpu 2", ""),
    );
    await waitForState("web1", "runn");
    const rules = await server.exec("iptables", "-S");
    expect(rules)
      .to.contain("--dports 22,80,443")
      .and.to.match(/-i -j DROP$/m);
    expect(rules, "the group `default`").not.to.match(/-i -j RETURN$/m);
  });

  it("stores a user's SSH key", async () => {
    const { publicKey } = sampleKeys.openssh;
    const commands = readManualCommands("guides/opennebula-tasks.md", "SSH into a VM");
    const output = await type(
      `echo '${publicKey}' >key.pub\n${commands.replace("~/.ssh/id_ed25519", "key")}`,
    );
    expect(output).to.contain("10.0.20.100");
    expect(await read("oneuser show oneadmin", "TEMPLATE/SSH_PUBLIC_KEY")).to.equal(
      publicKey.trim(),
    );
  });

  it("takes a snapshot, and reverts to it", async () => {
    for (const command of readManualCommands("guides/opennebula-tasks.md", "Take a VM snapshot")
      .trim()
      .split("\n")) {
      await type(command);
      await waitForState("web1", "runn");
    }
    expect(await read("onevm show web1", "TEMPLATE/SNAPSHOT/NAME")).to.equal("before-update");
    expect(await read("onevm show web1", "USER_TEMPLATE/ERROR")).to.equal("");
    await run("onevm snapshot-delete web1 0");
    await waitForState("web1", "runn");
  });

  it("lets the helpdesk power a VM off, but neither it nor the auditor delete it", async () => {
    const id = await read("onevm show web1", "ID");
    for (const user of ["hedda", "vera"]) {
      expect(await runAs(user, `onevm terminate --hard ${id}`)).to.contain(
        "Not authorized to perform MANAGE VM",
      );
    }
    expect(await runAs("vera", `onevm poweroff --hard ${id}`)).to.contain("Not authorized");
    expect(await runAs("vera", "onevnet reserve 0 --name mine --size 1")).to.contain(
      "Not authorized",
    );
    expect(await runAs("hedda", `onevm poweroff --hard ${id}`)).to.equal("");
    await waitForState("web1", "poff");
  });

  it("lets owners set BACKUP once its restriction is removed, but still not RECOVERY", async () => {
    await run("onevm chown web1 bob");
    const append = (line: string) => runAs("bob", `echo ${line} | onevm update web1 --append`);
    expect(await append("BACKUP=NO")).to.equal("");
    expect(await append("RECOVERY=NO")).to.contain("restricted attribute");
  });

  it("resizes a VM and its disk", async () => {
    const commands = readManualCommands("guides/opennebula-tasks.md", "Resize a VM or its disk");
    for (const command of commands.replace("40G", "1G").replace("8192", "512").trim().split("\n")) {
      await type(command);
      await waitForState("web1", "poff");
    }
    expect(await read("onevm show web1", "TEMPLATE/DISK/SIZE")).to.equal("1024");
    expect(await read("onevm show web1", "TEMPLATE/MEMORY")).to.equal("512");
  });

  it("doubles a host's CPU capacity", async () => {
    const total = Number(await read("onehost show kvm1", "HOST_SHARE/TOTAL_CPU"));
    await type(readManualCommands("guides/opennebula-tasks.md", "CPU and memory overcommit"));
    expect(Number(await read("onehost show kvm1", "HOST_SHARE/MAX_CPU"))).to.equal(2 * total);
  });

  it("keeps two VMs of an anti-affined role off the same host", async () => {
    await type(
      readManualCommands(
        "guides/opennebula-tasks.md",
        "Keep VMs on different hosts (VM anti-affinity)",
      ),
    );
    const create = (name: string) =>
      run(
        `echo 'NAME=${name} CPU=0.1 MEMORY=64 VMGROUP=[VMGROUP_NAME=shop,ROLE=db]' | onevm create`,
      );
    await create("db1");
    await waitForState("db1", "runn");
    await create("db2");
    const isRejected = async () =>
      (await read("onevm show db2", "USER_TEMPLATE/SCHED_MESSAGE")) !== "";
    await eventually("the scheduler rejects db2", isRejected, 120, 1000);
    await waitForState("db2", "pend");
  });

  it("offboards a user, and keeps their objects", async () => {
    await run(`onevm chown db1 alice && oneimage chown web1 alice && onesecgroup chown web alice`);
    await type(readManualCommands("security/users.md", "Offboard a user"));
    expect(await runAs("alice", "onevm list")).to.contain("couldn't be authenticated");
    await type(readManualCommands("security/users.md", "Offboard a user, 2"));
    await type(readManualCommands("security/users.md", "Offboard a user, 3"));
    for (const object of [
      "onevm show db1",
      "oneimage show web1",
      "onetemplate show large",
      "onesecgroup show web",
    ]) {
      expect(await read(object, "UNAME"), object).to.equal("bob");
    }
  });

  it("finds who deleted a VM and a template", async () => {
    const bob = await read("oneuser show bob", "ID");
    expect(await runAs("bob", "onevm terminate --hard web1 && onetemplate delete large")).to.equal(
      "",
    );
    await waitForState("web1", "");
    expect(
      await type(readManualCommands("security/users.md", "Audit log: find who deleted a VM")),
    ).to.match(new RegExp(` ${bob} terminate`));
    expect(
      await type(readManualCommands("security/users.md", "Audit log: find who deleted a VM, 2")),
    ).to.match(new RegExp(`UID:${bob} .*one\\.template\\.delete`));
  });

  it("calculates showback on demand", async () => {
    await type(readManualCommands("guides/opennebula-tasks.md", "Showback and billing"));
    await waitForJob("one", "showback-now");
    const costs = await run("oneshowback list -x | xmllint --xpath 'sum(//CPU_COST)' -");
    expect(Number(costs)).to.be.greaterThan(1);
  });
});
