import { expect } from "chai";
import { getResourceClass } from "../../../cli/lib/evaluate/resources/resource";
import type { StackSnapshot } from "../../../cli/lib/plan/compare/snapshot";
import { computePlan } from "../../../cli/lib/plan/plan";
import { changesOf } from "../../support/changes";
import { deployableChanges, PlannedStack } from "../../support/plannedStack";
import { builtImage } from "../../support/project";

// One of each way in which resources change, several at once, since each preview takes long. The long run carries all
// typical changes out, one by one.
const previewed = [
  [
    "a time to start",
    "another hostname",
    "a claim that grows",
    "a password",
    "a setting of the image",
  ],
  [
    "another type of Service",
    "a label",
    "resources",
    "a hypervisor that is removed",
    "TLS",
    "a setting",
  ],
];

describe("the plan in words beside the real engine", () => {
  let stack: PlannedStack;
  let deployed: StackSnapshot;

  before(async () => {
    stack = await PlannedStack.deploy("plan-test", await builtImage());
    deployed = await stack.side();
  });

  after(() => stack.end());

  for (const titles of previewed) {
    it(`names the resources that the engine changes for ${titles.join(", ")}`, async () => {
      const changes = deployableChanges.filter(({ title }) => titles.includes(title));
      expect(changes).to.have.length(titles.length);
      const args = Object.assign({}, ...changes.map((change) => change.args)) as object;
      stack.configure(args);
      const { steps } = computePlan(deployed, await stack.side());
      const said = await changesOf((to) => stack.project.stack.preview(to)).finally(() => {
        stack.reset(args);
      });
      const planned = steps.map(
        ({ operation, type, name }) => `${operation} ${getResourceClass(type)} ${name}`,
      );
      // Providers that nobody declares come and go with their last resource. What is only read changes nothing.
      const changed = said.filter((line) => !/ default_\d|^discard /.test(line));
      expect(planned.sort()).to.deep.equal(changed);
    });
  }
});
