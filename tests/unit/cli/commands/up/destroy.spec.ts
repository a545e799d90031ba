import { expect } from "chai";
import {
  cancelMonitoringStop,
  findUnintendedLoss,
  getVolumeOutcome,
  listDestroyTargets,
  scheduleMonitoringStop,
} from "../../../../../cli/commands/up/destroy";
import type { StateResource } from "../../../../../cli/lib/pulumi/state/deployment";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { componentType } from "../../../../../components/util";
import { buildKubeObject } from "../../../../support/cli/desiredState";
import { buildStepUrn } from "../../../../support/cli/engineEvents";

const buildMetadata = (instance: string): JsonObject => ({
  labels: { "app.kubernetes.io/instance": instance, "app.kubernetes.io/name": "opennebula" },
});

/** Returns the state resources of a front-end. */
function buildStateResources(name: string): StateResource[] {
  const inputs = buildKubeObject("StatefulSet", name, { metadata: buildMetadata(name) });
  const component = { type: componentType, urn: buildStepUrn({ type: componentType, name }) };
  return [
    component,
    { urn: `${component.urn}-pods`, type: "kubernetes:apps/v1:StatefulSet", inputs },
  ];
}

describe("findUnintendedLoss", () => {
  const evaluate = () => Promise.reject(new Error("no program"));

  it("rejects deleting a namespace whose workloads it can't list", async () => {
    const inputs = buildKubeObject("Namespace", "one");
    const state = [{ urn: "namespace", type: "kubernetes:core/v1:Namespace", inputs }];
    const api = { list: () => Promise.reject(new Error("pods is forbidden")) };
    expect(await findUnintendedLoss(api, state, evaluate)).to.contain("pods is forbidden");
    expect(await findUnintendedLoss(undefined, state, evaluate)).to.contain("is unreachable");
  });

  it("rejects deleting a namespace in which another front-end of the stack keeps running", async () => {
    const inputs = buildKubeObject("Namespace", "one");
    const deleted = [
      ...buildStateResources("one"),
      { urn: "namespace", type: "kubernetes:core/v1:Namespace", inputs },
    ];
    const stateResources = [...deleted, ...buildStateResources("two")];
    const pods = ["one", "two"].map((name) =>
      buildKubeObject("Pod", `${name}-0`, { metadata: buildMetadata(name) }),
    );
    const api = { list: () => Promise.resolve(pods) };
    const rejection = await findUnintendedLoss(api, stateResources, evaluate, deleted);
    expect(rejection ?? "")
      .to.contain("Pod two-0")
      .and.not.to.contain("one-0");
    expect(await findUnintendedLoss(api, stateResources, evaluate)).to.equal(undefined);
  });
});

describe("getVolumeOutcome", () => {
  const type = "kubernetes:core/v1:Namespace";
  const managed = { urn: "one", type, inputs: { metadata: { name: "one" } } };

  it("omits a namespace that the program only reads", () => {
    const external = {
      urn: "shop",
      type,
      external: true,
      inputs: {},
      outputs: { metadata: { name: "shop" } },
    };
    expect(getVolumeOutcome([managed, external]).namespaces).to.deep.equal(["one"]);
  });
});

const stack = "urn:pulumi:dev::sample::";
const buildResource = (name: string, extra: Partial<StateResource> = {}): StateResource => ({
  type: "a:b:C",
  urn: stack + name,
  ...extra,
});

describe("listDestroyTargets", () => {
  const resources = [
    buildResource("a:b:C::one"),
    buildResource("a:b:C$k:v1:Claim::data", { parent: `${stack}a:b:C::one`, protect: true }),
    buildResource("k:v1:Service::web", { dependencies: [`${stack}a:b:C$k:v1:Claim::data`] }),
    buildResource("k:v1:Service::other"),
  ];
  for (const [options, names] of [
    [[], ["one", "data", "web", "other"]],
    [["--yes"], ["one", "data", "web", "other"]],
    [
      ["--target", `${stack}a:b:C::one`, "--target-dependents"],
      ["one", "data", "web"],
    ],
    [[`--target=${stack}k:v1:Service::*`], ["web", "other"]],
    [["-t", "**::other"], ["other"]],
    [
      ["--exclude", "**::other"],
      ["one", "data", "web"],
    ],
    // An excluded resource keeps its dependencies, as a PVC keeps its namespace.
    [["--exclude", "**::web"], ["other"]],
    [["--exclude-protected"], ["web", "other"]],
    [["--target", "urn:none"], []],
  ] as const) {
    it(`returns ${names.join(", ") || "nothing"} for "${options.join(" ")}"`, () => {
      const found = listDestroyTargets({ options }, resources).map((resource) => resource.urn);
      expect(found.map((urn) => urn.split("::").at(-1))).to.deep.equal(names);
    });
  }
});

const labels = { "app.kubernetes.io/name": "opennebula", "app.kubernetes.io/instance": "one" };
const statefulSet = { kind: "StatefulSet", metadata: { name: "one", namespace: "cloud", labels } };
const hypervisorStates = [{ name: "kvm1" }, { name: "kvm2" }];
const state: readonly StateResource[] = [
  { urn: "one", type: componentType, outputs: { hypervisorStates } },
  { urn: "pods", type: "kubernetes:apps/v1:StatefulSet", inputs: statefulSet },
];

/** Returns the instructions that `destroy` prints. An undefined `response` simulates an unreachable front-end. */
async function scheduleStop(response: string | undefined, stateResources = state): Promise<string> {
  const exec = (): Promise<string> =>
    response === undefined ? Promise.reject(new Error("gone")) : Promise.resolve(response);
  return scheduleMonitoringStop({ exec, list: () => Promise.resolve([]) }, stateResources);
}

describe("stopping hypervisor monitoring on destroy", () => {
  it("prints nothing if the front-end stops monitoring on all hosts", async () => {
    expect(await scheduleStop("[]\n")).to.equal("");
    expect(await scheduleStop(undefined, [])).to.equal("");
  });

  it("lists the hosts that need manual cleanup", async () => {
    expect(await scheduleStop('["kvm2"]\n')).to.match(
      /running on kvm2\. .*pkill -f monitord-client`/,
    );
    for (const response of [undefined, "", "no command"]) {
      expect(await scheduleStop(response)).to.contain("running on kvm1 and kvm2.");
    }
  });

  it("cancels the scheduled stop if destroy fails", async () => {
    const calls: string[] = [];
    const exec = (_pod: unknown, container: string, argv: readonly string[]): Promise<string> => {
      calls.push([container, ...argv].join(" "));
      return Promise.resolve("");
    };
    const api = { exec, list: () => Promise.resolve([]) };
    await cancelMonitoringStop(api, state);
    await cancelMonitoringStop(api, []);
    expect(calls).to.deep.equal(["sshd rm -f /run/one/leaving"]);
  });
});
