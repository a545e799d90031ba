import { join } from "node:path";
import { expect } from "chai";
import { lowCpuServices } from "../../../support/cluster/replicaSettings";
import { useEngineProject } from "../../../support/engine/engineProject";
import { readLoadBalancerIp } from "../../../support/engine/planEffects";
import { Runbook } from "../../../support/engine/runbook";
import { Cleanup } from "../../../support/mocha/cleanup";
import { useTools } from "../../../support/mocha/tools";
import { buildConsoleScript } from "../../../support/servers/sunstone";
import { SunstoneSession } from "../../../support/servers/sunstoneSession";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { refused, unchecked } from "./attributeTable";
import {
  backupPassword,
  expectCheckedClones,
  expectNoForeignJob,
  expectOwnBackupsOnly,
  expectOwnersBackups,
  expectOwnersRetention,
  expectRawDisks,
  expectSealedCredentials,
} from "./backups";
import {
  create,
  library,
  read,
  run,
  runAs,
  small,
  terminate,
  waitFor,
  waitForImages,
} from "./commands";

const shellFunction = readManualCommands("guides/teams.md", "Set up a team");

// The tests share one deployment and run in order. anna is in the team "physics", and bob is in another.
describe("Two teams on a real host", function () {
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
  let address: string;

  before(async () => {
    server = await addServer(cleanup, 0, createDatastoreDirectory());
    server.host.addHostsEntry("kvm1", server.host.address);
    const { project } = cloud;
    project.setInput("hypervisors", [{ ...server.toHypervisorArgs(), name: "kvm1" }]);
    project.setInput("services", lowCpuServices);
    project.setInput("onegateEndpoint", "http://192.0.2.50:5030");
    project.setInput("backup", { password: backupPassword, schedule: "0 0 1 1 *" });
    project.setInput("vmBackup", { schedule: "0 0 1 1 *", trial: { enabled: false } });
    await project.stack.up();
    shell = await Runbook.create(project.directory);
    address = await readLoadBalancerIp("one");
  });
  after(() => cleanup.run());

  const type = (commands: string) => shell.run(`${shellFunction}\n${commands}`);
  const dumpDomain = (vm: number) =>
    server.exec("virsh", "-c", "qemu:///system", "dumpxml", "--security-info", `one-${vm}`);

  it("are set up by the manual's commands, and a member starts a VM", async () => {
    await type(readManualCommands("guides/teams.md", "Create a group with a quota"));
    expect(await read("onegroup show physics", "VM_QUOTA/VM/CPU")).to.equal("40");
    // Test kernels lack VLAN devices.
    const network = readManualCommands("guides/teams.md", "Give it a network");
    await type(network.replace(/"802.1Q"\nPHYDEV.*\nVLAN_ID.*/, '"fw"'));
    const guest = join(server.host.root, "usr/share/guest");
    await type(`cp ${guest} raw; truncate -s 2M raw; qemu-img convert -O qcow2 raw base.qcow2`);
    const isMeasured = async () => (await read("onedatastore show 1", "TOTAL_MB")) !== "0";
    await eventually("the datastore is monitored", isMeasured, 300);
    await type(readManualCommands("guides/teams.md", "Share a base image"));
    await type(readManualCommands("guides/teams.md", "Add a member"));
    await run("onegroup create others && oneuser create bob PASSWORD --group others");
    await waitForImages();
    const commands = readManualCommands("guides/teams.md", "Use the OpenNebula CLI as a member");
    await run(
      `unset ONE_AUTH; export HOME=$(mktemp -d)\n${commands.replace("https://192.0.2.50", `http://${address}`)}`,
    );
    await waitFor(0, /RUNNING/);
    expect(await server.exec("iptables", "-S")).to.match(/one-0-0-o -m mac ! --mac-source/);
  });

  it("can't use each other's networks", async () => {
    expect(await runAs("bob", `onevm create <<<'${small} NIC=[NETWORK_ID=0]'`)).to.contain(
      "Not authorized",
    );
    expect(await runAs("bob", "onevnet reserve 0 -n mine -s 1")).to.contain("Not authorized");
    expect(await runAs("bob", "onevnet list --no-header")).to.equal("");
  });

  /** Opens the console of VM 0, and returns the session and the first message that begins with `start`. */
  async function openConsole(user: string, start: string) {
    const session = await SunstoneSession.logIn(`http://${address}:2616`, user, "PASSWORD");
    const response = await fetch(`http://${address}:2616/fireedge/api/vm/0/guacamole/vnc`, {
      headers: session.headers,
    });
    const { data } = (await response.json()) as { data: string };
    const script = buildConsoleScript(`guacamole?token=${data}`, start);
    return { session, message: run(script, undefined, "fireedge") };
  }

  it("have consoles on the loopback, with a password that only Sunstone knows", async () => {
    expect(await dumpDomain(0)).to.match(/listen='127.0.0.1' passwd='.{8}'/);
    expect(await (await openConsole("anna", "4.size")).message).to.contain("4.size,1.0,");
    expect(await server.exec("ss", "-Hltn", "sport >= 5900 and sport < 6000")).to.match(
      /^LISTEN +\d+ +\d+ +127.0.0.1:5900 +\S+$/,
    );
  });

  it("lose an open console with a logout, a new password or the VM's permission", async () => {
    await run("oneuser create carol PASSWORD --group physics");
    const changes = {
      "session has ended": (session: SunstoneSession) => session.logOut(`http://${address}:2616`),
      "Not authorized": () => run("onevm chmod 0 600"),
      "session has ended|password has changed": () => run("oneuser passwd carol Another-password"),
    };
    const countTunnels = () => run("pgrep -fc '^ssh .* [v]nc 0$' || true", undefined, "fireedge");
    for (const [reason, change] of Object.entries(changes)) {
      await run("onevm chmod 0 640");
      await eventually("no console is open", async () => (await countTunnels()) === "0");
      const { session, message } = await openConsole("carol", "5.error");
      await eventually("the console is open", async () => (await countTunnels()) === "1");
      await change(session);
      expect(await message).to.match(new RegExp(reason));
    }
    await run("onevm chmod 0 600");
  });

  it("can't bring a listed attribute to the host, and can terminate such a VM", async () => {
    await type("one onegroup quota physics <<<'VM=[VMS=100]'");
    const script = 'while IFS= read -r template; do onevm create <<<"$template"; done';
    const templates = refused.map(([, template]) => `${small} ${template}\n`).join("");
    const vms = `1..${refused.length}`;
    expect((await runAs("anna", script, templates)).match(/^ID: /gm)).to.have.length(
      refused.length,
    );
    // A remedy must end within the VM's ERROR.
    const remedy =
      /(?<=: (?:Remove|Use plain characters in|Define the VM without|Detach the) )[A-Z\d/_]+(?=[\w ,`]*\. )/g;
    const listErrors = async () => (await run("onevm list -x --extended")).match(remedy) ?? [];
    await eventually(
      "all are refused",
      async () => (await listErrors()).length === refused.length,
      180,
      2000,
    );
    expect((await listErrors()).reverse()).to.deep.equal(refused.map(([attribute]) => attribute));
    expect(await server.exec("virsh", "-c", "qemu:///system", "list", "--name")).to.equal("one-0");
    expect(await run("entrypoint check || true", undefined, "sshd")).to.contain(
      "refused-attribute",
    );
    expect(await runAs("anna", `onevm terminate --hard ${vms}`)).to.equal("");
    const areGone = async () => (await run("onevm list --no-header -l ID")) === "0";
    await eventually("they are terminated", areGone, 120, 2000);
  });

  it("have a check for each attribute of a disk, NIC or rule that a driver reads", async () => {
    const used = await run(`cd /var/lib/one/remotes
      { grep -rhoE '(DISK\\\\?\\[[^]]*\\]|DISK_XPATH\\}?|NIC_XPATH\\}?)/[A-Z][A-Z_0-9]+' tm vmm/kvm; grep -rhoE '(nic|rule)\\[:\\w+' vnm; } |
      sed -E 's/.*[/:]//' | tr a-z A-Z | sort -u`);
    const checked = await run(
      `ruby -r ${library}/admission/syntax -e 'puts Admission::Syntax::PARTS.values.flat_map(&:keys)'`,
    );
    const known = new Set([...checked.split("\n"), ...Object.keys(unchecked)]);
    expect(used.split("\n")).to.include("CEPH_USER");
    expect(used.split("\n").filter((name) => !known.has(name))).to.deep.equal([]);
  });

  it("get an administrator's values only from a shared template, also after it has changed", async () => {
    const raw = `RAW=[TYPE=kvm,DATA="<description>canary</description>"]`;
    const graphics = `GRAPHICS=[TYPE=vnc,LISTEN=${server.host.address}]`;
    // Unlike RAW/DATA, oned lets a user write this attribute.
    const spice = "SPICE_OPTIONS=canary";
    await run("onetemplate create", `NAME=raw ${small} ${raw} ${graphics} ${spice}`);
    const unshared = await create("anna", "onevm create", `${small} ${spice}`);
    expect(await waitFor(unshared, /FAILURE/)).to.contain(
      "Remove SPICE_OPTIONS or ask an administrator.",
    );
    await terminate("anna", unshared);
    await run("onetemplate chmod raw 644");
    const vm = await create("anna", "onetemplate instantiate raw </dev/null", "");
    await waitFor(vm, /RUNNING/);
    await run("onetemplate delete raw");
    await runAs("anna", `onevm poweroff --hard ${vm}`);
    await waitFor(vm, /^POWEROFF/);
    await runAs("anna", `onevm resume ${vm}`);
    await waitFor(vm, /RUNNING/);
    expect(await dumpDomain(vm))
      .to.contain(">canary<")
      .and.contain(`listen='${server.host.address}'`);
    await terminate("anna", vm);
    const own = await create("anna", "onevm create", `${small} ${graphics}`);
    await waitFor(own, /RUNNING/);
    expect(await dumpDomain(own)).to.contain("listen='127.0.0.1'");
    await terminate("anna", own);
  });

  it("keep attaching disks and NICs, and using files, reservations and routers", async () => {
    await run("echo canary >/var/tmp/file");
    const file = await create(
      "anna",
      "oneimage create -d files --no_check_capacity",
      "NAME=note.txt TYPE=CONTEXT PATH=/var/tmp/file",
    );
    await waitForImages();
    expect(await runAs("anna", "onevnet reserve physics -n mine -s 3")).to.match(/ID: 1/);
    const template = `${small} OS=[MACHINE=pc] CONTEXT=[NETWORK=YES,FILES_DS="$FILE[IMAGE_ID=${file}]"] NIC=[NETWORK_ID=1]`;
    const vm = await create("anna", "onevm create", template);
    await waitFor(vm, /RUNNING/);
    for (const command of ["disk-attach", "nic-attach"]) {
      const device = command === "disk-attach" ? "--image 0" : "--network 0";
      expect(await runAs("anna", `onevm ${command} ${vm} ${device}`)).to.equal("");
      expect(await waitFor(vm, /RUNNING/)).to.equal("");
    }
    await runAs("anna", `onevm poweroff --hard ${vm}`);
    await waitFor(vm, /^POWEROFF/);
    await runAs("anna", `onevm disk-attach ${vm}`, "DISK=[IMAGE_ID=0,CEPH_CONF=/canary]");
    expect(await waitFor(vm, /^POWEROFF/)).to.contain("without DISK/CEPH_CONF.");
    expect(await read(`onevm show ${vm}`, "TEMPLATE/DISK[2]")).to.equal("");
    await terminate("anna", vm);

    const routers = await create(
      "oneadmin",
      "onetemplate create",
      `NAME=router ${small} VROUTER=YES`,
    );
    await run(`onetemplate chmod ${routers} 644`);
    const router = await create(
      "anna",
      "onevrouter create",
      "NAME=router NIC=[NETWORK_ID=0,FLOATING_IP=YES]",
    );
    expect(await runAs("anna", `onevrouter instantiate ${router} ${routers} </dev/null`)).to.equal(
      "",
    );
    await waitFor(await read(`onevrouter show ${router}`, "VMS/ID"), /RUNNING/);
    await runAs("anna", `onevrouter delete ${router}`);
  });

  it("give a guest only what the `onegate` command needs, even in oneadmin's VM", async () => {
    const vm =
      /\d+/.exec(await run(`onevm create <<<'${small} CONTEXT=[TOKEN=YES] ROLE_NAME=web'`))?.[0] ??
      "";
    await waitFor(vm, /RUNNING/);
    const send = (method: string, path: string, body: string) =>
      run(
        `curl -so /dev/null -w '%{http_code}' -X ${method} -H "X-ONEGATE-TOKEN: $(cat ~/vms/${vm}/token.txt)" -H 'X-ONEGATE-VMID: ${vm}' --data-binary @- 'http://127.0.0.1:5030${path}'`,
        body,
      );
    const act = (perform: string, params: unknown) =>
      send("POST", `/vms/${vm}/action`, JSON.stringify({ action: { perform, params } }));
    expect(await act("attachdisk", "DISK=[IMAGE_ID=0]")).to.equal("403");
    expect(await act("chmod", "666")).to.equal("403");
    for (const body of ["SERVICE_ID =1", 'A="a" service_id="1"', "TPM_STATE=a"]) {
      expect(await send("PUT", "/vm", body), body).to.equal("403");
    }
    expect(await send("PUT", "/vm", "<TEMPLATE><SERVICE_ID>1</SERVICE_ID></TEMPLATE>")).to.equal(
      "400",
    );
    expect(await send("PUT", "/vm?type=2", "*")).to.equal("400");
    expect(await send("PUT", "/vm", "READY=YES")).to.equal("200");
    expect(await send("PUT", "/vm", "NOTE=a")).to.equal("200");
    expect(await send("PUT", "/vm?type=2", "NOTE")).to.equal("200");
    expect(await read(`onevm show ${vm}`, "USER_TEMPLATE")).to.match(/^\s*YES\s*web\s*$/);
    expect(await act("terminate", true)).to.equal("204");
    await waitFor(vm, /DONE/);
  });

  it("keep a VM's network during a live migration between datastores", async () => {
    const vm = await create(
      "anna",
      "onevm create",
      `${small} DISK=[IMAGE_ID=0] NIC=[NETWORK_ID=0]`,
    );
    await waitFor(vm, /RUNNING/);
    await run("onedatastore create", "NAME=second TYPE=SYSTEM_DS TM_MAD=local");
    await run(`onevm migrate --live ${vm} kvm1 second; onedatastore disable second`);
    expect(await waitFor(vm, /RUNNING/)).to.equal("");
    const log = await run(`cat ~/datastores/.vm-logs/${vm}.log`);
    expect(log).to.contain("operation: migrate").and.not.contain("operation: clean");
    await terminate("anna", vm);
  });

  it("can't read a backup credential, which differs from the operator's", () =>
    expectSealedCredentials(type));

  it("back up and restore their own VMs, before and after the nightly job", () =>
    expectOwnersBackups());

  it("clone images, except a raw one that a guest has made look like an overlay", () =>
    expectCheckedClones());

  it("can't back up each other's VMs with a job", () => expectNoForeignJob());

  it("keep the backups that the owner's own KEEP_LAST allows", () => expectOwnersRetention());

  it("can't make a backup delete another image", () => expectOwnBackupsOnly());

  it("can't make a driver follow what a guest has written into a raw disk", () =>
    expectRawDisks(server));

  it("can't make OneDRS plan for a cluster that doesn't use it", async () => {
    await run(
      `printf '#!/bin/sh\\ntouch /tmp/optimized\\n' >/var/lib/one/remotes/scheduler/one_drs/optimize`,
    );
    await runAs("bob", "onecluster optimize 0; sleep 2");
    expect(await run("test -e /tmp/optimized; echo $?")).to.equal("1");
    await run(
      "onecluster update 0 --append <<<'ONE_DRS=[AUTOMATION=manual,POLICY=pack]' && onecluster optimize 0",
    );
    await run("timeout 20 sh -c 'until test -e /tmp/optimized; do sleep 1; done'");
  });

  it("show an auditor no credential", async () => {
    const commands = readManualCommands("security/users.md", "Create a read-only auditor");
    await type(commands);
    expect(
      await type(readManualCommands("security/users.md", "Create a read-only auditor, 2")),
    ).to.contain("anna");
    expect(await runAs("vera", "onehost list")).to.contain("kvm1");
    for (const object of ["oneuser show 2", "onevm show 0", "oneimage show 1"]) {
      expect(await runAs("vera", object)).to.contain("Not authorized");
    }
  });

  it("see Sunstone's tabs for service templates, and none for services that are off", async () => {
    const tabs = await run(
      "cd /etc/one/fireedge/sunstone/views; ls */*; grep -h 'create_dialog:' user/service-template-tab.yaml",
    );
    expect(tabs)
      .to.match(/create_dialog: true/)
      .and.not.match(/oneks|provider/);
  });
});
