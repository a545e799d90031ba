import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { shell } from "../../../../components/util";
import { errorText } from "../../util/errors";
import { accountHome } from "../../util/homeDir";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  replaceIn,
  textAt,
  valueAt,
} from "../../util/json";
import { decoded, loadKubeconfig } from "../../yaml/load";

/** The settings that select the cluster of a Kubernetes provider. */
export interface ProviderSettings {
  /** A path, or the content. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly cluster?: string | undefined;
  /** True if one of them is a secret that can't be read without a passphrase. */
  readonly isEncrypted?: boolean;
}

/** The settings that are found by their names. */
export function settingsBy(find: (name: string) => string | undefined): ProviderSettings {
  return { kubeconfig: find("kubeconfig"), context: find("context"), cluster: find("cluster") };
}

/** A cluster, and how to log in to it. */
export interface Login {
  /** Content of a kubeconfig; undefined for the service account of the pod in which this runs. */
  readonly kubeconfig: JsonObject | undefined;
  readonly context: string;
  readonly server: string;
}

/** Folder and environment from which the Kubernetes provider reads further settings. */
export interface ProviderPlace {
  /** Folder of the program, in which the provider runs. */
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
}

/** There is no kubeconfig, or it names no cluster. */
export class NoCluster extends Error {}

/** The cluster that the Kubernetes provider connects to with these settings. */
export function findLogin(settings: ProviderSettings, { folder, env }: ProviderPlace): Login {
  const { kubeconfig: given, context: chosen, cluster } = settings;
  const found = given === undefined ? defaultConfig(env) : ownConfig(given, folder);
  if (found === undefined && chosen === undefined) {
    const login = podLogin(env);
    if (login !== undefined) return login;
  }
  const context = chosen ?? textAt(found, "current-context") ?? "";
  const server = textAt(clusterIn(found ?? {}, { context, cluster: cluster ?? "" }), "server");
  if (server === undefined) {
    throw new NoCluster(
      `There is no cluster to connect to: no kubeconfig, or no context "${context}" in it; start a cluster (kind or minikube ` +
        "on a laptop), set KUBECONFIG, or choose a context with kubectl config use-context NAME.",
    );
  }
  const contexts = objectsAt(found, "contexts").map((one) =>
    cluster === undefined ? one : { ...one, context: { ...objectAt(one, "context"), cluster } },
  );
  return { kubeconfig: { ...found, contexts, "current-context": context }, context, server };
}

/** Variables in which KUBECONFIG doesn't depend on the folder of the process that reads it. */
export function absoluteKubeconfig(env: NodeJS.ProcessEnv, folder: string): NodeJS.ProcessEnv {
  const files = (env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
  if (files.length === 0) return env;
  return { ...env, KUBECONFIG: files.map((file) => resolve(folder, file)).join(delimiter) };
}

/** Merges files as kubectl does: of several entries with one name the first counts. */
function defaultConfig(env: NodeJS.ProcessEnv): JsonObject | undefined {
  const given = (env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
  const files = given.length > 0 ? given : [join(env["HOME"] ?? homedir(), ".kube", "config")];
  const configs = files
    .filter((file) => existsSync(file))
    .map((file) => readConfig(file, "KUBECONFIG"));
  if (configs.length === 0) return undefined;
  const all = (key: string): JsonObject[] => configs.flatMap((config) => objectsAt(config, key));
  return {
    "current-context": configs.map((one) => textAt(one, "current-context")).find(Boolean) ?? "",
    contexts: all("contexts"),
    clusters: all("clusters"),
    users: all("users"),
  };
}

const pathKeys = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/**
 * Reads a kubeconfig, in which paths are relative to its folder, and so is a login plugin with a slash in its name. `setting` is where
 * the user names another one.
 */
function readConfig(file: string, setting: string): JsonObject {
  const isPath = (part: string, key: string): boolean =>
    pathKeys.includes(key) || (key === "command" && /[/\\]/.test(part));
  const absolute = replaceIn(contentOf(file, setting), (part, path) =>
    typeof part === "string" && part !== "" && isPath(part, path.at(-1) ?? "")
      ? resolve(dirname(file), part)
      : undefined,
  );
  return asObject(absolute);
}

function contentOf(file: string, setting: string): Json {
  const bytes = bytesOf(file, setting);
  let place: string | undefined;
  try {
    return (loadKubeconfig(decoded(bytes)) ?? {}) as Json;
  } catch (error) {
    // Only the place: the parser's message quotes the text, which has the login in it.
    place = / \((\d+):\d+\)/.exec(errorText(error))?.[1];
  }
  const line = place === undefined ? "" : ` from line ${place} on`;
  throw new Error(
    `${file} can't be read as a kubeconfig${line}; correct it, or name another file in ${setting}.`,
  );
}

function bytesOf(file: string, setting: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    const isLocked = /^EACCES/.test(errorText(error));
    throw new Error(
      isLocked
        ? `You may not read the kubeconfig ${file}; copy it with ${shell`sudo cat ${file} >own-kubeconfig`}, and name that file in ${setting}.`
        : `${file} isn't a file; name the kubeconfig itself in ${setting}.`,
      { cause: error },
    );
  }
}

/** Reads the provider's own kubeconfig, which is a path or the content. */
export function ownConfig(given: string, folder: string): JsonObject {
  const file = kubeconfigFile(given, folder);
  if (existsSync(file)) {
    const config = readConfig(file, "kubernetes:kubeconfig");
    if ("contexts" in config) return config;
    throw new Error(`${file} isn't a kubeconfig; name another file in kubernetes:kubeconfig.`);
  }
  try {
    const config = loadKubeconfig(given);
    if (isObject(config) && "contexts" in config) return config;
  } catch {
    // The parser's message quotes the text, which has the login in it.
  }
  throw new Error(
    `kubernetes:kubeconfig: the value (not shown) is neither a file, relative to the program's folder ${folder}, nor the content ` +
      "of a kubeconfig; correct it with pulumi config set --secret.",
  );
}

const tokenFile = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/** The login with a pod's service account; undefined outside of pods. */
function podLogin(env: NodeJS.ProcessEnv): Login | undefined {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port = "443" } = env;
  if (host === "" || !existsSync(tokenFile)) return undefined;
  const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
  return { kubeconfig: undefined, context: "in-cluster", server };
}

/** A cluster's name in a sentence. */
export function loginName({ context, server }: Login): string {
  return `kube context "${context}" (${server})`;
}

/** The path of a provider's kubeconfig, which is relative to the program's folder. */
function kubeconfigFile(given: string, folder: string): string {
  return resolve(folder, given.replace(/^~(?=\/|$)/, accountHome));
}

/** The cluster in a kubeconfig that belongs to the chosen context, or is chosen itself. */
export function clusterIn(kubeconfig: JsonObject, chosen: Json): Json | undefined {
  const named = (list: string, name: string | undefined): JsonObject | undefined =>
    objectsAt(kubeconfig, list).find((one) => one["name"] === name);
  const name = textAt(chosen, "context") ?? textAt(kubeconfig, "current-context");
  const context = valueAt(named("contexts", name), "context");
  const cluster = textAt(chosen, "cluster") ?? textAt(context, "cluster");
  return context && valueAt(named("clusters", cluster), "cluster");
}
