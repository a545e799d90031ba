import { belongsToFrontEnd, type FrontEndKey } from "../../lib/frontend/location";
import type { KubeApi } from "../../lib/kubernetes/client";
import {
  type Event,
  filterByKind,
  type KubeObject,
  type PersistentVolumeClaim,
  type Pod,
  type StatefulSet,
} from "../../lib/kubernetes/kinds";
import { getLabel, getName, sortNewestFirst } from "../../lib/kubernetes/objects";
import { asObject, type JsonObject, replaceDeep } from "../../lib/util/json";
import type { Collector } from "./collector";
import { omitted } from "./redaction/notations";
import { extractFromSecret } from "./redaction/secrets";

/** Kinds by API version. The bundle has the objects with the front-end's labels, and those that its pods refer to. */
const ownKinds = {
  v1: ["Pod", "Service", "ConfigMap", "Secret", "PersistentVolumeClaim", "ServiceAccount"],
  "apps/v1": ["StatefulSet", "Deployment"],
  "batch/v1": ["CronJob", "Job"],
  "cert-manager.io/v1": ["Certificate"],
  "discovery.k8s.io/v1": ["EndpointSlice"],
  "gateway.networking.k8s.io/v1": ["HTTPRoute"],
  "monitoring.coreos.com/v1": ["ServiceMonitor", "PodMonitor"],
  "networking.k8s.io/v1": ["Ingress"],
  "policy/v1": ["PodDisruptionBudget"],
  "rbac.authorization.k8s.io/v1": ["Role", "RoleBinding"],
};

/** Kinds whose objects all affect the front-end, whoever created them. */
const policyKinds = {
  v1: ["ResourceQuota", "LimitRange"],
  "networking.k8s.io/v1": ["NetworkPolicy"],
};

const maxObjects = 200;
const maxEvents = 2000;

/** Live objects of a front-end, newest first. A list is empty if it couldn't be read. */
export interface FrontEndObjects {
  readonly pods: readonly Pod[];
  readonly statefulSet: StatefulSet | undefined;
}

/**
 * Collects the Kubernetes objects and events of a front-end. Calls `onPods` as soon as the pods are known, so that a
 * slow request for another kind doesn't delay the logs.
 */
export async function collectObjects(
  collector: Collector,
  api: KubeApi,
  frontEnd: FrontEndKey,
  onPods: (objects: FrontEndObjects) => Promise<unknown>,
): Promise<void> {
  const reader = new ObjectCollector(collector, api, frontEnd);
  const workloads = Promise.all([
    reader.listOwn("v1", "Pod").then((objects) => filterByKind(objects, "Pod")),
    reader
      .listOwn("apps/v1", "StatefulSet")
      .then((objects) => filterByKind(objects, "StatefulSet")),
  ]);
  const references = workloads.then((lists) => listReferences(lists.flat()));
  const own = listKinds(ownKinds).map(async ([apiVersion, kind]) => {
    const objects = await reader.listOwn(apiVersion, kind, references);
    reader.add(kind, objects);
    if (kind === "PersistentVolumeClaim") await reader.addVolumes(filterByKind(objects, kind));
  });
  const policies = listKinds(policyKinds).map(async ([apiVersion, kind]) => {
    reader.add(kind, (await reader.list(apiVersion, kind)) ?? []);
  });
  const details = workloads.then(([pods, statefulSets]) =>
    Promise.all([
      reader.addNodes(pods),
      onPods({
        pods,
        statefulSet: statefulSets.find((object) => getName(object) === frontEnd.name),
      }),
    ]),
  );
  await Promise.all([
    ...own,
    ...policies,
    details,
    reader.addNamespace(),
    reader.addEvents(references),
  ]);
}

class ObjectCollector {
  private readonly lists = new Map<string, Promise<KubeObject[] | undefined>>();

  constructor(
    private readonly collector: Collector,
    private readonly api: KubeApi,
    private readonly frontEnd: FrontEndKey,
  ) {}

  /** Lists the objects of a kind in the namespace, once. Returns undefined if that fails. */
  list(apiVersion: string, kind: string): Promise<KubeObject[] | undefined> {
    const read = () =>
      this.api.list(apiVersion, kind, this.frontEnd.namespace).then(sortNewestFirst);
    const list = this.lists.get(kind) ?? this.collector.attempt(`${kind} objects`, read);
    this.lists.set(kind, list);
    return list;
  }

  async listOwn(apiVersion: string, kind: string, references?: Promise<Reference[]>) {
    const [all, referenced = []] = await Promise.all([this.list(apiVersion, kind), references]);
    if (all === undefined && kind === "Secret") {
      this.collector.unreadSecrets.add("Kubernetes Secrets");
    }
    const names = referenced.filter((reference) => reference.kind === kind).map(({ name }) => name);
    // A Role may allow `get` without `list`.
    if (all === undefined) return this.find(apiVersion, kind, names, this.frontEnd.namespace);
    return all.filter(
      (object) =>
        belongsToFrontEnd(object, this.frontEnd.name) || names.includes(getName(object) ?? ""),
    );
  }

  add(kind: string, objects: readonly KubeObject[]): void {
    this.collector.addSecrets(filterByKind(objects, "Secret").flatMap(extractFromSecret));
    if (objects.length === 0) return;
    const path = `kubernetes/${kind}.yaml`;
    const kept = this.collector.limit(path, objects, maxObjects);
    const { name } = this.frontEnd;
    const filter = (object: JsonObject) => {
      const owner = belongsToFrontEnd(object, name) ? name : undefined;
      return this.collector.allowlist.filterObject(removeBulk(object), kind, owner);
    };
    this.collector.documents.set(path, kept.map(filter));
  }

  async addVolumes(claims: readonly PersistentVolumeClaim[]): Promise<void> {
    const names = claims.flatMap((claim) => claim.spec?.volumeName || []);
    this.add("PersistentVolume", await this.find("v1", "PersistentVolume", names));
    const read = () => this.api.list("storage.k8s.io/v1", "StorageClass");
    this.add("StorageClass", (await this.collector.attempt("StorageClass objects", read)) ?? []);
  }

  /** Adds the nodes, starting with those of the front-end's pods. The others explain why a pod is unschedulable. */
  async addNodes(pods: readonly Pod[]): Promise<void> {
    const nodes =
      (await this.collector.attempt("Node objects", () => this.api.list("v1", "Node"))) ?? [];
    const used = new Set(pods.map((pod) => pod.spec?.nodeName));
    this.add(
      "Node",
      nodes.sort((a, b) => Number(used.has(getName(b))) - Number(used.has(getName(a)))),
    );
  }

  async addNamespace(): Promise<void> {
    this.add("Namespace", await this.find("v1", "Namespace", [this.frontEnd.namespace]));
  }

  /** Adds the events of the front-end's objects, including deleted ones, oldest first. */
  async addEvents(references: Promise<Reference[]>): Promise<void> {
    const [all, referenced] = await Promise.all([this.list("v1", "Event"), references]);
    if (all === undefined) return;
    const { name } = this.frontEnd;
    const pods = (await this.listOwn("v1", "Pod")).flatMap((pod) => [
      getName(pod),
      getLabel(pod, "job-name"),
    ]);
    const names = new Set([...pods, ...referenced.map((reference) => reference.name)]);
    const events = filterByKind(all, "Event").filter((event) => {
      const subject = event.involvedObject?.name ?? "";
      return names.has(subject) || `${subject}-`.replace(/^data-/, "").startsWith(`${name}-`);
    });
    const lines = events.map(formatEvent).sort().reverse();
    this.collector.texts.set(
      "events.txt",
      this.collector.limit("events.txt", lines, maxEvents).reverse().join(""),
    );
  }

  private async find(
    apiVersion: string,
    kind: string,
    names: readonly string[],
    namespace?: string,
  ) {
    const found = [...new Set(names)]
      .slice(0, maxObjects)
      .map((name) =>
        this.collector.attempt(`${kind} ${name}`, () =>
          this.api.find({ apiVersion, kind, name, namespace }),
        ),
      );
    return (await Promise.all(found)).filter((object) => object !== undefined);
  }
}

function listKinds(kinds: Readonly<Record<string, readonly string[]>>) {
  return Object.entries(kinds).flatMap(([apiVersion, names]) =>
    names.map((kind) => [apiVersion, kind] as const),
  );
}

interface Reference {
  readonly kind: string;
  readonly name: string;
}

/** The kind of object that a field of a pod spec names, by the end of the field's path. */
const referenceFields = [
  [/\.(secretName|(secret|secretRef|secretKeyRef|imagePullSecrets\.\d+)\.name)$/, "Secret"],
  [/\.configMap(Ref|KeyRef)?\.name$/, "ConfigMap"],
  [/\.claimName$/, "PersistentVolumeClaim"],
] as const;

/** Lists the Secrets, ConfigMaps and PVCs that workloads use. Those that the user created lack the front-end's labels. */
function listReferences(workloads: KubeObject[]): Reference[] {
  const references: Reference[] = [];
  replaceDeep(workloads, (name, path) => {
    if (typeof name !== "string") return undefined;
    const [, kind] = referenceFields.find(([field]) => field.test(path.join("."))) ?? [];
    if (kind !== undefined) references.push({ kind, name });
    return name;
  });
  return references;
}

/** Removes large fields that explain nothing: the field managers, and a node's image cache. */
function removeBulk(object: JsonObject): JsonObject {
  const isBulk = (path: readonly string[]) =>
    /^(metadata\.managedFields|status\.images)$/.test(path.join("."));
  return asObject(replaceDeep(object, (_, path) => (isBulk(path) ? omitted : undefined)));
}

function formatEvent(event: Event): string {
  const { series, involvedObject, metadata } = event;
  const time =
    series?.lastObservedTime ??
    event.lastTimestamp ??
    event.eventTime ??
    metadata?.creationTimestamp;
  const count = series?.count ?? event.count ?? 1;
  const subject = `${involvedObject?.kind}/${involvedObject?.name}`;
  const repeats = count > 1 ? ` (${count} times)` : "";
  // Indent a message's further lines instead of joining them, because redaction matches a key line by line.
  const message = event.message?.trim().replaceAll("\n", "\n  ") ?? "";
  return `${time} ${event.type} ${event.reason} ${subject}${repeats}: ${message}\n`;
}
