import { expect } from "chai";
import { computePlan } from "../../../cli/lib/plan/plan";
import {
  readLoadBalancerIp,
  ApiPoller,
  readIdentities,
  listAnnouncedEffects,
} from "../../support/outcome";
import {
  claimClass,
  deployableChanges,
  otherClass,
  PlannedStack,
} from "../../support/plannedStack";
import { namedRepository, type Repository, serveStandins } from "../../support/repository";
import { skipBecause } from "../../support/skip";

const name = "outcome-test";
// Its address is given up, and with it the client's: so it comes last.
const last = "another type of Service";
const refused = "another class of the claim";
const growth = "a claim that grows";
// A claim never gets smaller again.
const late = [last, refused, growth];
const changes = deployableChanges.filter(({ title }) => !late.includes(title));

describe("what an update does, beside what the plan in words said", function () {
  this.timeout(600_000);
  let stack: PlannedStack;
  let address: string;
  // A claim keeps the size that it has grown to.
  let size = "2Gi";

  before(async () => {
    stack = await PlannedStack.deploy(name);
    address = await readLoadBalancerIp(name);
  });

  after(() => stack.end());

  function storage(storageClass = claimClass): object {
    return { storage: { size, storageClass } };
  }

  /** Carries a change out, and expects what the plan said; answers with that. */
  async function expectPromised(change: () => void, now = name, keepsAddress = true) {
    const former = await stack.side();
    change();
    const plan = computePlan(former, await stack.side());
    const before = await readIdentities(name);
    const client = new ApiPoller(address);
    const failure = await stack.project.stack.up().then(() => undefined, String);
    const seconds = await client.stop();
    const after = await readIdentities(now, name);
    process.stdout.write(`      without an API for ${seconds.toFixed(1)} s at most\n`);
    const done = Object.keys(before).filter((what) => before[what] !== after[what]);
    if (failure !== undefined) done.push("fails");
    if (keepsAddress && seconds > 2) done.push("away");
    const said = listAnnouncedEffects(plan).filter((what) => keepsAddress || what !== "away");
    expect(done, failure).to.have.members(said);
    return done;
  }

  const configured = (args: object): (() => void) => stack.configure.bind(stack, args);

  for (const { title, args } of changes) {
    it(`is the same for ${title}`, () => expectPromised(configured(args)));
  }

  it("is the same for another name of the certificate", async () => {
    const tls = { selfSigned: {}, names: ["cloud.example.net"] };
    expect(await expectPromised(configured({ tls }))).not.to.include("another pod");
  });

  it("is the same for a newer version", async function () {
    if (namedRepository() !== undefined) skipBecause(this, "there are packages of one version");
    const newer: Repository = await serveStandins("7.5.0");
    try {
      const { url: packageRepository, keyUrl: packageKey, version } = newer;
      const args = { version, image: { build: { packageRepository, packageKey } } };
      expect(await expectPromised(configured(args))).to.include("another version");
    } finally {
      await newer.stop();
    }
  });

  it(`is the same for ${growth}`, async () => {
    size = "4Gi";
    expect(await expectPromised(configured(storage()))).to.include("another size");
  });

  it(`is the same for ${refused}, which the cluster refuses`, async () => {
    expect(await expectPromised(configured(storage(otherClass)))).to.include("fails");
    // What comes next is compared with what there is.
    stack.configure(storage());
  });

  it(`is the same for ${last}`, async () => {
    const { args = {} } = deployableChanges.find(({ title }) => title === last) ?? {};
    await expectPromised(configured({ ...args, ...storage() }), name, false);
  });

  it("is the same for a component that is renamed, with an alias", async () => {
    const rename = (): void => {
      stack.rename("renamed-test", storage());
    };
    expect(await expectPromised(rename, "renamed-test", false)).to.include("another claim");
  });
});
