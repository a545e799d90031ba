import type { IncomingMessage, ServerResponse } from "node:http";
import { KubeApi } from "../../../cli/lib/kubernetes/client";
import {
  isObject,
  type Json,
  type JsonObject,
  getObject,
  getString,
  getValue,
} from "../../../cli/lib/util/json";
import { buildKubeconfig, CliHarness } from "../cli/cliHarness";
import { FakeHttpServer } from "../servers/fakeHttpServer";

/** An error response of the API server. */
export interface ApiErrorStatus {
  readonly code: number;
  readonly message: string;
}

/** A fake Kubernetes API server that serves `objects` and records all requests. */
export class FakeApiServer extends FakeHttpServer {
  readonly objects: JsonObject[] = [];
  readonly requests: string[] = [];
  readonly bodies: string[] = [];
  /** Pod logs by pod name. */
  readonly logs = new Map<string, string>();
  /** Whether a server-side apply creates a missing object, as in a real cluster. */
  createsOnApply = false;
  /** Returns true to deny a SelfSubjectAccessReview with these attributes. */
  denies: (attributes: JsonObject) => boolean = () => false;
  /** Transforms each created object, as admission webhooks and controllers do. */
  onCreate: (object: JsonObject) => JsonObject = (object) => object;
  /** Returns an error to reject a request, such as "POST /api/v1/namespaces/one/pods". */
  rejects: (request: string) => ApiErrorStatus | undefined = () => undefined;

  override async start(): Promise<string> {
    this.address = `http://${await super.start()}`;
    return this.address;
  }

  /** Stops the server and resets its objects, behavior and recorded requests. */
  override stop(): void {
    super.stop();
    for (const list of [this.objects, this.requests, this.bodies]) list.length = 0;
    this.logs.clear();
    this.createsOnApply = false;
    this.denies = () => false;
    this.rejects = () => undefined;
    this.onCreate = (object) => object;
  }

  /** Returns a client for this server. */
  api(): Promise<KubeApi> {
    const kubeconfig = JSON.parse(buildKubeconfig(this.address)) as JsonObject;
    return KubeApi.open({ kubeconfig, context: "sample", server: this.address });
  }

  protected override handle(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    const result = this.route(request.method ?? "", request.url ?? "", body);
    const code = getValue(result, "code");
    const status = typeof code === "number" ? code : 200;
    response.writeHead(status, { "content-type": "application/json" });
    response.end(typeof result === "string" ? result : JSON.stringify(result));
  }

  private route(method: string, url: string, text: string): Json {
    const { pathname, search, searchParams } = new URL(url, "http://stub");
    this.requests.push(`${method} ${pathname}${search}`);
    this.bodies.push(text);
    const rejection = this.rejects(`${method} ${pathname}`);
    if (rejection !== undefined) return { kind: "Status", ...rejection };
    const [, pod] = /\/pods\/([^/]+)\/log$/.exec(pathname) ?? [];
    if (pod !== undefined) return this.logs.get(pod) ?? "";
    if (pathname === "/version") return { gitVersion: "v1.34.1" };
    if (pathname.endsWith("/selfsubjectaccessreviews")) {
      return this.review(JSON.parse(text) as JsonObject);
    }
    const [, apiVersion = "", rest = ""] =
      /^\/apis?\/((?:[a-z0-9.]+\.)?[a-z0-9.-]*\/?v[0-9][a-z0-9]*)\/?(.*)$/.exec(pathname) ?? [];
    if (rest === "") return buildResourceList(apiVersion);
    if (method === "POST") return this.create(JSON.parse(text) as JsonObject, searchParams);
    return this.handleObjectRequest(
      method,
      apiVersion,
      rest,
      text,
      searchParams.get("labelSelector") ?? "",
    );
  }

  private review(review: JsonObject): JsonObject {
    const attributes = getObject(getObject(review, "spec"), "resourceAttributes");
    return { ...review, status: { allowed: !this.denies(attributes) } };
  }

  private create(object: JsonObject, options: URLSearchParams): JsonObject {
    if (options.has("dryRun")) return this.onCreate(object);
    this.objects.push(this.onCreate(object));
    return object;
  }

  private handleObjectRequest(
    method: string,
    apiVersion: string,
    path: string,
    text: string,
    labels: string,
  ): JsonObject {
    const [, namespace, plural = "", name] =
      /^(?:namespaces\/([^/]+)\/)?([^/]+)(?:\/([^/]+))?$/.exec(path) ?? [];
    const matchesPath = (entry: (typeof supportedKinds)[number]) =>
      entry.apiVersion === apiVersion && entry.plural === plural;
    const kind = supportedKinds.find(matchesPath)?.kind ?? "";
    const all = this.objects.filter(
      (object) =>
        object["kind"] === kind && (namespace === undefined || getNamespace(object) === namespace),
    );
    if (name === undefined) {
      const items = all.filter((object) => matchesSelector(object, labels));
      return { kind: `${kind}List`, apiVersion, metadata: {}, items };
    }
    const found = all.find((object) => getObject(object, "metadata")["name"] === name);
    if (found === undefined && method === "PATCH" && this.createsOnApply) {
      return this.create(JSON.parse(text) as JsonObject, new URLSearchParams());
    }
    if (found === undefined) {
      return { kind: "Status", code: 404, message: `${plural} "${name}" not found` };
    }
    return method === "PATCH" ? mergePatch(found, JSON.parse(text) as JsonObject) : found;
  }
}

/** Provides an empty fake API server for each test of the suite. */
export function useFakeApiServer(): FakeApiServer {
  const server = new FakeApiServer();
  beforeEach(() => server.start());
  afterEach(() => {
    server.stop();
  });
  return server;
}

/** Provides a CLI project whose kubeconfig points to a fake API server, which is empty for each test. */
export function useCliWithFakeCluster(): {
  readonly operation: CliHarness;
  readonly cluster: FakeApiServer;
} {
  const [operation, cluster] = [new CliHarness(), useFakeApiServer()];
  beforeEach(() => {
    operation.writeKubeconfig(cluster.address);
  });
  return { operation, cluster };
}

function buildResourceList(apiVersion: string): JsonObject {
  const known = supportedKinds.filter((entry) => entry.apiVersion === apiVersion);
  if (known.length === 0) {
    return {
      kind: "Status",
      code: 404,
      message: "the server could not find the requested resource",
    };
  }
  const resources = known.map(({ kind, plural, namespaced }) => {
    return { kind, name: plural, namespaced, singularName: "", verbs: [] };
  });
  return { kind: "APIResourceList", groupVersion: apiVersion, resources };
}

function getNamespace(object: JsonObject): string | undefined {
  return getString(getObject(object, "metadata"), "namespace");
}

function matchesSelector(object: JsonObject, selector: string): boolean {
  const labels = getObject(getObject(object, "metadata"), "labels");
  return selector
    .split(",")
    .filter((part) => part !== "")
    .every((part) => labels[part.split("=")[0] ?? ""] === part.split("=")[1]);
}

/** Merges a patch into a live object. List items are matched by name. */
function mergePatch(live: JsonObject, patch: JsonObject): JsonObject {
  const join = (current: Json | undefined, patched: Json): Json => {
    if (isObject(current) && isObject(patched)) return mergePatch(current, patched);
    if (!Array.isArray(current) || !Array.isArray(patched)) return patched;
    const findByName = (name: Json | undefined): Json | undefined =>
      name === undefined ? undefined : current.find((candidate) => getItemName(candidate) === name);
    return patched.map((item) => join(findByName(getItemName(item)), item));
  };
  const entries = Object.entries(patch).map(
    ([key, value]) => [key, join(live[key], value)] as const,
  );
  return { ...live, ...Object.fromEntries(entries) };
}

function getItemName(item: Json): Json | undefined {
  return isObject(item) ? (item["mountPath"] ?? item["name"]) : item;
}

/** The kinds that the server supports, by API version. An asterisk marks a cluster-scoped kind. */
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

export const supportedKinds = Object.entries(apis).flatMap(([apiVersion, names]) =>
  names.split(" ").map((name) => {
    const kind = name.replace("*", "");
    const plural = `${kind.toLowerCase()}${kind.endsWith("s") ? "es" : "s"}`;
    return { apiVersion, kind, plural, namespaced: kind === name };
  }),
);
