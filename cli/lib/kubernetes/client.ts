import { IncomingMessage } from "node:http";
import type { Duplex, Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import {
  attachCommand,
  attachPort,
  type Channels,
  openChannels,
  type KubeContext,
  parseStatus,
  readResponse,
  RestClient,
} from "../../../components/kubeClient";
import { commandName } from "../args/parser";
import { getErrorMessage } from "../util/errors";
import { asObject, type JsonObject } from "../util/json";
import { limits } from "../util/limits";
import type { Kinds, KubeObject } from "./kinds";
import { getName, getNamespace } from "./objects";
import { runWithReceipt } from "./receipt";
import {
  collectPages,
  ApiError,
  ConnectionLostError,
  withRequestTimeout,
  ignoreMissingLog,
  ignoreNotFound,
  type Page,
  toApiError,
} from "./responses";
import { type ExecStreams, type LogQuery, TextSink } from "./streams";

export { ApiError } from "./responses";

/** Reference to a Kubernetes object. */
export interface ObjectRef<Kind extends string = string> {
  readonly apiVersion: string;
  readonly kind: Kind;
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** An operation to check with a SelfSubjectAccessReview. */
export interface ResourceAccess {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

export function toObjectRef<Kind extends string>(
  object: KubeObject & { kind?: Kind },
): ObjectRef<Kind>;
export function toObjectRef(object: KubeObject): ObjectRef {
  return {
    apiVersion: object.apiVersion ?? "",
    kind: object.kind ?? "",
    name: getName(object) ?? "",
    namespace: getNamespace(object),
  };
}

/** A kind of object that the API server serves. */
export interface ApiResource {
  /** Plural name, as in API paths and RBAC rules. */
  readonly name: string;
  readonly namespaced: boolean;
}

/** The discovery document of an API version. A subresource has a slash in its name. */
interface ApiResourceList {
  readonly resources?: readonly (ApiResource & { readonly kind: string })[] | null;
}

type Query = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** Field manager for objects that CLI commands apply. */
const fieldManager = "opennebula-kubernetes";

/** Kubernetes API client for plain JSON objects. Only `create`, `apply` and `remove` modify objects. */
export class KubeApi {
  private constructor(
    private readonly client: RestClient,
    /** The resources of each API version. */
    private readonly discovery = new Map<string, Promise<ApiResourceList | undefined>>(),
  ) {}

  static async open(context: KubeContext): Promise<KubeApi> {
    return new KubeApi(await RestClient.open(context));
  }

  /** Returns a client that impersonates another user. Requires the `impersonate` permission. */
  as(user: string): KubeApi {
    return new KubeApi(this.client.as(user), this.discovery);
  }

  /** Returns the server version, such as "v1.34.1". */
  async version(): Promise<string> {
    const { gitVersion: version } = await withRequestTimeout(
      this.send<{ gitVersion?: string }>("GET", "/version"),
    );
    if (!version) throw new ApiError(0, "the server isn't a Kubernetes API server");
    return version;
  }

  /** Returns an object, or undefined if it doesn't exist. */
  find<Kind extends keyof Kinds>(ref: ObjectRef<Kind>): Promise<Kinds[Kind] | undefined>;
  find(ref: ObjectRef): Promise<KubeObject | undefined>;
  find(ref: ObjectRef): Promise<KubeObject | undefined> {
    return ignoreNotFound(this.getPath(ref).then((path) => this.send<KubeObject>("GET", path)));
  }

  /** Lists objects in one or all namespaces. Returns an empty list if the server doesn't serve the kind. */
  list<Kind extends keyof Kinds>(
    apiVersion: string,
    kind: Kind,
    namespace?: string,
  ): Promise<Kinds[Kind][]>;
  list(apiVersion: string, kind: string, namespace?: string): Promise<KubeObject[]>;
  async list(apiVersion: string, kind: string, namespace?: string): Promise<KubeObject[]> {
    const all = await collectPages(kind, (next) => {
      const query = formatQuery({ limit: limits.page, continue: next });
      const path = this.getCollectionPath({ apiVersion, kind }, namespace);
      return ignoreNotFound(
        path.then((collection) => this.send<Page<KubeObject>>("GET", collection + query)),
      );
    });
    return all.map((item) => ({ ...item, apiVersion, kind }));
  }

  /** Returns the result of a server-side apply by `manager`, without persisting it. */
  dryRunApply<T extends KubeObject>(object: T, manager: string): Promise<T> {
    return this.patch(object, { fieldManager: manager, dryRun: "All" });
  }

  /** Returns the result of creating an object, without persisting it. */
  dryRunCreate<T extends KubeObject>(object: T): Promise<T> {
    return this.post(object, { dryRun: "All" });
  }

  create<T extends KubeObject>(object: T): Promise<T> {
    return this.post(object, {});
  }

  /** Creates or updates an object with server-side apply. */
  async apply(object: JsonObject, manager = fieldManager): Promise<void> {
    await this.patch(object, { fieldManager: manager });
  }

  /** Deletes an object if it exists. The pods of a Job are orphaned unless a propagation policy is given. */
  async remove(ref: ObjectRef, propagationPolicy?: "Background"): Promise<void> {
    const query = formatQuery({ propagationPolicy });
    await ignoreNotFound(this.getPath(ref).then((path) => this.send("DELETE", path + query)));
  }

  /** Returns the discovery information for a kind, or undefined if the server doesn't serve the kind. */
  async resource(apiVersion: string, kind: string): Promise<ApiResource | undefined> {
    const pending =
      this.discovery.get(apiVersion) ??
      ignoreNotFound(this.send<ApiResourceList>("GET", getGroupPath(apiVersion)));
    this.discovery.set(apiVersion, pending);
    let resource: ApiResource | undefined;
    try {
      resource = (await pending)?.resources?.find(
        (entry) => entry.kind === kind && !entry.name.includes("/"),
      );
    } finally {
      // Cache neither a failure nor a missing kind, which an update may install.
      if (resource === undefined) this.discovery.delete(apiVersion);
    }
    return resource && { name: resource.name, namespaced: resource.namespaced };
  }

  /** Returns true if the current user is authorized to perform the operation. */
  async isAllowed({ verb, group, resource, name, namespace }: ResourceAccess): Promise<boolean> {
    const review = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: { resourceAttributes: { verb, group, resource, name, namespace } },
    };
    const response = await this.send<{ status?: { allowed?: boolean } }>(
      "POST",
      "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
      review,
    );
    return response.status?.allowed === true;
  }

  /** Runs a short command in a container and returns its stdout. Throws on failure or timeout. */
  exec(pod: ObjectRef, container: string, command: readonly string[]): Promise<string> {
    return withRequestTimeout(this.output(pod, container, command));
  }

  /** Runs a command in a container without a timeout and returns its stdout. Throws if the command fails. */
  async output(pod: ObjectRef, container: string, command: readonly string[]): Promise<string> {
    const [stdout, stderr] = [new TextSink(), new TextSink()];
    const code = await this.run(pod, container, command, { stdout, stderr });
    if (code === 0) return stdout.text;
    throw new ApiError(0, stderr.text.trim() || `the command exited with code ${code}`);
  }

  /** Runs a command in a container without a timeout, streams its I/O, and returns its exit code. */
  run(
    pod: ObjectRef,
    container: string,
    command: readonly string[],
    streams: ExecStreams,
  ): Promise<number> {
    const attach = (args: readonly string[], stderr: Writable) =>
      this.attach(pod, container, args, { ...streams, stderr });
    // A TTY has no stderr for the receipt.
    if (streams.isTerminal === true) return attach(command, streams.stderr);
    return runWithReceipt(command, streams.stderr, attach);
  }

  private async attach(
    pod: ObjectRef,
    container: string,
    command: readonly string[],
    streams: ExecStreams,
  ): Promise<number> {
    const { stdin, isTerminal: tty = false } = streams;
    const query = { container, command, tty, stdin: Boolean(stdin), stdout: true, stderr: !tty };
    const status = await attachCommand(await this.openChannels(pod, "exec", query), streams);
    if (status === undefined) throw new ConnectionLostError();
    if (status.isSuccess) return 0;
    if (status.exitCode !== undefined) return status.exitCode;
    throw new ApiError(0, status.message ?? "the command failed");
  }

  /** Returns a container's log, or an empty string if the container hasn't started. */
  log(pod: ObjectRef, query: Partial<LogQuery> = {}): Promise<string> {
    const read = (log: Readable) => text(log).catch(rethrowAsApiError);
    return this.openLog(pod, query).then(read, ignoreMissingLog);
  }

  /** Opens a container's log as a stream of bytes, which `signal` closes. Throws if the container has no log. */
  async openLog(pod: ObjectRef, query: Partial<LogQuery>, signal?: AbortSignal): Promise<Readable> {
    const path = getPodPath(pod, "log", query);
    const response = await this.client.stream("GET", path, { signal }).catch(rethrowAsApiError);
    if (response.statusCode === 200) return response;
    throw toApiError(await readResponse(response).catch(rethrowAsApiError));
  }

  /** Connects a socket to a port of a pod. */
  async forwardPort(pod: ObjectRef, port: number, socket: Duplex): Promise<void> {
    attachPort(await this.openChannels(pod, "portforward", { ports: port }), socket);
  }

  private async openChannels(pod: ObjectRef, subresource: string, query: Query): Promise<Channels> {
    const path = getPodPath(pod, subresource, query);
    const result = await this.client.connect(path, openChannels).catch(rethrowAsApiError);
    if (!(result instanceof IncomingMessage)) return result;
    const { status, body } = await readResponse(result).catch(rethrowAsApiError);
    const explanations: Record<number, string> = {
      403: `the current user can't run commands in pods (missing permission: create pods/${subresource})`,
      404: `the front-end's pod doesn't exist. Run ${commandName} status to see why.`,
    };
    const fallback = `the server didn't open a WebSocket (HTTP status ${status})`;
    throw new ApiError(0, explanations[status] ?? parseStatus(body).message ?? fallback);
  }

  private async post<T extends KubeObject>(object: T, query: Query): Promise<T> {
    const ref = toObjectRef(object);
    const path = await this.getCollectionPath(ref, ref.namespace ?? "default");
    return this.send("POST", path + formatQuery(query), object);
  }

  private async patch<T extends KubeObject>(object: T, query: Query): Promise<T> {
    const path = (await this.getPath(toObjectRef(object))) + formatQuery({ ...query, force: true });
    return this.send("PATCH", path, object, "application/apply-patch+yaml");
  }

  private async getPath(ref: ObjectRef): Promise<string> {
    // Without a name, the request would apply to the whole collection.
    if (ref.name === "") throw new Error(`The ${ref.kind} has no name.`);
    const collection = await this.getCollectionPath(ref, ref.namespace || "default");
    return `${collection}/${encodeURIComponent(ref.name)}`;
  }

  private async getCollectionPath(
    { apiVersion, kind }: Pick<ObjectRef, "apiVersion" | "kind">,
    namespace: string | undefined,
  ): Promise<string> {
    const resource = await this.resource(apiVersion, kind);
    if (resource === undefined) {
      throw new ApiError(404, `the cluster has no kind ${kind} in ${apiVersion}`);
    }
    const isScoped = resource.namespaced && namespace;
    const scope = isScoped ? `/namespaces/${encodeURIComponent(namespace)}` : "";
    return `${getGroupPath(apiVersion)}${scope}/${resource.name}`;
  }

  /** Sends a request. The response isn't checked, because the API server validates objects against their schema. */
  private async send<Body>(
    method: string,
    path: string,
    body?: object,
    contentType?: string,
  ): Promise<Body> {
    const request = this.client.request(method, path, { body, contentType });
    const response = await request.catch(rethrowAsApiError);
    if (response.status >= 300) throw toApiError(response);
    return asObject(response.body) as Body;
  }
}

function rethrowAsApiError(error: unknown): never {
  // If a host name has several addresses, Node.js reports an error for each and no message.
  const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
  throw new ApiError(0, getErrorMessage(cause).replace(/\n.*/s, ""));
}

function getGroupPath(apiVersion: string): string {
  return `${apiVersion.includes("/") ? "/apis" : "/api"}/${apiVersion}`;
}

function getPodPath({ name, namespace = "default" }: ObjectRef, subresource: string, query: Query) {
  const pod = ["namespaces", namespace, "pods", name].map(encodeURIComponent).join("/");
  return `/api/v1/${pod}/${subresource}${formatQuery(query)}`;
}

function formatQuery(query: Query): string {
  const pairs = Object.entries(query).flatMap(([key, values = []]) =>
    [values].flat().map((value) => `${key}=${encodeURIComponent(value)}`),
  );
  return pairs.length === 0 ? "" : `?${pairs.join("&")}`;
}
