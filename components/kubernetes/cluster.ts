import type * as pulumi from "@pulumi/pulumi";
import type { ApiResponse, ExecRequest, RestClient } from "../kubeClient";
import { awaitKnownString } from "../pulumiInternals";
import { getArray, getString, getValue } from "../util";

/** Sends a request to the Kubernetes API server. Throws only if there is no response. */
export type SendRequest = (
  method: string,
  path: string,
  body?: unknown,
  contentType?: string,
) => Promise<ApiResponse>;

/**
 * Result of reading an object. "unknown" means that the request failed, in which case checks must not block an update.
 */
export type Lookup =
  | { readonly status: "found"; readonly object: unknown }
  | { readonly status: "missing" | "unknown"; readonly object?: undefined };

/** Access to the live state of the cluster. */
export interface ClusterAccess {
  /**
   * Returns a client with the settings of the component's Kubernetes provider. Returns undefined under mocks, while
   * manifests are rendered, and if the kubeconfig is unknown or the cluster is unreachable.
   */
  readonly cluster: () => Promise<Cluster | undefined>;
}

/** What a guard needs to find the objects of a front-end in the cluster. */
export interface LiveFrontEnd extends ClusterAccess {
  readonly name: string;
  readonly namespace: pulumi.Input<string>;
}

const apiVersions = {
  ConfigMap: "v1",
  Event: "v1",
  Job: "batch/v1",
  Namespace: "v1",
  Node: "v1",
  PersistentVolume: "v1",
  PersistentVolumeClaim: "v1",
  Pod: "v1",
  Secret: "v1",
  Service: "v1",
  ServiceAccount: "v1",
  StatefulSet: "apps/v1",
  StorageClass: "storage.k8s.io/v1",
};

/** Kinds that `getObjectPath` supports. */
export type Kind = keyof typeof apiVersions;

/** Returns the API path of an object, or of its collection if `name` is omitted. */
export function getObjectPath(kind: Kind, name?: string, namespace?: string): string {
  return getApiPath({ apiVersion: apiVersions[kind], kind, name, namespace });
}

/** Identifies an object in the cluster. */
export interface ObjectReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** Like `getObjectPath`, for any kind whose resource name is its regular English plural. */
export function getApiPath(object: Omit<ObjectReference, "name"> & { name?: string }): string {
  const { apiVersion, kind, name, namespace } = object;
  const plural = `${kind.toLowerCase().replace(/s$/, "se").replace(/y$/, "ie")}s`;
  const scope = namespace === undefined ? [] : ["namespaces", namespace];
  const segments = [...scope, plural, ...(name === undefined ? [] : [name])];
  const group = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
  return [group, ...segments.map(encodeURIComponent)].join("/");
}

/** Returns the reason why the API server has rejected a request. */
export function describeFailure({ status, body }: ApiResponse): string {
  return getString(body, "message") ?? `HTTP status ${status}`;
}

/**
 * Minimal Kubernetes client for the update guards. Pulumi's `.get` isn't enough: it can't list objects, and it fails
 * the deployment if an object is missing or the request is denied.
 */
export class Cluster {
  constructor(
    readonly request: SendRequest,
    /** Runs a command in a container, and returns its standard output. */
    readonly exec: (request: ExecRequest) => Promise<string> = () =>
      Promise.reject(new Error("this client can't run commands")),
  ) {}

  /** Returns a client whose requests time out, so that an unresponsive API server can't block a deployment. */
  static over(client: RestClient): Cluster {
    return new Cluster(
      (method, path, body, contentType) =>
        client.request(method, path, { body, contentType, signal: AbortSignal.timeout(30_000) }),
      async (request) => (await import("../kubeClient/index.js")).execCommand(client, request),
    );
  }

  /** Reads an object or a list by its API path. Never throws. */
  async get(path: string): Promise<Lookup> {
    const response = await this.request("GET", path).catch(() => undefined);
    if (response?.status === 200) return { status: "found", object: response.body };
    // Check the body of a 404 response too, because a 404 from a proxy doesn't mean that the object is missing.
    const isMissing = response?.status === 404 && getValue(response.body, "kind") === "Status";
    return { status: isMissing ? "missing" : "unknown" };
  }

  /** Reads an object by its kind and name. Never throws. */
  find(kind: Kind, name: string, namespace?: string): Promise<Lookup> {
    return this.get(getObjectPath(kind, name, namespace));
  }

  /** Lists cluster-scoped objects. Returns undefined if they can't be listed. */
  async list(kind: Kind): Promise<unknown[] | undefined> {
    const { status, object } = await this.get(getObjectPath(kind));
    return status === "found" ? getArray(object, "items") : undefined;
  }
}

/** Reads an object in the front-end's namespace. The result is "unknown" without a client or a known namespace. */
export async function findLive(frontEnd: LiveFrontEnd, kind: Kind, name: string): Promise<Lookup> {
  const live = await connectToNamespace(frontEnd);
  return live?.cluster.find(kind, name, live.namespace) ?? { status: "unknown" };
}

/** Returns a client and the front-end's namespace. Undefined without a client, or if the namespace is unknown. */
export async function connectToNamespace(frontEnd: Omit<LiveFrontEnd, "name">) {
  const cluster = await frontEnd.cluster();
  const namespace = cluster && (await awaitKnownString(frontEnd.namespace));
  return cluster && namespace ? { cluster, namespace } : undefined;
}

/** Returns true if an environment variable lists the name. The CLI sets such variables if the cluster can't be read. */
export function isListedIn(variable: string, name: string): boolean {
  return process.env[variable]?.split(" ").includes(name) === true;
}
