import { expect } from "chai";
import type { RunningContainer } from "../../image/support/runningContainer";
import { usePod } from "../../image/support/suiteHooks";
import { getTestImage } from "../../support/image/testImage";
import { skipBecause } from "../../support/mocha/skip";

interface Step {
  readonly kind: string;
  readonly id: number;
  readonly name: string;
  readonly state: string;
  readonly by?: string;
}

const createObjects = `
create() { echo "$2" >/tmp/template && "$1" create "\${@:3}" /tmp/template; }
onegroup create physics
oneuser create alice Password-of-alice --group physics
onegroup addadmin physics alice
echo 'VM=[CPU=4,MEMORY=4096]' >/tmp/quota && oneuser quota alice /tmp/quota && onegroup quota physics /tmp/quota
create onesecgroup 'NAME=web RULE=[PROTOCOL=TCP,RULE_TYPE=inbound,RANGE=443]'
create onevnet 'NAME=lan VN_MAD=802.1Q PHYDEV=eth0 AUTOMATIC_VLAN_ID=YES SECURITY_GROUPS=100 AR=[TYPE=IP4,IP=10.0.0.1,SIZE=20]'
onevnet hold lan 10.0.0.5
create onevntemplate 'NAME=plain VN_MAD=bridge'
create onevrouter 'NAME=router NIC=[NETWORK=lan,FLOATING_IP=YES]'
create onetemplate $'NAME=web CPU=1 MEMORY=64 NIC=[NETWORK=lan] NOTE="it\\'s <a> & \\\\"b\\\\" für"'
onetemplate chown web alice physics && onetemplate chmod web 640
oneimage create -d default --name disk --type DATABLOCK --size 1 --format raw --no_check_capacity
timeout 60 bash -c 'until oneimage list | grep rdy; do sleep 1; done'
oneimage chown disk alice physics
onevdc create lab && onevdc addgroup lab physics && onevdc addvnet lab 0 lan && onevdc adddatastore lab 0 default
oneacl create '#2 IMAGE/* USE'`;

const deleteObjects = `
cp -r /var/lib/one/datastores/1 /tmp/images
onevdc delete lab; onetemplate delete web; onevrouter delete router; onevntemplate delete plain; oneimage delete disk
onevnet release lan 10.0.0.5; onevnet delete lan; onesecgroup delete web
timeout 60 bash -c 'while oneimage show disk || onevnet show lan; do sleep 1; done'
oneuser delete alice; onegroup delete physics`;

/** Prints each object as XML, and the ACL rules without their IDs. */
const showObjects = `
for object in group:physics user:alice secgroup:web vnet:lan vntemplate:plain vrouter:router template:web image:disk vdc:lab; do
  "one\${object%:*}" show --xml "\${object#*:}"
done
onecluster show --xml default | grep -A2 '<VNETS'
onedatastore show --xml default | grep -A2 '<IMAGES'
oneacl list --xml | grep STRING | sort`;

// The tests share one cloud and run in order.
describe("`undo` with a real oned", function () {
  this.timeout(600_000);
  const pod = usePod();
  let sshd: RunningContainer;
  let since: string;
  let original: string;

  async function runScript(script: string): Promise<string> {
    const { code, stdout, stderr } = await sshd.run("bash", "-ec", script);
    expect(code, stdout + stderr).to.equal(0);
    return stdout;
  }

  const undo = async <Result>(args: string) =>
    JSON.parse(await runScript(`entrypoint undo ${args}`)) as Result;

  /** Restores what `undo plan` lists for a kind and a name, and returns the problems. */
  async function restore(object: string): Promise<string[]> {
    const { steps } = await undo<{ steps: Step[] }>(`plan ${object} ${since}`);
    const ids = steps.map(({ kind, id }) => `${kind}/${id}`).join(" ");
    const result = await undo<{ problem?: string; problems?: string[] }>(`back ${since} ${ids}`);
    return result.problems ?? [String(result.problem)];
  }

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned has no such tables");
    await pod.boot();
    sshd = await pod.start("sshd");
    await runScript(createObjects);
    original = await runScript(showObjects);
    await runScript("entrypoint undo copy");
    since = (await runScript("date +%s.%N")).trim();
    await runScript(deleteObjects);
  });

  it("lists the deleted objects, and who deleted them", async () => {
    const { changes } = await undo<{ changes: Step[] }>(`list ${since}`);
    const gone = changes.filter(({ state }) => state === "gone");
    expect(gone.map(({ kind, name, by }) => `${kind} ${name} by ${by}`)).to.have.members(
      [
        ...["group physics", "user alice", "vdc lab", "security-group web", "network lan"],
        ...["network-template plain", "virtual-router router", "template web", "image disk"],
      ].map((object) => `${object} by oneadmin`),
    );
  });

  it("restores everything but an image whose file is missing", async () => {
    expect(await restore("all all")).to.have.lengthOf(1);
    await runScript("oneuser show --user alice --password Password-of-alice");
  });

  it("restores the image with its file, after which all objects are as before", async () => {
    await runScript("cp /tmp/images/* /var/lib/one/datastores/1");
    expect(await restore("image disk")).to.deep.equal([]);
    expect(await runScript(showObjects)).to.equal(original);
  });

  it("reverts the attributes, name, owner and permissions of a changed object", async () => {
    await runScript(`echo MEMORY=128 >/tmp/template && onetemplate update web /tmp/template
      onetemplate chmod web 666 && onetemplate chown web oneadmin oneadmin && onetemplate rename web other`);
    expect(await restore("template web")).to.deep.equal([]);
    expect(await runScript(showObjects)).to.equal(original);
  });
});
