import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { lowCpuServices } from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { getTestImage } from "../../support/image/testImage";
import { kubectl } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipBecause } from "../../support/mocha/skip";
import { buildConsoleScript } from "../../support/servers/sunstone";
import { eventually } from "../../support/util/eventually";

const off = { enabled: false };
const services = { ...lowCpuServices, hem: off, oneflow: off };
const masterArgs: Partial<OpenNebulaArgs> = { services, federation: { mode: "master" } };

const getUrl = ({ namespace }: TestFrontEnd) => `http://one.${namespace}.svc:2633/RPC2`;

const createUser = (frontEnd: TestFrontEnd, name: string) =>
  frontEnd.run(`oneuser create ${name} Password-of-${name}`);

async function listUsers(frontEnd: TestFrontEnd): Promise<string[]> {
  return (await frontEnd.run("oneuser list --no-header --csv -l NAME")).trim().split("\n");
}

function waitForUser(frontEnd: TestFrontEnd, name: string): Promise<void> {
  const hasUser = async () => (await listUsers(frontEnd)).includes(name);
  return eventually(`the user ${name} is replicated`, hasUser, 120, 2000);
}

async function stop({ namespace, pod }: TestFrontEnd): Promise<void> {
  await kubectl(["scale", "-n", namespace, "statefulset/one", "--replicas=0"]);
  const wait = ["wait", "--for=delete", "-n", namespace, `pod/${pod}`, "--timeout=120s"];
  await kubectl(wait, { seconds: 130 });
}

async function restart(frontEnd: TestFrontEnd): Promise<void> {
  await kubectl(["rollout", "restart", "-n", frontEnd.namespace, "statefulset/one"]);
  await frontEnd.waitUntilReady();
}

// The tests share both zones and run in order.
describe("A federation of two zones", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let master: TestFrontEnd;
  let zone: TestFrontEnd;

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned doesn't replicate");
    master = await TestFrontEnd.deploy(masterArgs);
    remains.add(() => master.remove());
    zone = await TestFrontEnd.deploy({ services });
    remains.add(() => zone.remove());
  });
  after(() => remains.run());

  it("gives a joining front-end the master's users, and keeps its templates", async () => {
    await createUser(master, "alice");
    await zone.run("onetemplate create --name web --cpu 1 --memory 64");
    zone.password = master.password;
    // Rendered manifests have only a placeholder for the load balancer's address.
    const urls = { master: getUrl(master), endpoint: getUrl(zone) };
    await zone.update({ services, federation: { mode: "slave", zone: "paris", ...urls } });
    expect(await listUsers(zone)).to.include("alice");
    expect(await master.run("onezone list --no-header --csv -l ID,NAME")).to.contain("100,paris");
    expect(await zone.run("onetemplate list")).to.contain("web");
    expect(await master.run("onetemplate list")).not.to.contain("web");
  });

  it("replicates users that are created in either zone", async () => {
    await createUser(master, "bob");
    await waitForUser(zone, "bob");
    await createUser(zone, "carol");
    expect(await listUsers(master)).to.include("carol");
    await waitForUser(zone, "carol");
  });

  it("opens the console of the zone's VM through the master's Sunstone", async () => {
    // The zone's own SSH server plays the guest's.
    await zone.run(`set -e
      printf '%s\\n' NAME=guests VN_MAD=dummy BRIDGE=guests 'AR=[TYPE=IP4,IP=${zone.address},SIZE=1]' | onevnet create
      timeout 60 sh -c 'until onevnet list | grep -q rdy; do sleep 1; done'
      printf '%s\\n' CPU=1 MEMORY=32 'NIC=[NETWORK=guests,SSH=YES]' 'CONTEXT=[USERNAME=guest,PASSWORD=wrong]' | onevm create --hold
      onevm chown 0 alice users`);
    const runInSunstone = (script: string) => master.run(script, master.pod, "fireedge");
    const requestToken = async (user: string) => {
      const answer = await runInSunstone(`api=http://127.0.0.1:2616/fireedge/api
        curl -fsS -o /dev/null -c /tmp/cookies -d user=${user} -d token=Password-of-${user} $api/auth
        curl -sS -b /tmp/cookies "$api/vm/0/guacamole/ssh?zone=100"`);
      return (JSON.parse(answer) as { data: string }).data;
    };
    expect(await requestToken("bob")).to.contain("Not authorized");
    const query = `zone=100&token=${await requestToken("alice")}`;
    expect(await runInSunstone(buildConsoleScript(`external-guacamole?${query}`))).to.match(
      /^5\.ready/,
    );
    expect(await runInSunstone(buildConsoleScript(`guacamole?${query}`))).to.contain(
      "is for zone 100",
    );
  });

  it("starts the zone and accepts its users while the master is down", async () => {
    await stop(master);
    await restart(zone);
    await zone.run(
      "onetemplate create --name own --cpu 1 --memory 64 --user alice --password Password-of-alice",
    );
  });

  it("resynchronizes the zone after the master has run without `federation`", async () => {
    await master.update({ services });
    await createUser(master, "dave");
    await master.update(masterArgs);
    await restart(zone);
    expect(await listUsers(zone)).to.include("dave");
    await createUser(master, "erin");
    await waitForUser(zone, "erin");
  });

  it("promotes the zone, with its users, after the master is lost", async () => {
    await stop(master);
    await zone.update(masterArgs);
    await createUser(zone, "frank");
    expect(await listUsers(zone)).to.include.members(["alice", "erin", "frank"]);
    expect(await zone.run("onetemplate list")).to.contain("own");
  });
});
