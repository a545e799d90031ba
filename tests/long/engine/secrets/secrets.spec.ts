import { X509Certificate } from "node:crypto";
import { createServer } from "node:http";
import { expect } from "chai";
import { lowCpuServices } from "../../../support/cluster/replicaSettings";
import { compileCommit, firstRelease } from "../../../support/image/release";
import { buildImageOfCommit, getTestImage } from "../../../support/image/testImage";
import { kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure } from "../../../support/mocha/skip";
import { useTools } from "../../../support/mocha/tools";
import { closeServer } from "../../../support/servers/fakeHttpServer";
import { eventually } from "../../../support/util/eventually";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { hostname, UserCloud } from "../hosts/userCloud";
import { library, read, run, waitFor, waitForImages } from "../teams/commands";
import { findCredentials, password, Tenant } from "./tenant";

const small = "CPU=0.1 MEMORY=32 DISK=[IMAGE_ID=0] GRAPHICS=[TYPE=vnc] CONTEXT=[TOKEN=YES]";
// Unlike RAW/DATA, oned lets a user write this attribute, which needs an administrator's approval.
const approved = "SPICE_OPTIONS=canary";
const bucketKey = "canary-of-a-bucket";

// The tests share one deployment and run in order.
describe("The secrets of the README's program, updated from 0.1.0", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  useTools("curl");
  const remains = new Cleanup();
  let cloud: UserCloud;
  let tenant: Tenant;
  let outputs: Record<string, string | undefined>;
  let signature: string;
  let backup: string;

  const runAsTenant = (command: string) =>
    run(`${command} --user alice --password ${password} </dev/null 2>&1 || true`);
  const readSeal = () => read("onedatastore show vm-backup --decrypt", "TEMPLATE/RESTIC_PASSWORD");
  const readSecret = async (name: string, key: string) =>
    atob(
      await kubectl([
        "-n",
        "one",
        "get",
        "secret",
        name,
        "-o",
        `jsonpath={.data.${key.replace(".", "\\.")}}`,
      ]),
    );

  async function start(template: string): Promise<number> {
    const vm = Number(await tenant.call("vm.allocate", template, false));
    await waitFor(vm, /RUNNING|FAILURE/);
    return vm;
  }

  /** Gives a new VM of the tenant a signature, as only a fault in oned's restricted attributes would. */
  async function createSigned(value: string): Promise<number> {
    const vm = Number(await tenant.call("vm.allocate", `${small} ${approved}`, true));
    await run(`onevm update ${vm} --append`, `APPROVED_VALUES="${value}"`);
    return vm;
  }

  async function expectRefused(vm: number): Promise<void> {
    await tenant.call("vm.action", "release", vm);
    expect(await waitFor(vm, /FAILURE/)).to.contain("SPICE_OPTIONS");
  }

  async function powerCycle(vm: number): Promise<void> {
    await tenant.call("vm.action", "poweroff-hard", vm);
    await waitFor(vm, /^POWEROFF/);
    await tenant.call("vm.action", "resume", vm);
    await waitFor(vm, /RUNNING/);
  }

  /** Every credential has a unique value, so each is its own canary. */
  async function listCredentials(vm: number): Promise<Record<string, string>> {
    const files = await tenant.runIn(
      "sshd",
      `cd ~/.one; for file in *_auth fireedge_key $(ls | grep derived_key); do echo "$file $(cut -d : -f 2 $file)"; done
      for file in ~/.ssh/id_rsa /etc/opennebula/hostkey/ssh_host_key; do echo "$file $(sed -n 5p $file)"; done
      for field in PASSWORD TOKEN_PASSWORD; do
        for user in oneadmin serveradmin bob; do echo "$user/$field $(oneuser show $user -x | xmllint --xpath "string(//$field)" -)"; done
      done
      ruby -r ${library}/vm-backup/plan -e 'puts "repositories #{VmBackup::Plan.derive_password("${outputs["backupPassword"]}")}"'`,
    );
    const domain = await cloud.server.runAsRoot(`virsh dumpxml --security-info one-${vm}`);
    return {
      ...Object.fromEntries(files.split("\n").map((line) => line.split(" ") as [string, string])),
      backup: outputs["backupPassword"] ?? "",
      bucket: bucketKey,
      certificate: (await readSecret("one-tls", "tls.key")).split("\n")[1] ?? "",
      console: /passwd='(.*?)'/.exec(domain)?.[1] ?? "",
    };
  }

  async function findLeaks(vm: number): Promise<string[]> {
    const text = await tenant.readEverything(vm);
    for (const part of [
      "one.datastore.info succeeded",
      "one.vmpool.infoextended succeeded",
      "ONEGATE_ENDPOINT='",
      "New LCM state",
    ]) {
      expect(text.includes(part), `the answers have "${part}"`).to.equal(true);
    }
    return findCredentials(text, await listCredentials(vm));
  }

  before(async function () {
    await requireRealHosts(this);
    cloud = await UserCloud.create(remains, "one");
    await cloud.project.install(await compileCommit(firstRelease));
    await cloud.up({
      image: { reference: (await buildImageOfCommit(firstRelease)).reference },
      services: lowCpuServices,
      credentials: undefined,
      vmBackup: { schedule: "0 0 1 1 *", trial: { enabled: false } },
    });
    await cloud.server.runAsRoot((await cloud.readOutputs())["enrolCommand"] ?? "");
    await cloud.up();
    outputs = await cloud.readOutputs();
    tenant = new Tenant(cloud, outputs["caCertificate"] ?? "");
    await cloud.guests.prepare(cloud.server);
    await run(`onegroup create team; oneuser create alice ${password} --group team; oneuser create bob Password-of-bob
      oneimage chmod 0 644; onetemplate create <<<'NAME=shared ${small} ${approved}'; onetemplate chmod 0 644
      onedatastore create <<<'NAME=own TYPE=BACKUP_DS DS_MAD=restic TM_MAD=- RESTIC_SFTP_SERVER=${hostname} RESTIC_PASSWORD=unused RESTIC_S3_SECRET_ACCESS_KEY=${bucketKey}'`);
    await tenant.call("template.instantiate", 0, "first", false, "", false);
    await waitFor(0, /RUNNING/);
    await run("onetemplate delete 0");
    signature = await read("onevm show 0", "USER_TEMPLATE/APPROVED_VALUES");
    const isMeasured = async () => (await read("onedatastore show vm-backup", "TOTAL_MB")) !== "0";
    await eventually("the backup datastore is monitored", isMeasured, 400);
    expect(await runAsTenant("onevm backup 0 -d vm-backup")).to.equal("");
    await waitFor(0, /RUNNING/);
    backup = await read("onevm show 0", "BACKUPS/BACKUP_IDS/ID");
  });

  after(() => remains.run());

  it("were readable in that release", async () => {
    expect(await findLeaks(0)).to.have.members(["repositories", "bucket", "console"]);
  });

  it("are sealed and signed again by a plain update, under the same CA", async () => {
    const [seal, held] = [await readSeal(), await createSigned(signature)];
    await tenant.call("vm.lock", 0, 2, false);
    await cloud.project.install();
    await cloud.up({ image: { reference: (await getTestImage()).reference } });
    expect((await cloud.readOutputs())["caCertificate"]).to.equal(outputs["caCertificate"]);
    const { validFromDate, validToDate } = new X509Certificate(
      await readSecret("one-tls", "tls.crt"),
    );
    expect((validToDate.getTime() - validFromDate.getTime()) / 86_400_000).to.be.at.most(825);
    await eventually("the password is sealed again", async () => (await readSeal()) !== seal, 120);
    await tenant.call("vm.unlock", 0);
    expect(await tenant.openConsole(0), "the console of a VM from before").to.contain(
      "4.size,1.0,",
    );
    await powerCycle(0);
    await expectRefused(held);
    await expectRefused(await createSigned(signature));
    expect(await kubectl(["-n", "one", "logs", "one-0", "-c", "oned"])).to.contain(
      "VM 0 keeps its approved SPICE_OPTIONS",
    );
  });

  it("are in nothing that a tenant can read", async () => {
    const vm = await start(small);
    expect(await tenant.openConsole(vm)).to.contain("4.size,1.0,");
    expect(await findLeaks(vm)).to.deep.equal([]);
    expect(await tenant.logIn()).to.match(/^set-cookie: FireedgeToken=.*; Secure/im);
  });

  it("open a tenant's backup from before the update", async () => {
    const restored = await runAsTenant(`oneimage restore ${backup} -d default --no_ip`);
    await waitForImages();
    const template = Number(/Template: (\d+)/.exec(restored)?.[1] ?? expect.fail(restored));
    // A tenant's own template approves nothing.
    await tenant.call("template.update", template, 'SPICE_OPTIONS=""', 1);
    await waitFor(
      await tenant.call("template.instantiate", template, "copy", false, "", false),
      /RUNNING/,
    );
  });

  it("let a tenant import from the LAN only within `importRanges`", async () => {
    const address = process.env["TESTBED_WORKSTATION_IP"] ?? process.env["TESTBED_NODE_IP"] ?? "";
    const paths: unknown[] = [];
    const server = createServer(({ url }, response) => {
      paths.push(url);
      response.writeHead(200, { "content-length": 1 << 20 }).end(Buffer.alloc(1 << 20, "disk"));
    }).listen(28_098, address);
    remains.add(() => Promise.resolve(server).then(closeServer));
    const create = (name: string) =>
      `oneimage create -d default --name ${name} --path http://${address}:28098/${name}`;
    expect(await runAsTenant(create("refused"))).to.contain("`importRanges`");
    await run("oneuser addgroup bob oneadmin");
    await run(`${create("first")} && ${create("second")} --user bob --password Password-of-bob`);
    await waitForImages();
    await cloud.up({ importRanges: [`${address}/32`] });
    expect(await runAsTenant(create("allowed"))).to.match(/^ID: /);
    await waitForImages();
    expect([...new Set(paths)]).to.have.members(["/first", "/second", "/allowed"]);
  });

  it("are replaced together with oneadmin's SSH key", async () => {
    const [seal, second] = [
      await readSeal(),
      await read("onevm show 0", "USER_TEMPLATE/APPROVED_VALUES"),
    ];
    await cloud.up({ keyRotation: { sshKeyGenerations: [1, 2] } });
    await cloud.up({ keyRotation: { sshKeyGenerations: [2] } });
    await eventually("the password is sealed again", async () => (await readSeal()) !== seal, 120);
    expect(await tenant.openConsole(0)).to.contain("4.size,1.0,");
    await powerCycle(0);
    await expectRefused(await createSigned(`${signature} ${second}`));
    await cloud.project.succeed(["npx", "opennebula-kubernetes", "vm-backup", "restore", "0"]);
    await waitFor(await run("onevm list --no-header -l ID | head -n 1"), /RUNNING/);
  });

  it("are followed by a `check` that names open networks and consoles", async () => {
    await run("oneacl create '@1 NET/* USE'");
    await cloud.server
      .runAsRoot(`virsh dumpxml --security-info one-0 | sed "s/127.0.0.1/0.0.0.0/" >/tmp/open.xml
      virsh destroy one-0 && virsh create /tmp/open.xml`);
    await waitFor(0, /RUNNING/);
    expect(await cloud.check("--no-paths")).to.include.members(["open-consoles", "open-networks"]);
  });
});
