import { expect } from "chai";
import { getResourceClass } from "../../../../cli/lib/evaluate/resources/registration";
import { computePlan } from "../../../../cli/lib/plan/plan";
import {
  readLoadBalancerIp,
  ApiPoller,
  readIdentities,
  listAnnouncedEffects,
} from "../../../support/engine/planEffects";
import { recordResourceChanges } from "../../../support/engine/resourceChanges";
import {
  expandableStorageClass,
  deployableChanges,
  otherStorageClass,
  TypicalChangeStack,
} from "../../../support/engine/typicalChangeStack";
import {
  getConfiguredRepository,
  type PackageRepository,
  serveStubPackages,
} from "../../../support/image/packageRepository";
import { skipBecause } from "../../../support/mocha/skip";

const name = "outcome-test";
// This change releases the address that the poller uses, so it runs last.
const serviceTypeChange = "a new Service type";
const storageClassChange = "a new StorageClass";
const volumeExpansion = "a larger PVC";
// A PVC can't shrink again, so the volume changes also run after the other changes.
const deferred = [serviceTypeChange, storageClassChange, volumeExpansion];
const changes = deployableChanges.filter(({ title }) => !deferred.includes(title));

// Covers each kind of resource change once, in batches because previews are slow.
const batches = [
  [
    "a new startup timeout",
    "a new hostname",
    volumeExpansion,
    "a new oneadmin password",
    "an image pull policy",
  ],
  [
    serviceTypeChange,
    "a label",
    "container resources",
    "a removed hypervisor",
    "TLS",
    "an oned.conf setting",
  ],
];

describe("actual effects of an update", function () {
  this.timeout(600_000);
  let stack: TypicalChangeStack;
  let address: string;
  // Tracks the PVC's size, which later updates must not reduce.
  let size = "2Gi";

  before(async () => {
    stack = await TypicalChangeStack.deploy(name);
    address = await readLoadBalancerIp(name);
  });

  after(() => stack.remove());

  function buildStorageArgs(storageClass = expandableStorageClass): object {
    return { storage: { size, storageClass } };
  }

  /** Applies a change, expects exactly the effects that the plan announced, and returns them. */
  async function expectPlanToMatch(change: () => void, newName = name, keepsAddress = true) {
    const base = await stack.takeSnapshot();
    change();
    const plan = computePlan(base, await stack.takeSnapshot());
    const before = await readIdentities(name);
    const client = new ApiPoller(address);
    const failure = await stack.project.stack.up().then(() => undefined, String);
    const seconds = await client.stop();
    const after = await readIdentities(newName, name);
    process.stdout.write(`      longest API downtime: ${seconds.toFixed(1)} s\n`);
    const observed = Object.keys(before).filter((effect) => before[effect] !== after[effect]);
    if (failure !== undefined) observed.push("fails");
    if (keepsAddress && seconds > 2) observed.push("away");
    const announced = listAnnouncedEffects(plan).filter(
      (effect) => keepsAddress || effect !== "away",
    );
    expect(observed, failure).to.have.members(announced);
    return observed;
  }

  const withArgs = (args: object): (() => void) => stack.configure.bind(stack, args);

  for (const titles of batches) {
    it(`are previewed for the planned resources with ${titles.join(", ")}`, async () => {
      const batch = deployableChanges.filter(({ title }) => titles.includes(title));
      expect(batch).to.have.length(titles.length);
      const args = Object.assign({}, ...batch.map((change) => change.args)) as object;
      const deployed = await stack.takeSnapshot();
      stack.configure(args);
      const { steps } = computePlan(deployed, await stack.takeSnapshot());
      const previewed = await recordResourceChanges((options) =>
        stack.project.stack.preview(options),
      ).finally(() => {
        stack.reset();
      });
      const planned = steps.map(
        ({ operation, type, name }) => `${operation} ${getResourceClass(type)} ${name}`,
      );
      // Default providers are created and deleted implicitly, and discarding a read resource changes nothing.
      const changed = previewed.filter((line) => !/ default_\d|^discard /.test(line));
      expect(planned.sort()).to.deep.equal(changed);
    });
  }

  for (const { title, args } of changes) {
    it(`match the plan for ${title}`, () => expectPlanToMatch(withArgs(args)));
  }

  it("match the plan for a new name in the certificate", async () => {
    const tls = { selfSigned: {}, names: ["cloud.example.net"] };
    expect(await expectPlanToMatch(withArgs({ tls }))).not.to.include("another pod");
  });

  it("match the plan for a version upgrade", async function () {
    if (getConfiguredRepository() !== undefined) {
      skipBecause(this, "the package repository has only one version");
    }
    const newer: PackageRepository = await serveStubPackages("7.5.0");
    try {
      const { url: packageRepository, keyUrl: packageKey, version } = newer;
      const args = { version, image: { build: { packageRepository, packageKey } } };
      expect(await expectPlanToMatch(withArgs(args))).to.include("another version");
    } finally {
      await newer.stop();
    }
  });

  it(`match the plan for ${volumeExpansion}`, async () => {
    size = "4Gi";
    expect(await expectPlanToMatch(withArgs(buildStorageArgs()))).to.include("another size");
  });

  it(`match the plan for ${storageClassChange}, which Kubernetes rejects`, async () => {
    expect(await expectPlanToMatch(withArgs(buildStorageArgs(otherStorageClass)))).to.include(
      "fails",
    );
    // Revert, so that the next plan starts from the deployed configuration.
    stack.configure(buildStorageArgs());
  });

  it(`match the plan for ${serviceTypeChange}`, async () => {
    const { args = {} } = deployableChanges.find(({ title }) => title === serviceTypeChange) ?? {};
    await expectPlanToMatch(withArgs({ ...args, ...buildStorageArgs() }), name, false);
  });

  it("match the plan for a component that is renamed with an alias", async () => {
    const rename = (): void => {
      stack.rename("renamed-test", buildStorageArgs());
    };
    expect(await expectPlanToMatch(rename, "renamed-test", false)).to.include("another claim");
  });
});
