import type { IncomingMessage, ServerResponse } from "node:http";
import { KubeApi } from "../../cli/lib/kubernetes/client";
import {
  isObject,
  type Json,
  type JsonObject,
  getObject,
  getString,
  getValue,
} from "../../cli/lib/util/json";
import { Stub } from "./listen";
import { kubeconfigOf, Operation } from "./operation";

/** An answer of the API server that isn't an object. */
export interface Refused {
  readonly code: number;
  readonly message: string;
}

/** Plays the API server of a cluster with these objects; what it is asked, it notes. */
export class ApiStub extends Stub {
  readonly objects: JsonObject[] = [];
  readonly requests: string[] = [];
  readonly bodies: string[] = [];
  /** What pods have printed, by their names. */
  readonly logs = new Map<string, string>();
  /** Whether an object that is applied is made, as a cluster does. */
  makesApplied = false;
  /** Whether the user is denied what a review asks for. */
  denies: (attributes: JsonObject) => boolean = () => false;
  /** What becomes of an object that is made. */
  grows: (object: JsonObject) => JsonObject = (object) => object;
  /** Refuses a request, such as "POST /api/v1/namespaces/one/pods". */
  refuses: (request: string) => Refused | undefined = () => undefined;

  override async start(): Promise<string> {
    this.address = `http://${await super.start()}`;
    return this.address;
  }

  /** Forgets what it was told and asked. */
  override stop(): void {
    super.stop();
    for (const list of [this.objects, this.requests, this.bodies]) list.length = 0;
    this.logs.clear();
    this.makesApplied = false;
    this.denies = () => false;
    this.refuses = () => undefined;
    this.grows = (object) => object;
  }

  /** A client of it. */
  api(): Promise<KubeApi> {
    const kubeconfig = JSON.parse(kubeconfigOf(this.address)) as JsonObject;
    return KubeApi.open({ kubeconfig, context: "sample", server: this.address });
  }

  protected override answer(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    const answer = this.answerTo(request.method ?? "", request.url ?? "", body);
    const code = getValue(answer, "code");
    const status = typeof code === "number" ? code : 200;
    response.writeHead(status, { "content-type": "application/json" });
    response.end(JSON.stringify(answer));
  }

  private answerTo(method: string, url: string, text: string): Json {
    const { pathname, search, searchParams } = new URL(url, "http://stub");
    this.requests.push(`${method} ${pathname}${search}`);
    this.bodies.push(text);
    const refused = this.refuses(`${method} ${pathname}`);
    if (refused !== undefined) return { kind: "Status", ...refused };
    const [, pod] = /\/pods\/([^/]+)\/log$/.exec(pathname) ?? [];
    if (pod !== undefined) return this.logs.get(pod) ?? "";
    if (pathname === "/version") return { gitVersion: "v1.34.1" };
    if (pathname.endsWith("/selfsubjectaccessreviews")) {
      return this.review(JSON.parse(text) as JsonObject);
    }
    const [, apiVersion = "", rest = ""] =
      /^\/apis?\/((?:[a-z0-9.]+\.)?[a-z0-9.-]*\/?v[0-9][a-z0-9]*)\/?(.*)$/.exec(pathname) ?? [];
    if (rest === "") return resourceList(apiVersion);
    if (method === "POST") return this.made(JSON.parse(text) as JsonObject, searchParams);
    return this.onObjects(method, apiVersion, rest, text, searchParams.get("labelSelector") ?? "");
  }

  private review(review: JsonObject): JsonObject {
    const attributes = getObject(getObject(review, "spec"), "resourceAttributes");
    return { ...review, status: { allowed: !this.denies(attributes) } };
  }

  private made(object: JsonObject, options: URLSearchParams): JsonObject {
    if (options.has("dryRun")) return this.grows(object);
    this.objects.push(this.grows(object));
    return object;
  }

  private onObjects(
    method: string,
    apiVersion: string,
    path: string,
    text: string,
    labels: string,
  ): JsonObject {
    const [, namespace, plural = "", name] =
      /^(?:namespaces\/([^/]+)\/)?([^/]+)(?:\/([^/]+))?$/.exec(path) ?? [];
    const isMeant = (one: (typeof kinds)[number]) =>
      one.apiVersion === apiVersion && one.plural === plural;
    const kind = kinds.find(isMeant)?.kind ?? "";
    const all = this.objects.filter(
      (object) =>
        object["kind"] === kind && (namespace === undefined || namespaceOf(object) === namespace),
    );
    if (name === undefined) {
      const items = all.filter((object) => isLabelled(object, labels));
      return { kind: `${kind}List`, apiVersion, metadata: {}, items };
    }
    const found = all.find((object) => getObject(object, "metadata")["name"] === name);
    if (found === undefined && method === "PATCH" && this.makesApplied) {
      return this.made(JSON.parse(text) as JsonObject, new URLSearchParams());
    }
    if (found === undefined) {
      return { kind: "Status", code: 404, message: `${plural} "${name}" not found` };
    }
    return method === "PATCH" ? joined(found, JSON.parse(text) as JsonObject) : found;
  }
}

/** A cluster for each test of the suite that asks for it, empty every time. */
export function clusterForEach(): ApiStub {
  const stub = new ApiStub();
  beforeEach(() => stub.start());
  afterEach(() => {
    stub.stop();
  });
  return stub;
}

/** A project whose kubeconfig leads to a cluster, which is an empty one for each test. */
export function operationOnCluster(): { readonly operation: Operation; readonly cluster: ApiStub } {
  const [operation, cluster] = [new Operation(), clusterForEach()];
  beforeEach(() => {
    operation.writeKubeconfig(cluster.address);
  });
  return { operation, cluster };
}

function resourceList(apiVersion: string): JsonObject {
  const known = kinds.filter((one) => one.apiVersion === apiVersion);
  if (known.length === 0) {
    return { kind: "Status", code: 404, message: "the server could not find it" };
  }
  const resources = known.map(({ kind, plural, namespaced }) => {
    return { kind, name: plural, namespaced, singularName: "", verbs: [] };
  });
  return { kind: "APIResourceList", groupVersion: apiVersion, resources };
}

function namespaceOf(object: JsonObject): string | undefined {
  return getString(getObject(object, "metadata"), "namespace");
}

function isLabelled(object: JsonObject, selector: string): boolean {
  const labels = getObject(getObject(object, "metadata"), "labels");
  return selector
    .split(",")
    .filter((part) => part !== "")
    .every((part) => labels[part.split("=")[0] ?? ""] === part.split("=")[1]);
}

/** What is there, with what is declared over it; items of lists are told apart by their names. */
function joined(there: JsonObject, declared: JsonObject): JsonObject {
  const join = (one: Json | undefined, other: Json): Json => {
    if (isObject(one) && isObject(other)) return joined(one, other);
    if (!Array.isArray(one) || !Array.isArray(other)) return other;
    const named = (name: Json | undefined): Json | undefined =>
      name === undefined ? undefined : one.find((each) => nameIn(each) === name);
    return other.map((item) => join(named(nameIn(item)), item));
  };
  const entries = Object.entries(declared).map(
    ([key, value]) => [key, join(there[key], value)] as const,
  );
  return { ...there, ...Object.fromEntries(entries) };
}

function nameIn(item: Json): Json | undefined {
  return isObject(item) ? item["name"] : item;
}

/** Kinds of objects that the tests have, by their API; a star stands behind those without a namespace. */
const apis: Readonly<Record<string, string>> = {
  v1: "ConfigMap Event Namespace* Node* PersistentVolume* PersistentVolumeClaim Pod Secret Service ServiceAccount",
  "apps/v1": "Deployment StatefulSet",
  "authorization.k8s.io/v1": "SelfSubjectAccessReview*",
  "batch/v1": "CronJob Job",
  "cert-manager.io/v1": "Certificate ClusterIssuer* Issuer",
  "discovery.k8s.io/v1": "EndpointSlice",
  "gateway.networking.k8s.io/v1": "Gateway HTTPRoute",
  "networking.k8s.io/v1": "Ingress IngressClass* NetworkPolicy",
  "policy/v1": "PodDisruptionBudget",
  "rbac.authorization.k8s.io/v1": "Role RoleBinding",
  "storage.k8s.io/v1": "StorageClass*",
};

export const kinds = Object.entries(apis).flatMap(([apiVersion, names]) =>
  names.split(" ").map((name) => {
    const kind = name.replace("*", "");
    const plural = `${kind.toLowerCase()}${kind.endsWith("s") ? "es" : "s"}`;
    return { apiVersion, kind, plural, namespaced: kind === name };
  }),
);
