import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { OpenNebula } from "../../index";
import { type Check, itHolds, lookedUp, portsOf, twice } from "../support/invariants";
import { run } from "../support/mocks";
import { minimal, scenarios } from "../support/scenarios";
import { at, listAt, textAt } from "../support/wire";

const kinds: Readonly<Record<string, string>> = { configmaps: "ConfigMap", secrets: "Secret" };

function textsIn(list: unknown): string[] {
  return [list].flat().filter((each) => typeof each === "string");
}

const checks: Readonly<Record<string, Check>> = {
  "no two resources have one URN": (objects) =>
    twice(objects.map(({ type, name, parent }) => `${parent} ${type} ${name}`)),
  // Each `up` would take back what they wrote, or be in conflict with them.
  "what pods write into an object isn't declared": (objects) => {
    const written = objects
      .flatMap(({ inputs }) => listAt(inputs, "rules"))
      .filter(({ verbs }) => Array.isArray(verbs) && verbs.includes("patch"))
      .flatMap(({ resources, resourceNames }) =>
        textsIn(resources).flatMap((each) =>
          textsIn(resourceNames).map((name) => `${kinds[each] ?? ""} ${name}`),
        ),
      );
    return objects
      .filter(({ object }) => written.includes(object))
      .filter(({ inputs }) => "data" in inputs || "stringData" in inputs)
      .map(({ object }) => object);
  },
  "a Job stays when it has ended, or an `up` that refreshes would run it again": (objects) =>
    objects
      .filter(({ kind }) => kind === "Job")
      .filter(({ inputs }) => at(inputs, "spec.ttlSecondsAfterFinished") !== undefined)
      .map(({ object }) => object),
  "Pulumi waits for a Job until its deadline": (objects) =>
    objects
      .filter(({ kind }) => kind === "Job")
      .filter(({ inputs }) => {
        const seconds = at(inputs, "metadata.annotations.pulumi.com/timeoutSeconds") ?? 600;
        return !(Number(at(inputs, "spec.activeDeadlineSeconds")) <= Number(seconds));
      })
      .map(({ object }) => object),
  "a port's name is as short as Kubernetes wants it": (_, pods) =>
    portsOf(pods)
      .map((port) => textAt(port, "name"))
      .filter((name) => !/^(?=.*[a-z])[a-z0-9-]{1,15}$/.test(name)),
  "a bundled database of an earlier release keeps its StatefulSet": (objects) =>
    objects
      .filter(({ object }) => object === "StatefulSet one-database")
      .filter(({ lifecycle }) => !lifecycle?.ignoreChanges?.includes("spec.podManagementPolicy"))
      .map(({ object }) => object),
  "a pod starts after its account has got its rights": (objects, pods) =>
    objects
      .filter(({ kind }) => kind === "RoleBinding")
      .flatMap(({ name, inputs }) => {
        const accounts = listAt(inputs, "subjects").map((subject) => textAt(subject, "name"));
        return pods
          .filter(({ spec }) => accounts.includes(textAt(spec, "serviceAccountName")))
          .filter(
            ({ owner }) => !owner.dependencies.some((urn) => urn.endsWith(`:RoleBinding::${name}`)),
          )
          .map(({ owner }) => `${owner.object} before ${name}`);
      }),
};

describe("what only an engine or a cluster refuses", () => {
  itHolds(checks);

  it("an object is looked up below the component, and so in its cluster", () => {
    const strays = [...lookedUp.values()].flat().filter(({ parent }) => !parent.endsWith("::one"));
    expect(strays.map(({ name }) => name)).to.deep.equal([]);
  });

  it("no two hooks have one name, those of two front-ends neither", async () => {
    const { getEngine } = pulumi.runtime;
    const args = { ...scenarios["bundled-database"], ...minimal, hypervisors: [] };
    Object.assign(pulumi.runtime, { getEngine: () => ({}) });
    try {
      const { hooks } = await run(() => ["one", "two"].map((name) => new OpenNebula(name, args)));
      expect(hooks).to.include("two-keeps-what-it-has");
      expect(twice(hooks)).to.deep.equal([]);
    } finally {
      Object.assign(pulumi.runtime, { getEngine });
    }
  });
});
