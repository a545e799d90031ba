import type { Readable } from "node:stream";
import {
  type Authenticator,
  type ClientNode as kubernetes,
  impersonate,
  type KubeContext,
  loadClientNode,
  loadKubeconfigInto,
} from "../../../components/kubeClient";
import { limits } from "../util/inputSizeLimits";
import { type JsonObject, getString, getValue } from "../util/json";
import {
  collectPages,
  ApiError,
  getHandshakeStatus,
  withRequestTimeout,
  getApiErrorMessage,
  ignoreMissingLog,
  ignoreNotFound,
  toPlainJson,
  describeConnectionError,
} from "./apiResponsesAndErrors";
import { applyBackpressure, type ExecSocket, type ExecStreams, TextSink } from "./execStreams";
import { type LogQuery, requestLogStream } from "./logStream";
import { getName, getNamespace } from "./objectMetadataHelpers";

export { ApiError } from "./apiResponsesAndErrors";

/** Reference to a Kubernetes object. */
export interface ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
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

export function toObjectRef(object: JsonObject): ObjectRef {
  return {
    apiVersion: getString(object, "apiVersion") ?? "",
    kind: getString(object, "kind") ?? "",
    name: getName(object) ?? "",
    namespace: getNamespace(object),
  };
}

function toObjectHeader({ apiVersion, kind, name, namespace }: ObjectRef) {
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } };
}

type LogOptions = Partial<Parameters<kubernetes.CoreV1Api["readNamespacedPodLog"]>[0]>;

/** Field manager for objects that CLI commands apply. */
const fieldManager = "opennebula-kubernetes";

/** Kubernetes API client for plain JSON objects. Only `create`, `apply` and `remove` modify objects. */
export class KubeApi {
  private readonly objects: kubernetes.KubernetesObjectApi;

  private constructor(
    private readonly client: typeof kubernetes,
    private readonly kubeconfig: kubernetes.KubeConfig,
    private readonly auth: Authenticator | undefined,
  ) {
    this.objects = client.KubernetesObjectApi.makeApiClient(kubeconfig);
  }

  static async open({ kubeconfig }: KubeContext): Promise<KubeApi> {
    const client = await loadClientNode();
    const config = new client.KubeConfig();
    if (kubeconfig !== undefined) {
      return new KubeApi(client, config, await loadKubeconfigInto(config, kubeconfig));
    }
    config.loadFromCluster();
    return new KubeApi(client, config, undefined);
  }

  /** Returns a client that impersonates another user. Requires the `impersonate` permission. */
  as(user: string): KubeApi {
    return new KubeApi(this.client, impersonate(this.kubeconfig, user), this.auth);
  }

  /** Returns the server version, such as "v1.34.1". */
  async version(): Promise<string> {
    const versions = this.kubeconfig.makeApiClient(this.client.VersionApi);
    return (await withRequestTimeout(this.send(() => versions.getCode()))).gitVersion;
  }

  /** Returns an object, or undefined if it doesn't exist. */
  async find(ref: ObjectRef): Promise<JsonObject | undefined> {
    const found = await ignoreNotFound(this.send(() => this.objects.read(toObjectHeader(ref))));
    return found && toPlainJson(found);
  }

  /** Lists objects in one or all namespaces. Returns an empty list if the server doesn't serve the kind. */
  async list(apiVersion: string, kind: string, namespace?: string): Promise<JsonObject[]> {
    const all = await collectPages(kind, (next) => {
      const [none, size] = [undefined, limits.page];
      const options = [none, none, none, none, none, size, next] as const;
      return ignoreNotFound(
        this.send(() => this.objects.list(apiVersion, kind, namespace, ...options)),
      );
    });
    return all.map((item) => toPlainJson({ ...item, apiVersion, kind }));
  }

  /** Returns the result of a server-side apply by `manager`, without persisting it. */
  async dryRunApply(object: JsonObject, manager: string): Promise<JsonObject> {
    return toPlainJson(await this.patch(object, manager, "All"));
  }

  /** Returns the result of creating an object, without persisting it. */
  async dryRunCreate(object: JsonObject): Promise<JsonObject> {
    const create = () => this.objects.create(this.toModel(object), undefined, "All");
    return toPlainJson(await this.send(create));
  }

  async create(object: JsonObject): Promise<JsonObject> {
    return toPlainJson(await this.send(() => this.objects.create(this.toModel(object))));
  }

  /** Creates or updates an object with server-side apply. */
  async apply(object: JsonObject): Promise<void> {
    await this.patch(object, fieldManager);
  }

  /** Deletes an object if it exists. The pods of a Job are orphaned unless a propagation policy is given. */
  async remove(ref: ObjectRef, propagation?: "Background"): Promise<void> {
    const options = [undefined, undefined, undefined, undefined, propagation] as const;
    await ignoreNotFound(this.send(() => this.objects.delete(toObjectHeader(ref), ...options)));
  }

  /** Returns the discovery information for a kind, or undefined if the server doesn't serve the kind. */
  async resource(apiVersion: string, kind: string): Promise<kubernetes.V1APIResource | undefined> {
    const { CoreV1Api, CustomObjectsApi } = this.client;
    const [group = "", version] = apiVersion.split("/");
    const request = () =>
      version === undefined
        ? this.kubeconfig.makeApiClient(CoreV1Api).getAPIResources()
        : this.kubeconfig.makeApiClient(CustomObjectsApi).getAPIResources({ group, version });
    const { resources = [] } = (await ignoreNotFound(this.send(request))) ?? {};
    return resources.find((resource) => resource.kind === kind && !resource.name.includes("/"));
  }

  /** Returns true if the current user is authorized to perform the operation. */
  async isAllowed({ verb, group, resource, name, namespace }: ResourceAccess): Promise<boolean> {
    const review = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: { resourceAttributes: { verb, group, resource, name, namespace } },
    };
    const response = toPlainJson(await this.send(() => this.objects.create(review)));
    return getValue(response, "status", "allowed") === true;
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
  async run(
    pod: ObjectRef,
    container: string,
    command: readonly string[],
    { stdin, stdout, stderr, isTerminal = false }: ExecStreams,
  ): Promise<number> {
    const { name, namespace = "default" } = pod;
    const exec = new this.client.Exec(this.kubeconfig);
    const target = [namespace, name, container, [...command] as string[]] as const;
    const streams = [stdout, isTerminal ? null : stderr, stdin ?? null, isTerminal] as const;
    const execute = () =>
      new Promise<kubernetes.V1Status>((resolve, reject) => {
        exec.exec(...target, ...streams, resolve).then((socket: ExecSocket) => {
          socket.onclose = () => {
            reject(new Error("the connection to the pod was lost. Run the command again."));
          };
          applyBackpressure(socket, stdout);
        }, reject);
      });
    const { status, message = "the command failed", details } = await this.send(execute);
    if (status === "Success") return 0;
    const code = Number(details?.causes?.find(({ reason }) => reason === "ExitCode")?.message);
    if (Number.isNaN(code)) throw new ApiError(0, message);
    return code;
  }

  /** Returns a container's log, or an empty string if the container hasn't started. */
  async log({ name, namespace = "default" }: ObjectRef, options: LogOptions = {}): Promise<string> {
    const core = this.kubeconfig.makeApiClient(this.client.CoreV1Api);
    const read = () => core.readNamespacedPodLog({ name, namespace, ...options });
    return this.send(read).catch(ignoreMissingLog);
  }

  /** Opens a container's log as a stream of bytes, which `signal` closes. Throws if the container has no log. */
  openLog(pod: ObjectRef, query: LogQuery, signal?: AbortSignal): Promise<Readable> {
    return this.send(() => requestLogStream(this.client, this.kubeconfig, pod, query, signal));
  }

  get portForward(): kubernetes.PortForward {
    return new this.client.PortForward(this.kubeconfig);
  }

  private patch(object: JsonObject, manager: string, dryRun?: "All"): Promise<object> {
    const { ServerSideApply } = this.client.PatchStrategy;
    const options = [undefined, dryRun, manager, true, ServerSideApply] as const;
    return this.send(() => this.objects.patch(this.toModel(object), ...options));
  }

  /** Converts an object to the client's model, which renames some fields and drops them under their API names. */
  private toModel(object: JsonObject): kubernetes.KubernetesObject {
    return this.client.loadYaml(JSON.stringify(object));
  }

  private async send<T>(request: () => Promise<T>): Promise<T> {
    const startTime = performance.now();
    try {
      const response = await request();
      this.auth?.accept?.();
      return response;
    } catch (error) {
      const { ApiException } = this.client;
      const status = error instanceof ApiException ? error.code : getHandshakeStatus(error);
      if (status === 401 && this.auth?.renew?.(startTime) === true) return this.send(request);
      if (error instanceof ApiException) throw new ApiError(error.code, getApiErrorMessage(error));
      throw new ApiError(0, describeConnectionError(error));
    }
  }
}
