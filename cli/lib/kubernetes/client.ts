import { limits } from "../util/inputLimits";
import { type JsonObject, textAt, valueAt } from "../util/json";
import { actingAs, logIn } from "./auth/connection";
import type { UserLogin } from "./auth/execCredential";
import type { Login } from "./auth/kubeconfig";
import type * as kubernetes from "./clientNode.mjs" with { "resolution-mode": "import" };
import { inStep, type Socket, type Streams, Text } from "./execStreams";
import { nameOf, namespaceOf } from "./objectMeta";
import {
  allPages,
  ApiError,
  codeOf,
  inTime,
  messageOf,
  orNoLog,
  orUndefined,
  plain,
  reasonOf,
} from "./responses";

export { ApiError } from "./responses";

/** Reference to a Kubernetes object. */
export interface Address {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** An operation to check with a SelfSubjectAccessReview. */
export interface Access {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

export function addressOf(object: JsonObject): Address {
  return {
    apiVersion: textAt(object, "apiVersion") ?? "",
    kind: textAt(object, "kind") ?? "",
    name: nameOf(object) ?? "",
    namespace: namespaceOf(object),
  };
}

function toObjectHeader({ apiVersion, kind, name, namespace }: Address) {
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } };
}

type LogOptions = Partial<Parameters<kubernetes.CoreV1Api["readNamespacedPodLog"]>[0]>;

/** Field manager for objects that CLI commands apply. */
const fieldManager = "opennebula-kubernetes";

/** Kubernetes API client for plain JSON objects. Only `create`, `apply` and `remove` modify objects. */
export class Api {
  private readonly objects: kubernetes.KubernetesObjectApi;

  private constructor(
    private readonly client: typeof kubernetes,
    private readonly kubeconfig: kubernetes.KubeConfig,
    private readonly login: UserLogin | undefined,
  ) {
    this.objects = client.KubernetesObjectApi.makeApiClient(kubeconfig);
  }

  static async open({ kubeconfig }: Login): Promise<Api> {
    const client = await import("./clientNode.mjs");
    const config = new client.KubeConfig();
    if (kubeconfig !== undefined) return new Api(client, config, await logIn(config, kubeconfig));
    config.loadFromCluster();
    return new Api(client, config, undefined);
  }

  /** Returns a client that impersonates another user. Requires the `impersonate` permission. */
  as(user: string): Api {
    return new Api(this.client, actingAs(this.kubeconfig, user), this.login);
  }

  /** Returns the server version, such as "v1.34.1". */
  async version(): Promise<string> {
    const versions = this.kubeconfig.makeApiClient(this.client.VersionApi);
    return (await inTime(this.answer(() => versions.getCode()))).gitVersion;
  }

  /** Returns an object, or undefined if it doesn't exist. */
  async find(ref: Address): Promise<JsonObject | undefined> {
    const found = await orUndefined(this.answer(() => this.objects.read(toObjectHeader(ref))));
    return found && plain(found);
  }

  /** Lists objects in one or all namespaces. Returns an empty list if the server doesn't serve the kind. */
  async list(apiVersion: string, kind: string, namespace?: string): Promise<JsonObject[]> {
    const all = await allPages(kind, (next) => {
      const [none, size] = [undefined, limits.page];
      const options = [none, none, none, none, none, size, next] as const;
      return orUndefined(
        this.answer(() => this.objects.list(apiVersion, kind, namespace, ...options)),
      );
    });
    return all.map((item) => plain({ ...item, apiVersion, kind }));
  }

  /** Returns the result of a server-side apply by `manager`, without persisting it. */
  async dryRunApply(object: JsonObject, manager: string): Promise<JsonObject> {
    return plain(await this.patch(object, manager, "All"));
  }

  /** Returns the result of creating an object, without persisting it. */
  async dryRunCreate(object: JsonObject): Promise<JsonObject> {
    const create = () => this.objects.create(this.typed(object), undefined, "All");
    return plain(await this.answer(create));
  }

  async create(object: JsonObject): Promise<JsonObject> {
    return plain(await this.answer(() => this.objects.create(this.typed(object))));
  }

  /** Creates or updates an object with server-side apply. */
  async apply(object: JsonObject): Promise<void> {
    await this.patch(object, fieldManager);
  }

  /** Deletes an object if it exists. The pods of a Job are orphaned unless a propagation policy is given. */
  async remove(ref: Address, propagation?: "Background"): Promise<void> {
    const options = [undefined, undefined, undefined, undefined, propagation] as const;
    await orUndefined(this.answer(() => this.objects.delete(toObjectHeader(ref), ...options)));
  }

  /** Returns the discovery information for a kind, or undefined if the server doesn't serve the kind. */
  async resource(apiVersion: string, kind: string): Promise<kubernetes.V1APIResource | undefined> {
    const { CoreV1Api, CustomObjectsApi } = this.client;
    const [group = "", version] = apiVersion.split("/");
    const request = () =>
      version === undefined
        ? this.kubeconfig.makeApiClient(CoreV1Api).getAPIResources()
        : this.kubeconfig.makeApiClient(CustomObjectsApi).getAPIResources({ group, version });
    const { resources = [] } = (await orUndefined(this.answer(request))) ?? {};
    return resources.find((resource) => resource.kind === kind && !resource.name.includes("/"));
  }

  /** Returns true if the current user is authorized to perform the operation. */
  async isAllowed({ verb, group, resource, name, namespace }: Access): Promise<boolean> {
    const review = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: { resourceAttributes: { verb, group, resource, name, namespace } },
    };
    const response = plain(await this.answer(() => this.objects.create(review)));
    return valueAt(response, "status", "allowed") === true;
  }

  /** Runs a short command in a container and returns its stdout. Throws on failure or timeout. */
  exec(pod: Address, container: string, command: readonly string[]): Promise<string> {
    return inTime(this.output(pod, container, command));
  }

  /** Runs a command in a container without a timeout and returns its stdout. Throws on failure. */
  async output(pod: Address, container: string, command: readonly string[]): Promise<string> {
    const [stdout, stderr] = [new Text(), new Text()];
    const code = await this.run(pod, container, command, { stdout, stderr });
    if (code === 0) return stdout.text;
    throw new ApiError(0, stderr.text.trim() || `the command exited with code ${code}`);
  }

  /** Runs a command in a container without a timeout, streams its I/O, and returns its exit code. */
  async run(
    pod: Address,
    container: string,
    command: readonly string[],
    { stdin, stdout, stderr, isTerminal = false }: Streams,
  ): Promise<number> {
    const { name, namespace = "default" } = pod;
    const exec = new this.client.Exec(this.kubeconfig);
    const target = [namespace, name, container, [...command] as string[]] as const;
    const streams = [stdout, isTerminal ? null : stderr, stdin ?? null, isTerminal] as const;
    const execute = () =>
      new Promise<kubernetes.V1Status>((resolve, reject) => {
        exec.exec(...target, ...streams, resolve).then((socket: Socket) => {
          socket.onclose = () => {
            reject(new Error("the connection to the pod was lost. Run the command again."));
          };
          inStep(socket, stdout);
        }, reject);
      });
    const { status, message = "the command failed", details } = await this.answer(execute);
    if (status === "Success") return 0;
    const code = Number(details?.causes?.find(({ reason }) => reason === "ExitCode")?.message);
    if (Number.isNaN(code)) throw new ApiError(0, message);
    return code;
  }

  /** Returns a container's log, or an empty string if the container hasn't started. */
  async log({ name, namespace = "default" }: Address, options: LogOptions = {}): Promise<string> {
    const core = this.kubeconfig.makeApiClient(this.client.CoreV1Api);
    const read = () => core.readNamespacedPodLog({ name, namespace, ...options });
    return this.answer(read).catch(orNoLog);
  }

  get portForward(): kubernetes.PortForward {
    return new this.client.PortForward(this.kubeconfig);
  }

  private patch(object: JsonObject, manager: string, dryRun?: "All"): Promise<object> {
    const { ServerSideApply } = this.client.PatchStrategy;
    const options = [undefined, dryRun, manager, true, ServerSideApply] as const;
    return this.answer(() => this.objects.patch(this.typed(object), ...options));
  }

  /** Converts an object to the client's model, which renames some fields and drops them under their API names. */
  private typed(object: JsonObject): kubernetes.KubernetesObject {
    return this.client.loadYaml(JSON.stringify(object));
  }

  private async answer<T>(request: () => Promise<T>): Promise<T> {
    const startTime = performance.now();
    try {
      const response = await request();
      this.login?.accept?.();
      return response;
    } catch (error) {
      const { ApiException } = this.client;
      const status = error instanceof ApiException ? error.code : codeOf(error);
      if (status === 401 && this.login?.renew?.(startTime) === true) return this.answer(request);
      if (error instanceof ApiException) throw new ApiError(error.code, messageOf(error));
      throw new ApiError(0, reasonOf(error));
    }
  }
}
