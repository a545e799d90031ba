import { expect } from "chai";
import { deploy, type RecordedLookup, type RecordedResource } from "../mocks";
import { minimal, scenarios } from "../scenarios";
import {
  getAt,
  isObject,
  type Json,
  type JsonObject,
  getListAt,
  getStringAt,
} from "../util/jsonPath";
import { listTemplateContainers, getPodTemplate } from "./deploymentCases";

/** A Kubernetes resource of a scenario. */
export interface ScenarioResource extends RecordedResource {
  readonly kind: string;
  /** The kind and the name in the cluster, such as "Service one". */
  readonly object: string;
}

/** The pod template of any workload. */
export interface ScenarioPod {
  readonly owner: ScenarioResource;
  readonly labels: JsonObject;
  readonly spec: JsonObject;
  readonly containers: readonly JsonObject[];
}

/** Returns the violations of an invariant in one scenario. */
export type Invariant = (
  objects: readonly ScenarioResource[],
  pods: readonly ScenarioPod[],
) => readonly string[];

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
const copy = { days: 7, s3: { ...s3, bucket: "copies", accessKeyId: "canary-copy-id" } };
const protectedArgs = {
  ...minimal,
  hypervisors: [{ name: "kvm1", address: "192.0.2.21" }],
  recovery: {},
  backup: { repository: { s3 }, copy },
  vmBackup: { repository: { s3: { ...s3, bucket: "vms", accessKeyId: "canary-vms-id" } }, copy },
};

/** The objects that each scenario reads from the cluster, by scenario name. */
export const scenarioLookups = new Map<string, readonly RecordedLookup[]>();

type Deployed = ReadonlyMap<string, readonly ScenarioResource[]>;

let deployed: Promise<Deployed> | undefined;

/** Returns the resources of every scenario, and of a restore that uses every kind of secret. The result is cached. */
export function getDeployedScenarios(): Promise<Deployed> {
  deployed ??= deployScenarios();
  return deployed;
}

async function deployScenarios(): Promise<Deployed> {
  const all = new Map<string, readonly ScenarioResource[]>();
  for (const [scenario, args] of Object.entries({
    ...scenarios,
    restored: restoreArgs,
    protected: protectedArgs,
  })) {
    const { resources, lookups } = await deploy(args);
    scenarioLookups.set(scenario, lookups);
    const applied = resources.map((resource) => {
      const kind = getStringAt(resource.inputs, "kind");
      // The mocks append this suffix to auto-named resources.
      const name = getStringAt(resource.inputs, "metadata.name") || `${resource.name}-1a2b3c`;
      return { ...resource, kind, object: `${kind} ${name}` };
    });
    all.set(scenario, applied);
  }
  return all;
}

/** Defines a test for each invariant, which must hold in every scenario. */
export function itHolds(checks: Readonly<Record<string, Invariant>>): void {
  before(getDeployedScenarios);

  for (const [title, check] of Object.entries(checks)) {
    it(title, async () => {
      for (const [scenario, objects] of await getDeployedScenarios()) {
        expect(check(objects, listPods(objects)), scenario).to.deep.equal([]);
      }
    });
  }
}

export function getObjectAt(value: Json | undefined, path: string): JsonObject {
  const found = getAt(value, path);
  return isObject(found) ? found : {};
}

function listPods(objects: readonly ScenarioResource[]): ScenarioPod[] {
  return objects.flatMap((owner) => {
    const template = getPodTemplate(owner.inputs);
    const containers = listTemplateContainers(template);
    const [labels, spec] = [
      getObjectAt(template, "metadata.labels"),
      getObjectAt(template, "spec"),
    ];
    return containers.length === 0 ? [] : [{ owner, labels, spec, containers }];
  });
}

/** Pod labels that are added at run time, by the StatefulSet controller and by the leader. */
export const runtimeLabels = {
  podName: "statefulset.kubernetes.io/pod-name",
  leader: "opennebula-kubernetes/leader",
};

/** Returns the pods that match a selector, ignoring labels that are added at run time. */
export function selectPods(pods: readonly ScenarioPod[], selector: JsonObject): ScenarioPod[] {
  const staticLabels = Object.entries(selector).filter(
    ([key]) => !Object.values(runtimeLabels).includes(key),
  );
  return pods.filter(({ labels }) => staticLabels.every(([key, value]) => labels[key] === value));
}

export function listContainerPorts(pods: readonly ScenarioPod[]): JsonObject[] {
  return pods.flatMap(({ containers }) =>
    containers.flatMap((container) => getListAt(container, "ports")),
  );
}

/**
 * True if a Service or NetworkPolicy port resolves to a container port on every supported cluster. Names of sidecar ports
 * don't: Services resolve them only from Kubernetes 1.33, and kube-router (k3s) never does.
 */
export function resolvesPort(
  pods: readonly ScenarioPod[],
  target?: Json,
  protocol?: Json,
): boolean {
  const regular = pods.map((pod) => ({ ...pod, containers: getListAt(pod.spec, "containers") }));
  const [field, candidates] =
    typeof target === "string" ? ["name", regular] : ["containerPort", pods];
  return listContainerPorts(candidates).some(
    (port) => port[field] === target && port["protocol"] === protocol,
  );
}

/** Lists the keys whose actual values differ from the expected ones, each prefixed with `owner`. */
export function findMismatches(owner: string, actual: JsonObject, expected: JsonObject): string[] {
  return Object.entries(expected)
    .filter(([key, value]) => JSON.stringify(actual[key]) !== JSON.stringify(value))
    .map(([key]) => `${owner} ${key}`);
}

/** Lists the repeated occurrences in a list. */
export function findDuplicates(names: readonly string[]): string[] {
  return names.filter((name, index) => names.indexOf(name) !== index);
}
