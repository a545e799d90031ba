import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { oneOf } from "../../../support/chances";
import { few, forMembers } from "../../../support/members";
import { Remains } from "../../../support/remains";
import { skipBecause } from "../../../support/skip";
import { testImage } from "../../../support/testImage";
import { Writers } from "../../../support/writers";
import { type Loss, losses, Zone } from "../../../support/zone";
import type { Cloud } from "../../histories/cloud";
import { type Outcome, playHistories } from "../../histories/histories";
import { expectJudged } from "../../histories/judge";
import { Operator } from "../../histories/operator";
import { Owners } from "../../histories/owners";
import { cloudOf, type Simulated, simulatedFrontEnd } from "./frontEnd";

const names = Array.from({ length: 6 }, (_, number) => `kvm${number}`);
const services = { ...forMembers.services, ...few };

/** How the simulated drivers respond to the next actions of a kind. */
const driverResponses = ["failure", "silence", "3", "failure\\nfailure"] as const;
const actions = ["deploy", "migrate", "shutdown", "cancel", "save", "restore"] as const;

describe("A simulated cloud with three replicas", function () {
  this.timeout(24 * 3_600_000);
  let frontEnd: Simulated;
  const remains = new Remains();
  let cloud: Cloud;
  let zone: Zone;
  let all: readonly Loss[] = [];

  before(async function () {
    if ((await testImage()).standin) skipBecause(this, "the fake oned can't manage hosts");
    frontEnd = await simulatedFrontEnd({ ...forMembers, services, replicas: 3 });
    remains.add(() => frontEnd.remove());
    cloud = cloudOf(frontEnd);
    zone = new Zone(frontEnd);
    // The kubelet is shared with other front-ends in the cluster.
    all = (await losses()).filter(({ name }) => !name.includes("kubelet"));
    await cloud.furnish(names, names.length);
  });

  after(() => remains.remove());

  async function runScenario(chance: () => number): Promise<Outcome> {
    const prefix = `h${Math.floor(chance() * 1e9)}`;
    const writers = new Writers(frontEnd, prefix);
    const owners = new Owners(cloud, names, prefix, chance);
    const operator = new Operator(cloud);
    await writers.start();
    owners.start();
    const faults = 1 + Math.floor(chance() * 2);
    for (let fault = 0; fault < faults; fault++) {
      await cloud.order(oneOf(actions, chance), oneOf(driverResponses, chance));
      await sleep(chance() * 3000);
      await zone.lose(oneOf(all, chance), writers);
    }
    await owners.stop();
    await writers.stop();
    await operator.settle();
    await expectJudged(cloud, chance);
    expect(await writers.findLost(), "lost users").to.deep.equal([]);
    expect((await owners.lost(operator.refused)).join("\n"), "lost VM actions").to.equal("");
    expect(await cloud.doubles()).to.equal("");
    expect(new Set(await zone.users(3)).size, "different databases").to.equal(1);
    await writers.clean();
    return { faults };
  }

  it("loses no acknowledged change and runs no VM twice", () =>
    playHistories("replicas", 3, runScenario));
});
