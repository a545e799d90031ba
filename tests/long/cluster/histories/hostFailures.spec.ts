import { expect } from "chai";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { getTestImage } from "../../../support/image/testImage";
import { execInPod } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { readFixture } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import { pickRandom, sampleRandom } from "../../../support/util/random";
import { type Cloud, offline, running } from "../../histories/cloud";
import { expectCheckFindsMisplacedVms } from "../../histories/misplacedVms";
import { Operator } from "../../histories/operator";
import { type Outcome, runScenarios } from "../../histories/scenarioRunner";
import {
  getSimulatedCloud,
  getOnedContainer,
  type SimulatedFrontEnd,
  deploySimulatedFrontEnd,
} from "./frontEnd";
import { PodProgram } from "./podProgram";

const size = Number(process.env["OPENNEBULA_TEST_HOSTS"] ?? 30);
const names = Array.from({ length: size }, (_, number) => `kvm${number}`);
const total = names.length * 2;
/** More simultaneous failures would count as a mass outage, in which no host is fenced. */
const maxVictims = Math.floor(size * 0.4);

const library = "/usr/local/lib/opennebula-kubernetes";
const controller = "http://127.0.0.1:8000";
const plan = {
  afterSeconds: 3,
  hosts: names.map((name, number) => ({
    ...{ name, address: `127.1.0.${number + 1}`, sshPort: 2022 },
    powerControl: { redfish: controller, system: name },
  })),
};

/** The ways in which a host fails: the commands for the simulator, and whether fencing can be confirmed. */
const failures = {
  "loses its power": { orders: ["dies"], isProven: true },
  "stands still": { orders: ["freezes"], isProven: true },
  "loses its power, and its power control with it": {
    orders: ["loses-control", "dies"],
    isProven: false,
  },
  "stands still, and its power control is away": {
    orders: ["loses-control", "freezes"],
    isProven: false,
  },
} as const;
type FailureKind = keyof typeof failures;
const often: readonly FailureKind[] = ["loses its power", "loses its power", "stands still"];
const all = [...often, ...often, ...(Object.keys(failures) as FailureKind[])];

/** If more hosts than this fail together, those that still have power get 10 minutes before they are fenced. */
const mostFencedAtOnce = 2;
const powerLosses = all.filter((kind) => failures[kind].orders.at(-1) === "dies");

describe("VM failover with failing simulated hosts", function () {
  this.timeout(24 * 3_600_000);
  let frontEnd: SimulatedFrontEnd;
  let cloud: Cloud;
  let hosts: PodProgram;
  let watch: PodProgram;
  const remains = new Cleanup();

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned can't manage hosts");
    frontEnd = await deploySimulatedFrontEnd({ services: coreServices });
    remains.add(() => frontEnd.remove());
    cloud = getSimulatedCloud(frontEnd);
    const place = getOnedContainer(frontEnd);
    const script = "/tmp/simulated-hosts.rb";
    await execInPod(place, `cat >${script}`, readFixture("simulated-hosts.rb"));
    const environment = ["env", "HOME=/var/lib/one", `LIBRARY=${library}`];
    hosts = new PodProgram(place, [...environment, "ruby", script, ...names]);
    remains.add(hosts.end);
    await hosts.waitForOutput("ready");
    // An earlier run may have been interrupted.
    for (const name of names) await hosts.send(`returns ${name}`);
    await cloud.populate(names, total);
    await new Operator(cloud).reconcile();
    await waitForVms([]);
    watch = new PodProgram(place, ["entrypoint", "recovery", "watch"]);
    remains.add(watch.end);
    watch.write(JSON.stringify(plan));
    await watch.waitForOutput("monitoring the hosts");
    await eventually("each fencing device is matched to its host", hasAllUuids, 180, 1000);
  });

  after(() => remains.run());

  /** Without its UUID, a host that fails together with others could be mistaken for one of them. */
  async function hasAllUuids(): Promise<boolean> {
    const pool = await cloud.call("hostpool.info");
    return pool.split("<SYSTEM_UUID>").length > names.length;
  }

  /** Waits until all VMs run, and none is on one of these hosts. */
  function waitForVms(dead: readonly string[]): Promise<void> {
    return eventually(
      `all VMs run, and none on ${dead.join(", ")}`,
      async () => {
        expect(await cloud.readSplitBrains()).to.equal("");
        const machines = await cloud.listVms();
        const good = machines.filter(
          ({ state, host }) => state === running && !dead.includes(host),
        );
        return machines.length === total && good.length === total;
      },
      300,
      1000,
    );
  }

  /** Asserts that the VMs of hosts whose fencing is unconfirmed stay there. */
  async function expectNotMoved(
    unfenced: readonly string[],
    before: Map<number, string>,
  ): Promise<void> {
    const places = await cloud.readPlacement();
    for (const [id, host] of before) {
      if (unfenced.includes(host)) expect(["", undefined, host]).to.include(places.get(id));
    }
  }

  /** Waits until the front-end has set these hosts offline. */
  function waitForOffline(dead: readonly string[]): Promise<void> {
    const isOut = async (): Promise<boolean> => {
      const known = await cloud.listHosts();
      return dead.every((name) => known.find((host) => host.name === name)?.state === offline);
    };
    return eventually(`${dead.join(", ")} are offline`, isOut, 300, 1000);
  }

  async function runScenario(chance: () => number): Promise<Outcome> {
    const victims = sampleRandom(names, 1 + Math.floor(chance() * maxVictims), chance);
    const possible = victims.length > mostFencedAtOnce ? powerLosses : all;
    const fates = new Map(victims.map((name) => [name, failures[pickRandom(possible, chance)]]));
    const before = await cloud.readPlacement();
    for (const [name, { orders }] of fates) {
      for (const kind of orders) await hosts.send(`${kind} ${name}`);
      await new Promise((resolve) => setTimeout(resolve, chance() * 1000));
    }
    const [fenced, unfenced] = [true, false].map((is) =>
      victims.filter((name) => fates.get(name)?.isProven === is),
    ) as [string[], string[]];
    await waitForOffline(fenced);
    await expectNotMoved(unfenced, before);
    // Fencing is confirmed once the BMC responds again.
    for (const name of unfenced) await hosts.send(`regains-control ${name}`);
    await waitForOffline(unfenced);
    await waitForVms(victims);
    await cloud.expectConsistent();
    await restoreHosts(victims);
    await expectCheckFindsMisplacedVms(cloud, chance);
    return { faults: victims.length };
  }

  async function restoreHosts(victims: readonly string[]): Promise<void> {
    for (const name of victims) await hosts.send(`returns ${name}`);
    await cloud.enable(victims);
  }

  it("never runs a VM twice and loses none", () =>
    runScenarios("deaths", 1, (chance) =>
      runScenario(chance).catch((error: unknown) => {
        // The lines for the recovery pod repeat every few seconds, and would hide the cause.
        const log = watch.lines.filter((line) => !/^(EVENT|AWAKE|HOLDS) /.test(line)).slice(-40);
        throw new Error(`${String(error)}\n${log.join("\n")}`, { cause: error });
      }),
    ));
});
