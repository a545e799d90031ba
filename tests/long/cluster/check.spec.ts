import { expect } from "chai";
import { isObject, type JsonObject, objectsAt, textAt } from "../../../cli/lib/util/json";
import { eventually } from "../../support/docker";
import { kubectl, losePod, runJob } from "../../support/kubectl";
import { made } from "../../support/made";
import { Remains } from "../../support/remains";
import { needRealHosts, type RealCloud, startRealCloud, withBackups } from "./faults/realCloud";
import type { Server } from "./faults/server";
import { Writers } from "./faults/writers";

const datastore = "/var/lib/one/datastores/0";

describe("`check` on real hypervisors", function () {
  this.timeout(1_800_000);
  const remains = new Remains();
  let cloud: RealCloud;
  let machines: Writers;
  let first: Server;
  let second: Server;

  before(async function () {
    await needRealHosts(this);
    cloud = await startRealCloud(remains, 2, withBackups);
    [first, second] = [made(cloud.servers[0]), made(cloud.servers[1])];
    machines = new Writers(cloud);
    await machines.furnish();
  });

  afterEach(() => machines.end());
  after(() => remains.remove());

  /** What a check says, as the command asks for it. */
  async function check(...words: string[]): Promise<JsonObject> {
    const place = ["-n", cloud.frontEnd.namespace, cloud.frontEnd.pod, "-c", "sshd"];
    const command = ["/usr/local/bin/entrypoint", "check", ...words];
    const said = await kubectl(["exec", ...place, "--", ...command], { seconds: 300 });
    const answer: unknown = JSON.parse(said.trim().split("\n").at(-1) ?? "");
    return isObject(answer) ? answer : {};
  }

  const found = async (...words: string[]): Promise<string[]> =>
    objectsAt(await check(...words), "findings").map((one) => textAt(one, "id") ?? "");

  async function repair(id: string): Promise<void> {
    const answer = await check("--repair", id);
    expect(answer["repaired"], JSON.stringify(answer)).to.deep.equal([id]);
  }

  async function isLocked(id: number): Promise<boolean> {
    return (await machines.run(`onevm show -x ${id}`)).includes("<LOCKED>1</LOCKED>");
  }

  /** Begins a live migration from the first to the second, and returns in the middle of it. */
  async function moving(id: number): Promise<void> {
    await first.inside("virsh", "-c", "qemu:///system", "migrate-setspeed", `one-${id}`, "1");
    await machines.run(`onevm migrate --live ${id} ${second.host.name}`);
    const arrives = ["pgrep", "-f", `^/usr/bin/qemu.*guest=one-${id},.*-incoming`];
    const isArriving = (): Promise<boolean> => second.inside(...arrives).then(Boolean, () => false);
    await eventually("the machine arrives", isArriving, 60, 50);
  }

  /** Switches a machine on, which must have its disk. */
  async function resumes(id: number, starts: number): Promise<void> {
    await machines.run(`onevm resume ${id}`);
    await machines.becomes(id, "runn");
    const isOn = async (): Promise<boolean> => (await machines.written(id)).starts === starts + 1;
    await eventually("it has all that it had written", isOn, 60);
  }

  it("tells what a killed machine and a dead hypervisor leave of a migration", async () => {
    const id = await machines.start("moving", first);
    const { starts } = await machines.written(id);
    await moving(id);
    await first.inside("pkill", "-KILL", "-f", `^/usr/bin/qemu.*guest=one-${id},`);
    await machines.becomes(id, "runn");
    expect(await found()).to.deep.equal([`not-running-${id}`]);
    await repair(`not-running-${id}`);
    await machines.becomes(id, "poff");
    await resumes(id, starts);

    await moving(id);
    await first.powerOff();
    await machines.becomes(id, "runn");
    await first.start();
    // What is left on the other host looks newer than the disk.
    expect(await found("--lock"))
      .to.include("unused-disks")
      .and.not.to.include(`two-copies-${id}`);
    await repair("unused-disks");
    await machines.run(`onehost forceupdate ${first.host.name}`);
    await machines.becomes(id, "poff", 300);
    await resumes(id, starts + 1);
    expect(await found("--lock")).to.deep.equal([]);
  });

  it("saves the only copy of a disk after a failed migration and a wrong recovery", async () => {
    const id = await machines.start("stranded", first);
    const { starts } = await machines.written(id);
    await machines.run(`onevm poweroff --hard ${id}`);
    await machines.becomes(id, "poff");
    await second.inside("install", "-d", "-o", "root", datastore);
    await machines.run(`onevm migrate ${id} ${second.host.name}`);
    await machines.becomes(id, "fail");
    expect(await found()).to.deep.equal([`disk-elsewhere-${id}`]);
    await machines.run(`onevm recover --success ${id}`);
    await machines.becomes(id, "poff");
    expect(await found()).to.deep.equal([`disk-elsewhere-${id}`]);

    // It compares by itself soon after that, but not in the first minutes of a front-end.
    await eventually("the machine is locked", () => isLocked(id), 480, 5000);
    const back = `onevm migrate ${id} ${first.host.name} 2>&1 || true`;
    expect(await machines.run(back)).to.contain("VM is locked");
    await second.inside("chown", "-R", "oneadmin:", datastore);
    await repair(`disk-elsewhere-${id}`);
    await machines.run(`onevm migrate ${id} ${first.host.name}`);
    await machines.becomes(id, "poff");
    await resumes(id, starts);
  });

  it("keeps what machines write after a backup that was killed", async () => {
    const [one, two] = [await machines.start("one", first), await machines.start("two", first)];
    const before = [await machines.written(one), await machines.written(two)];
    await killBackup(one, two);

    // A person helps one of them. The next backup would delete what it writes into.
    await machines.run(`onevm recover --failure ${one}`);
    await machines.becomes(one, "runn");
    expect(await found("--lock")).to.include(`unmerged-overlay-${one}`);
    expect(await isLocked(one)).to.equal(true);
    await repair(`unmerged-overlay-${one}`);

    await runJob(cloud.frontEnd.namespace, "one-vm-backup");
    expect(await found("--lock")).to.deep.equal([]);
    const after = [await machines.written(one), await machines.written(two)];
    expect(after.map(({ starts }) => starts)).to.deep.equal(before.map(({ starts }) => starts));
    for (const [at, { writes }] of after.entries()) {
      expect(writes).to.be.greaterThan(made(before[at]).writes);
    }
  });

  /** Kills the front-end while both are backed up. */
  async function killBackup(...ids: number[]): Promise<void> {
    const { frontEnd } = cloud;
    const job = ["job", "-n", frontEnd.namespace, "first"];
    const slow = `#!/bin/bash\n[[ " $* " != *" convert "* ]] || sleep 600\nexec /usr/bin/qemu-img.real "$@"\n`;
    await first.inside(
      "bash",
      "-c",
      `cd /usr/bin && mv qemu-img qemu-img.real && printf %s '${slow}' >qemu-img && chmod 0755 qemu-img`,
    );
    await kubectl(["create", ...job, "--from=cronjob/one-vm-backup"]);
    for (const id of ids) {
      const overlay = ["test", "-s", `${datastore}/${id}/tmp/overlay_0.qcow2`];
      const isThere = (): Promise<boolean> =>
        first.inside(...overlay).then(
          () => true,
          () => false,
        );
      await eventually(`machine ${id} writes into an overlay`, isThere, 300);
    }
    const { uid } = (await frontEnd.currentPod()).metadata;
    await losePod(frontEnd.place("oned"));
    await kubectl(["delete", ...job]);
    await first.inside("bash", "-c", "mv /usr/bin/qemu-img.real /usr/bin/qemu-img; pkill -x sleep");
    await frontEnd.podIs("there is a new pod", ({ metadata }) => metadata.uid !== uid);
    await frontEnd.ready();
  }
});
