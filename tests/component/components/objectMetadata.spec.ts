import { expect } from "chai";
import { deploy } from "../../support/mocks";
import { getPodTemplate } from "../../support/pulumi/deploymentCases";
import { minimal, scenarios } from "../../support/scenarios";
import { getAt, getStringAt } from "../../support/util/jsonPath";
import { sampleKeys } from "../../support/util/sampleKeys";
import { withMinimalArgs } from "../../support/validation/looseArgs";

const everything = scenarios["everything"] ?? minimal;

describe("the front-end's Kubernetes objects", () => {
  it("have the custom labels and annotations, including pod templates", async () => {
    const { resources } = await deploy(everything);
    const objects = resources.filter(({ type }) => type.startsWith("kubernetes:"));
    const pods = objects
      .map(({ inputs }) => getPodTemplate(inputs))
      .filter((pod) => getAt(pod, "spec"));
    expect(pods).not.to.be.empty;
    for (const object of [...objects.map(({ inputs }) => inputs), ...pods]) {
      expect(getAt(object, "metadata.labels.team")).to.equal("cloud");
      expect(getAt(object, "metadata.annotations.example.net/owner")).to.equal("cloud");
    }
  });

  it("have valid names for the longest front-end name", async () => {
    const withAllJobs = {
      hostname: "one.example.net",
      vmBackup: {},
      hypervisors: [{ name: "kvm1.example.net" }],
      enrolment: { login: { privateKey: sampleKeys.openssh.privateKey } },
    };
    // Kubernetes derives longer names from these kinds and uses them as label values.
    const maxLengths: Readonly<Record<string, number>> = { CronJob: 52, StatefulSet: 52 };
    for (const args of [...Object.values(scenarios), withAllJobs]) {
      const { errors, resources } = await deploy(withMinimalArgs({ ...args }), {}, "a".repeat(42));
      expect(errors).to.deep.equal([]);
      for (const { inputs, name: resourceName } of resources) {
        const kind = getStringAt(inputs, "kind");
        // A Job's name becomes a pod label, and Pulumi's auto-naming adds a suffix.
        const autoName = kind === "Job" ? `${resourceName}-1a2b3c4d` : "";
        const name = getStringAt(inputs, "metadata.name") || autoName;
        expect(name.length, `${kind} ${name}`).to.be.at.most(maxLengths[kind] ?? 63);
      }
    }
  });

  it("don't depend on the order of the inputs", async () => {
    const reversed = Object.fromEntries(Object.entries(everything).reverse());
    const [first, second] = [await deploy(everything), await deploy(withMinimalArgs(reversed))].map(
      ({ resources }) =>
        resources.map(({ type, name, revealedInputs }) => ({ type, name, open: revealedInputs })),
    );
    expect(second).to.have.deep.members(first ?? []);
  });
});
