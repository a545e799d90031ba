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
  headerOf,
  inTime,
  messageOf,
  orNoLog,
  orUndefined,
  plain,
  reasonOf,
} from "./responses";

export { ApiError } from "./responses";

/** Identity of an object. */
export interface Address {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** A right to do something in the cluster. */
export interface Access {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

/** The address of a declared object. */
export function addressOf(object: JsonObject): Address {
  return {
    apiVersion: textAt(object, "apiVersion") ?? "",
    kind: textAt(object, "kind") ?? "",
    name: nameOf(object) ?? "",
    namespace: namespaceOf(object),
  };
}

type LogChoice = Partial<Parameters<kubernetes.CoreV1Api["readNamespacedPodLog"]>[0]>;

/** Field manager of what commands make. */
const own = "opennebula-kubernetes";

/** A client of a cluster's API server, for plain objects. Only `create`, `apply` and `remove` change the cluster. */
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
    if (kubeconfig === undefined) {
      config.loadFromCluster();
      return new Api(client, config, undefined);
    }
    const login = await logIn(config, kubeconfig);
    return new Api(client, config, login);
  }

  /** The same cluster with the rights of another user, if this one may take them on. */
  as(user: string): Api {
    return new Api(this.client, actingAs(this.kubeconfig, user), this.login);
  }

  /** The server's version, such as "v1.34.1". */
  async version(): Promise<string> {
    const versions = this.kubeconfig.makeApiClient(this.client.VersionApi);
    return (await inTime(this.answer(() => versions.getCode()))).gitVersion;
  }

  /** An object, or undefined if it doesn't exist. */
  async find(address: Address): Promise<JsonObject | undefined> {
    const found = await orUndefined(this.answer(() => this.objects.read(headerOf(address))));
    return found && plain(found);
  }

  /** Objects of a kind, in one namespace or in all; none if the server doesn't know the kind. */
  async list(apiVersion: string, kind: string, namespace?: string): Promise<JsonObject[]> {
    const all = await allPages(kind, (next) => {
      const [none, size] = [undefined, limits.page];
      const choice = [none, none, none, none, none, size, next] as const;
      return orUndefined(
        this.answer(() => this.objects.list(apiVersion, kind, namespace, ...choice)),
      );
    });
    return all.map((item) => plain({ ...item, apiVersion, kind }));
  }

  /** The result of applying an object as a field manager. It is a dry run. */
  async dryRunApply(object: JsonObject, manager: string): Promise<JsonObject> {
    return plain(await this.patch(object, manager, "All"));
  }

  /** The result of creating an object. It is a dry run. */
  async dryRunCreate(object: JsonObject): Promise<JsonObject> {
    return plain(
      await this.answer(() => this.objects.create(this.typed(object), undefined, "All")),
    );
  }

  /** Creates an object. */
  async create(object: JsonObject): Promise<JsonObject> {
    return plain(await this.answer(() => this.objects.create(this.typed(object))));
  }

  /** Creates an object, or gives it the declared fields. */
  async apply(object: JsonObject): Promise<void> {
    await this.patch(object, own);
  }

  /** Deletes an object. A missing object is no error. The pods of a Job stay unless a propagation policy is given. */
  async remove(address: Address, propagation?: "Background"): Promise<void> {
    const options = [undefined, undefined, undefined, undefined, propagation] as const;
    await orUndefined(this.answer(() => this.objects.delete(headerOf(address), ...options)));
  }

  /** The server's description of a kind; undefined if it doesn't know the kind. */
  async resource(apiVersion: string, kind: string): Promise<kubernetes.V1APIResource | undefined> {
    const { CoreV1Api, CustomObjectsApi } = this.client;
    const [group = "", version] = apiVersion.split("/");
    const request = () =>
      version === undefined
        ? this.kubeconfig.makeApiClient(CoreV1Api).getAPIResources()
        : this.kubeconfig.makeApiClient(CustomObjectsApi).getAPIResources({ group, version });
    const { resources = [] } = (await orUndefined(this.answer(request))) ?? {};
    return resources.find((one) => one.kind === kind && !one.name.includes("/"));
  }

  /** True if the user has a right. */
  async isAllowed({ verb, group, resource, name, namespace }: Access): Promise<boolean> {
    const review = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: { resourceAttributes: { verb, group, resource, name, namespace } },
    };
    const answer = plain(await this.answer(() => this.objects.create(review)));
    return valueAt(answer, "status", "allowed") === true;
  }

  /** The output of a command in a container that ends at once. */
  exec(pod: Address, container: string, command: readonly string[]): Promise<string> {
    return inTime(this.output(pod, container, command));
  }

  /** The output of a command in a container, however long it takes. */
  async output(pod: Address, container: string, command: readonly string[]): Promise<string> {
    const [stdout, stderr] = [new Text(), new Text()];
    const code = await this.run(pod, container, command, { stdout, stderr });
    if (code === 0) return stdout.text;
    throw new ApiError(0, stderr.text.trim() || `the command ended with code ${code}`);
  }

  /** Runs a command in a container, however long it takes and whatever it prints. Answers with its exit code. */
  async run(
    pod: Address,
    container: string,
    command: readonly string[],
    { stdin, stdout, stderr, isTerminal = false }: Streams,
  ): Promise<number> {
    const { name, namespace = "default" } = pod;
    const exec = new this.client.Exec(this.kubeconfig);
    const errors = isTerminal ? null : stderr;
    const words = [...command];
    const ended = () =>
      new Promise<kubernetes.V1Status>((resolve, reject) => {
        exec
          .exec(
            namespace,
            name,
            container,
            words,
            stdout,
            errors,
            stdin ?? null,
            isTerminal,
            resolve,
          )
          .then((socket: Socket) => {
            socket.onclose = () => {
              reject(new Error("the connection to the pod broke; run the same command again"));
            };
            inStep(socket, stdout);
          }, reject);
      });
    const { status, message = "the command failed", details } = await this.answer(ended);
    if (status === "Success") return 0;
    const code = Number(details?.causes?.find(({ reason }) => reason === "ExitCode")?.message);
    if (Number.isNaN(code)) throw new ApiError(0, message);
    return code;
  }

  /** Log of a pod's first container or of another; empty before it has started. */
  async log({ name, namespace = "default" }: Address, choice: LogChoice = {}): Promise<string> {
    const core = this.kubeconfig.makeApiClient(this.client.CoreV1Api);
    return this.answer(() => core.readNamespacedPodLog({ name, namespace, ...choice })).catch(
      orNoLog,
    );
  }

  /** Connections to ports of pods. */
  get portForward(): kubernetes.PortForward {
    return new this.client.PortForward(this.kubeconfig);
  }

  private patch(object: JsonObject, manager: string, dryRun?: "All"): Promise<object> {
    const { ServerSideApply } = this.client.PatchStrategy;
    const choice = [undefined, dryRun, manager, true, ServerSideApply] as const;
    return this.answer(() => this.objects.patch(this.typed(object), ...choice));
  }

  /** A copy in the client's form, which has other names for a few fields and leaves out what it doesn't know by them. */
  private typed(object: JsonObject): kubernetes.KubernetesObject {
    return this.client.loadYaml(JSON.stringify(object));
  }

  private async answer<T>(request: () => Promise<T>): Promise<T> {
    const begun = performance.now();
    try {
      const answer = await request();
      this.login?.accept();
      return answer;
    } catch (error) {
      const { ApiException } = this.client;
      const refusal = error instanceof ApiException ? error.code : codeOf(error);
      if (refusal === 401 && this.login?.renew(begun) === true) return this.answer(request);
      if (error instanceof ApiException) throw new ApiError(error.code, messageOf(error));
      throw new ApiError(0, reasonOf(error));
    }
  }
}
