import { expect } from "chai";
import { containersOf, templateOf } from "./deploys";
import { deploy, type Looked, type Recorded } from "./mocks";
import { minimal, scenarios } from "./scenarios";
import { at, isObject, type Json, type JsonObject, listAt, textAt } from "./wire";

/** A Kubernetes resource of a scenario. */
export interface Applied extends Recorded {
  readonly kind: string;
  /** The kind and the name in the cluster, such as "Service one". */
  readonly object: string;
}

/** The pod template of any workload. */
export interface Pod {
  readonly owner: Applied;
  readonly labels: JsonObject;
  readonly spec: JsonObject;
  readonly containers: readonly JsonObject[];
}

/** Returns the violations of an invariant in one scenario. */
export type Check = (objects: readonly Applied[], pods: readonly Pod[]) => readonly string[];

const s3 = {
  endpoint: "https://s3.example.net",
  bucket: "backups",
  accessKeyId: "canary-key-id",
  secretAccessKey: "canary-key",
};
const restoreArgs = {
  ...minimal,
  encryptMonitoring: true,
  restore: { repository: { volume: { existingClaim: "nas" } }, password: "canary-restored" },
  backup: { repository: { s3 } },
  remotes: [{ path: "hooks/login", content: "canary-hook", secret: true }],
};

/** The objects that each scenario reads from the cluster, by scenario name. */
export const lookedUp = new Map<string, readonly Looked[]>();

type Deployed = ReadonlyMap<string, readonly Applied[]>;

let deployed: Promise<Deployed> | undefined;

/** Returns the resources of every scenario, and of a restore that uses every kind of secret. The result is cached. */
export function deployedScenarios(): Promise<Deployed> {
  deployed ??= deployScenarios();
  return deployed;
}

async function deployScenarios(): Promise<Deployed> {
  const all = new Map<string, readonly Applied[]>();
  for (const [scenario, args] of Object.entries({
    ...scenarios,
    restored: restoreArgs,
  })) {
    const { resources, lookups } = await deploy(args);
    lookedUp.set(scenario, lookups);
    const applied = resources.map((resource) => {
      const kind = textAt(resource.inputs, "kind");
      // The mocks append this suffix to auto-named resources.
      const name = textAt(resource.inputs, "metadata.name") || `${resource.name}-1a2b3c`;
      return { ...resource, kind, object: `${kind} ${name}` };
    });
    all.set(scenario, applied);
  }
  return all;
}

/** Defines a test for each invariant, which must hold in every scenario. */
export function itHolds(checks: Readonly<Record<string, Check>>): void {
  before(deployedScenarios);

  for (const [title, check] of Object.entries(checks)) {
    it(title, async () => {
      for (const [scenario, objects] of await deployedScenarios()) {
        expect(check(objects, listPods(objects)), scenario).to.deep.equal([]);
      }
    });
  }
}

export function objectAt(value: Json | undefined, path: string): JsonObject {
  const found = at(value, path);
  return isObject(found) ? found : {};
}

function listPods(objects: readonly Applied[]): Pod[] {
  return objects.flatMap((owner) => {
    const template = templateOf(owner.inputs);
    const containers = containersOf(template);
    const [labels, spec] = [objectAt(template, "metadata.labels"), objectAt(template, "spec")];
    return containers.length === 0 ? [] : [{ owner, labels, spec, containers }];
  });
}

/** Pod labels that are added at run time, by the StatefulSet controller and by the leader. */
export const givenLater = {
  podName: "statefulset.kubernetes.io/pod-name",
  leader: "opennebula-kubernetes/leader",
};

/** Returns the pods that match a selector, ignoring labels that are added at run time. */
export function selected(pods: readonly Pod[], selector: JsonObject): Pod[] {
  const staticLabels = Object.entries(selector).filter(
    ([key]) => !Object.values(givenLater).includes(key),
  );
  return pods.filter(({ labels }) => staticLabels.every(([key, value]) => labels[key] === value));
}

export function portsOf(pods: readonly Pod[]): JsonObject[] {
  return pods.flatMap(({ containers }) =>
    containers.flatMap((container) => listAt(container, "ports")),
  );
}

/**
 * True if a Service or NetworkPolicy port resolves to a container port on every supported cluster. Names of sidecar ports
 * don't: Services resolve them only from Kubernetes 1.33, and kube-router (k3s) never does.
 */
export function resolvesPort(pods: readonly Pod[], target?: Json, protocol?: Json): boolean {
  const regular = pods.map((pod) => ({ ...pod, containers: listAt(pod.spec, "containers") }));
  const [field, candidates] =
    typeof target === "string" ? ["name", regular] : ["containerPort", pods];
  return portsOf(candidates).some(
    (port) => port[field] === target && port["protocol"] === protocol,
  );
}

/** Lists the keys whose actual values differ from the expected ones, each prefixed with `owner`. */
export function missing(owner: string, actual: JsonObject, expected: JsonObject): string[] {
  return Object.entries(expected)
    .filter(([key, value]) => JSON.stringify(actual[key]) !== JSON.stringify(value))
    .map(([key]) => `${owner} ${key}`);
}

/** Lists the repeated occurrences in a list. */
export function twice(names: readonly string[]): string[] {
  return names.filter((name, index) => names.indexOf(name) !== index);
}
