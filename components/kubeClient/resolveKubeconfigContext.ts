import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import {
  asObject,
  CodedError,
  getErrorMessage,
  getObject,
  getObjects,
  getString,
  getUserHomeDir,
  getValue,
  isObject,
  type Json,
  type JsonObject,
  replaceDeep,
  shell,
} from "../util";
import { decodeTextFile, loadKubeconfig } from "../yaml";

/** The settings that select the cluster of a Kubernetes provider. */
export interface ProviderSettings {
  /** Path or content of a kubeconfig. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly cluster?: string | undefined;
  /** True if a setting is a secret that can't be decrypted without a passphrase. */
  readonly isEncrypted?: boolean;
}

export function collectProviderSettings(
  find: (name: string) => string | undefined,
): ProviderSettings {
  return { kubeconfig: find("kubeconfig"), context: find("context"), cluster: find("cluster") };
}

/** A resolved kubeconfig context: a cluster and the credentials for it. */
export interface KubeContext {
  /** Parsed kubeconfig, or undefined to use the in-cluster ServiceAccount. */
  readonly kubeconfig: JsonObject | undefined;
  readonly context: string;
  readonly server: string;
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
  { cwd, env }: ProviderEnvironment,
): KubeContext {
  const { kubeconfig: given, context: selected, cluster } = settings;
  const found = given === undefined ? readDefaultConfig(env) : readProviderKubeconfig(given, cwd);
  if (found === undefined && selected === undefined) {
    const inCluster = findInClusterContext(env);
    if (inCluster !== undefined) return inCluster;
  }
  const context = selected ?? getString(found, "current-context") ?? "";
  const server = getString(
    findClusterEntry(found ?? {}, { context, cluster: cluster ?? "" }),
    "server",
  );
  if (server === undefined) {
    throw new NoClusterError(
      "NoCluster",
      `No cluster to connect to: there is no kubeconfig, or it has no context "${context}". Start a cluster (such as kind or minikube), ` +
        "set KUBECONFIG, or select a context with kubectl config use-context NAME.",
    );
  }
  const contexts = getObjects(found, "contexts").map((entry) => {
    if (cluster === undefined) return entry;
    return { ...entry, context: { ...getObject(entry, "context"), cluster } };
  });
  return { kubeconfig: { ...found, contexts, "current-context": context }, context, server };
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

/** Merges the default kubeconfig files as kubectl does: the first entry with a given name wins. */
function readDefaultConfig(env: NodeJS.ProcessEnv): JsonObject | undefined {
  const given = (env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
  const files = given.length > 0 ? given : [join(env["HOME"] ?? homedir(), ".kube", "config")];
  const configs = files
    .filter((file) => existsSync(file))
    .map((file) => readConfig(file, "KUBECONFIG"));
  if (configs.length === 0) return undefined;
  const merge = (key: string): JsonObject[] => configs.flatMap((config) => getObjects(config, key));
  return {
    "current-context":
      configs.map((entry) => getString(entry, "current-context")).find(Boolean) ?? "",
    contexts: merge("contexts"),
    clusters: merge("clusters"),
    users: merge("users"),
  };
}

const pathKeys = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];

/** Reads a kubeconfig and resolves its relative paths. `setting` names the option that selected the file. */
function readConfig(file: string, setting: string): JsonObject {
  const isPath = (part: string, key: string): boolean =>
    pathKeys.includes(key) || (key === "command" && /[/\\]/.test(part));
  const absolute = replaceDeep(parseFile(file, setting), (part, path) =>
    typeof part === "string" && part !== "" && isPath(part, path.at(-1) ?? "")
      ? resolve(dirname(file), part)
      : undefined,
  );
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

/** Reads the provider's `kubeconfig` setting, which holds either a path or the content. */
export function readProviderKubeconfig(given: string, directory: string): JsonObject {
  const file = resolve(directory, given.replace(/^~(?=\/|$)/, getUserHomeDir));
  if (existsSync(file)) {
    const config = readConfig(file, "kubernetes:kubeconfig");
    if ("contexts" in config) return config;
    const message = `${file} isn't a kubeconfig. Set kubernetes:kubeconfig to another file.`;
    throw new CodedError("InvalidKubeconfig", message);
  }
  try {
    const config = loadKubeconfig(given);
    if (isObject(config) && "contexts" in config) return config;
  } catch {
    // Discard the error: the parser's message quotes the value, which contains credentials.
  }
  throw new CodedError(
    "InvalidKubeconfig",
    `kubernetes:kubeconfig: The value (not shown) is neither a file path relative to ${directory} nor the content ` +
      "of a kubeconfig. Fix it with pulumi config set --secret.",
  );
}

const tokenFile = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/** Returns the in-cluster context, or undefined if this process doesn't run in a pod. */
function findInClusterContext(env: NodeJS.ProcessEnv): KubeContext | undefined {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port = "443" } = env;
  if (host === "" || !existsSync(tokenFile)) return undefined;
  const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
  return { kubeconfig: undefined, context: "in-cluster", server };
}

export function formatKubeContext({ context, server }: KubeContext): string {
  return `kube context "${context}" (${server})`;
}

/** Returns the kubeconfig's cluster entry for the `cluster` or `context` setting, or for the current context. */
export function findClusterEntry(kubeconfig: JsonObject, selected: Json): Json | undefined {
  const findEntry = (list: string, name: string | undefined): JsonObject | undefined =>
    getObjects(kubeconfig, list).find((entry) => entry["name"] === name);
  const name = getString(selected, "context") ?? getString(kubeconfig, "current-context");
  const context = getValue(findEntry("contexts", name), "context");
  const cluster = getString(selected, "cluster") ?? getString(context, "cluster");
  return context && getValue(findEntry("clusters", cluster), "cluster");
}
