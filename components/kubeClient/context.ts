import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import {
  asObject,
  CodedError,
  getErrorMessage,
  getUserHomeDir,
  isObject,
  type Json,
  type JsonObject,
  replaceDeep,
  shell,
} from "../util";
import { decodeTextFile, loadKubeconfig } from "../yaml";
import {
  type ClusterEntry,
  findContext,
  findEntry,
  getCurrentContext,
  listEntries,
  parseCluster,
  parseUser,
  type UserEntry,
} from "./kubeconfig";
import { pickStrings } from "./stringFields";

/** The settings that select the cluster of a Kubernetes provider. */
export interface ProviderSettings {
  /** Path or content of a kubeconfig. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly cluster?: string | undefined;
  /** True if a setting is a secret that can't be decrypted without a passphrase. */
  readonly isEncrypted?: boolean;
}

/** Collects a provider's settings as Pulumi passes them on: an object, such as EKS's kubeconfig, becomes JSON. */
export function collectProviderSettings(find: (name: string) => unknown): ProviderSettings {
  const [kubeconfig, context, cluster] = ["kubeconfig", "context", "cluster"].map((name) => {
    const value = find(name) ?? "";
    return (typeof value === "string" ? value : JSON.stringify(value)) || undefined;
  });
  return { kubeconfig, context, cluster };
}

/** A resolved kubeconfig context: a cluster and the credentials for it. */
export interface KubeContext {
  /** Parsed kubeconfig, or undefined to use the in-cluster ServiceAccount. */
  readonly kubeconfig: JsonObject | undefined;
  readonly context: string;
  readonly server: string;
  /** The provider settings that selected this context. */
  readonly settings?: ProviderSettings;
  /** The files that the kubeconfig was read from. */
  readonly files?: readonly string[];
  /** Where credential plugins run, and the proxy variables. Default: those of this process. */
  readonly environment?: ProviderEnvironment;
}

/** Working directory and environment of the Kubernetes provider. */
export interface ProviderEnvironment {
  /** Directory of the Pulumi program. */
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** Thrown if there is no kubeconfig, or if the kubeconfig doesn't select a cluster. */
export class NoClusterError extends CodedError {}

/** Resolves the context that the Kubernetes provider uses with these settings. */
export function resolveKubeContext(
  settings: ProviderSettings,
  environment: ProviderEnvironment,
): KubeContext {
  const { kubeconfig: given, context: selected, cluster } = settings;
  const { cwd, env } = environment;
  const files = given === undefined ? listDefaultFiles(environment) : findProviderFile(given, cwd);
  const found = given === undefined ? mergeFiles(files) : readProviderKubeconfig(given, cwd);
  const context = selected ?? getCurrentContext(found) ?? "";
  const entry = findEntry(found, "context", context);
  const clusterEntry = findClusterEntry(found, { context, cluster: cluster ?? "" });
  const { server } = parseCluster(clusterEntry);
  if (server !== undefined) {
    const contexts = [{ name: context, context: { ...entry, ...(cluster && { cluster }) } }];
    const kubeconfig = { ...found, contexts, "current-context": context };
    return { kubeconfig, context, server, settings, files, environment };
  }
  // client-go uses the pod's ServiceAccount only if nothing selects a cluster, not if the selection is invalid.
  const isEmpty = [given, cluster, clusterEntry].every((value) => value === undefined);
  const inCluster = isEmpty && (context === "" || entry) ? findInClusterServer(env) : undefined;
  if (inCluster !== undefined) {
    return { kubeconfig: undefined, context: "in-cluster", server: inCluster, environment };
  }
  throw new NoClusterError(
    "NoCluster",
    `No cluster to connect to: there is no kubeconfig, or it has no context "${context}". Start a cluster (such as kind or minikube), ` +
      "set KUBECONFIG, or select a context with kubectl config use-context NAME.",
  );
}

/** Returns the kubeconfig entries of a context's cluster and user. */
export function getCurrentEntries({ kubeconfig, context }: KubeContext): {
  cluster: ClusterEntry;
  user: UserEntry;
} {
  if (kubeconfig === undefined) {
    const cluster = { "certificate-authority": join(serviceAccount, "ca.crt") };
    return { cluster, user: { tokenFile: join(serviceAccount, "token") } };
  }
  const names = findContext(kubeconfig, context);
  return {
    cluster: parseCluster(findEntry(kubeconfig, "cluster", names?.cluster)),
    user: parseUser(findEntry(kubeconfig, "user", names?.user)),
  };
}

/** Returns the environment with the paths in KUBECONFIG made absolute, so that they work from any directory. */
export function withAbsoluteKubeconfig(
  env: NodeJS.ProcessEnv,
  directory: string,
): NodeJS.ProcessEnv {
  const files = (env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
  if (files.length === 0) return env;
  return { ...env, KUBECONFIG: files.map((file) => resolve(directory, file)).join(delimiter) };
}

/** Lists the existing files of KUBECONFIG or, if that is unset, the default file. */
function listDefaultFiles({ cwd, env }: ProviderEnvironment): string[] {
  const files = env["KUBECONFIG"]
    ? env["KUBECONFIG"].split(delimiter).filter((file) => file !== "")
    : [join(env["HOME"] ?? homedir(), ".kube", "config")];
  return files.map((file) => resolve(cwd, file)).filter((file) => existsSync(file));
}

/** Merges kubeconfig files as kubectl does: the first entry with a given name wins. */
function mergeFiles(files: readonly string[]): JsonObject {
  const configs = files.map((file) => resolvePaths(parseFile(file, "KUBECONFIG"), [dirname(file)]));
  return {
    "current-context": configs.map(getCurrentContext).find(Boolean) ?? "",
    contexts: configs.flatMap((config) => listEntries(config, "context")),
    clusters: configs.flatMap((config) => listEntries(config, "cluster")),
    users: configs.flatMap((config) => listEntries(config, "user")),
  };
}

const pathKeys = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/** Resolves each relative path of a kubeconfig in the first of the directories that has the file. */
function resolvePaths(config: Json, directories: readonly string[]): JsonObject {
  const isPath = (part: string, key: string): boolean =>
    pathKeys.includes(key) || (key === "command" && /[/\\]/.test(part));
  const absolute = replaceDeep(config, (part, path) => {
    if (typeof part !== "string" || part === "" || path.includes("extensions")) return undefined;
    if (!isPath(part, path.at(-1) ?? "")) return undefined;
    const candidates = directories.map((directory) => resolve(directory, part));
    return candidates.find((file) => existsSync(file)) ?? candidates[0];
  });
  return asObject(absolute);
}

function parseFile(file: string, setting: string): Json {
  const bytes = readBytes(file, setting);
  try {
    return (loadKubeconfig(decodeTextFile(bytes)) ?? {}) as Json;
  } catch (error) {
    // Keep only the line number: the parser's message quotes the file, which contains credentials.
    const line = / \((\d+):\d+\)/.exec(getErrorMessage(error))?.[1];
    const problem = `Kubeconfig ${file} can't be parsed${line ? ` at line ${line}` : ""}.`;
    throw new CodedError("InvalidKubeconfig", `${problem} Fix it, or change ${setting}.`);
  }
}

function readBytes(file: string, setting: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    const copy = shell`sudo cat ${file} >own-kubeconfig`;
    const message = getErrorMessage(error).startsWith("EACCES")
      ? `You don't have permission to read kubeconfig ${file}. Copy it with ${copy}, and set ${setting} to the copy.`
      : `${file} isn't a file. Set ${setting} to the path of a kubeconfig file.`;
    throw new CodedError("KubeconfigUnreadable", message, { cause: error });
  }
}

/** Returns the file that the provider's `kubeconfig` setting names, or an empty list if it holds the content. */
function findProviderFile(given: string, directory: string): string[] {
  const file = resolve(directory, given.replace(/^~(?=\/|$)/, getUserHomeDir));
  return existsSync(file) ? [file] : [];
}

/** Reads the provider's `kubeconfig` setting, which holds either a path or the content. */
export function readProviderKubeconfig(given: string, directory: string): JsonObject {
  const [file] = findProviderFile(given, directory);
  if (file !== undefined) {
    // Unlike kubectl, the provider resolves relative paths in its working directory.
    const directories = [directory, dirname(file)];
    const config = resolvePaths(parseFile(file, "kubernetes:kubeconfig"), directories);
    if ("clusters" in config) return config;
    const message = `${file} isn't a kubeconfig. Set kubernetes:kubeconfig to another file.`;
    throw new CodedError("InvalidKubeconfig", message);
  }
  try {
    const config = loadKubeconfig(given);
    if (isObject(config) && "clusters" in config) return resolvePaths(config, [directory]);
  } catch {
    // Discard the error: the parser's message quotes the value, which contains credentials.
  }
  throw new CodedError(
    "InvalidKubeconfig",
    `kubernetes:kubeconfig: The value (not shown) is neither a file path relative to ${directory} nor the content ` +
      "of a kubeconfig. Fix it with pulumi config set --secret.",
  );
}

const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Returns the address of the API server if this process runs in a pod. */
function findInClusterServer(env: NodeJS.ProcessEnv): string | undefined {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  if (!host || !port || !existsSync(join(serviceAccount, "token"))) return undefined;
  return `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

export function formatKubeContext({ context, server }: KubeContext): string {
  return `kube context "${context}" (${server})`;
}

/** Returns the kubeconfig's cluster entry for the `cluster` or `context` setting, or for the current context. */
export function findClusterEntry(kubeconfig: JsonObject, settings: Json): JsonObject | undefined {
  const selected = pickStrings(settings, ["context", "cluster"]);
  const name = selected.context ?? getCurrentContext(kubeconfig);
  const context = findContext(kubeconfig, name);
  if (name !== undefined && context === undefined) return undefined;
  return findEntry(kubeconfig, "cluster", selected.cluster ?? context?.cluster);
}
