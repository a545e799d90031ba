// Types the entries of a kubeconfig. Users edit that file by hand, so a field that is null, empty or of another type counts as unset.
import { asObject, getObjects, getStrings, type Json, type JsonObject } from "../util";
import { pickStrings, type StringFields } from "./stringFields";

/** The names of a context's cluster and user. */
export interface ContextEntry extends StringFields<"cluster" | "user"> {
  /** The tools that have added an extension to the context, such as "minikube.sigs.k8s.io". */
  readonly providers: readonly string[];
}

const clusterKeys = [
  "server",
  "certificate-authority",
  "certificate-authority-data",
  "tls-server-name",
  "proxy-url",
] as const;

export interface ClusterEntry extends StringFields<(typeof clusterKeys)[number]> {
  readonly "insecure-skip-tls-verify"?: boolean;
  /** The fields that a credential plugin receives unchanged, with its extension in `config`. */
  readonly pluginInfo?: JsonObject;
}

const userKeys = [
  "token",
  "tokenFile",
  "username",
  "password",
  "client-certificate",
  "client-certificate-data",
  "client-key",
  "client-key-data",
  "as",
  "as-uid",
] as const;

export interface UserEntry extends StringFields<(typeof userKeys)[number]> {
  readonly "as-groups"?: readonly string[];
  readonly "as-user-extra"?: Readonly<Record<string, readonly string[]>>;
  readonly exec?: ExecConfig;
  readonly "auth-provider"?: { readonly name?: string; readonly config: OidcConfig };
}

const execKeys = ["apiVersion", "command", "installHint", "interactiveMode"] as const;

/** The settings of a credential plugin. */
export interface ExecConfig extends StringFields<(typeof execKeys)[number]> {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly provideClusterInfo: boolean;
}

const oidcKeys = [
  "client-id",
  "client-secret",
  "id-token",
  "refresh-token",
  "idp-issuer-url",
  "idp-certificate-authority",
  "idp-certificate-authority-data",
] as const;

/** The settings of the `oidc` auth provider. */
export type OidcConfig = StringFields<(typeof oidcKeys)[number]>;

export function getCurrentContext(kubeconfig: JsonObject): string | undefined {
  return pickStrings(kubeconfig, ["current-context"])["current-context"];
}

type EntryKind = "context" | "cluster" | "user";

/** Lists the contexts, clusters or users as the file has them. */
export function listEntries(kubeconfig: JsonObject | undefined, kind: EntryKind): JsonObject[] {
  return getObjects(kubeconfig, `${kind}s`);
}

/** Returns the content of a named context, cluster or user. An entry without a name has the empty name. */
export function findEntry(
  kubeconfig: JsonObject | undefined,
  kind: EntryKind,
  name = "",
): JsonObject | undefined {
  const entry = listEntries(kubeconfig, kind).find((item) => (item["name"] ?? "") === name);
  return entry && asObject(entry[kind]);
}

/** Returns a named context, or undefined if the kubeconfig doesn't have it. */
export function findContext(
  kubeconfig: JsonObject | undefined,
  name: string | undefined,
): ContextEntry | undefined {
  const entry = findEntry(kubeconfig, "context", name);
  if (entry === undefined) return undefined;
  const providers = getObjects(entry, "extensions").flatMap(
    ({ extension }) => pickStrings(extension, ["provider"]).provider ?? [],
  );
  return { ...pickStrings(entry, ["cluster", "user"]), providers };
}

export function parseCluster(entry: JsonObject = {}): ClusterEntry {
  const { extensions, "certificate-authority": _file, ...fields } = entry;
  const plugin = getObjects(extensions).find(
    ({ name }) => name === "client.authentication.k8s.io/exec",
  );
  return {
    ...pickStrings(entry, clusterKeys),
    "insecure-skip-tls-verify": entry["insecure-skip-tls-verify"] === true,
    pluginInfo: { ...fields, config: plugin?.["extension"] ?? null },
  };
}

export function parseUser(entry: JsonObject = {}): UserEntry {
  const { exec, "auth-provider": provider, "as-groups": groups, "as-user-extra": extra } = entry;
  return {
    ...pickStrings(entry, userKeys),
    ...(groups && { "as-groups": parseList(groups) }),
    ...(extra && { "as-user-extra": parseLists(asObject(extra)) }),
    ...(exec && { exec: parseExec(asObject(exec)) }),
    ...(provider && { "auth-provider": parseAuthProvider(asObject(provider)) }),
  };
}

function parseExec(exec: JsonObject): ExecConfig | undefined {
  if (!("command" in exec)) return undefined;
  const env: NodeJS.ProcessEnv = {};
  for (const { name, value } of getObjects(exec, "env")) {
    if (typeof name !== "string") continue;
    // YAML reads an unquoted value as a number or a boolean.
    env[name] = typeof value === "string" ? value : JSON.stringify(value);
  }
  return {
    ...pickStrings(exec, execKeys),
    args: getStrings(exec, "args"),
    env,
    provideClusterInfo: exec["provideClusterInfo"] === true,
  };
}

function parseAuthProvider(provider: JsonObject): UserEntry["auth-provider"] {
  return { ...pickStrings(provider, ["name"]), config: pickStrings(provider["config"], oidcKeys) };
}

/** Parses a list of strings, or a single string. */
function parseList(value: Json): string[] {
  return typeof value === "string" ? [value] : getStrings(value);
}

function parseLists(lists: JsonObject): Record<string, string[]> {
  return Object.fromEntries(Object.entries(lists).map(([key, list]) => [key, parseList(list)]));
}
