import { type Json, type JsonObject, getObject, getObjects, getString } from "../util";
import type { KubeConfig } from "./clientNode.mjs" with { "resolution-mode": "import" };
import { type AuthRequestOptions, type Authenticator, getAuthenticator } from "./execCredential";
import { getProxyUrl } from "./httpProxyFromEnvironment";

/** Name of the auth provider that selects the authenticator registered in `loadKubeconfigInto`. */
const provider = "opennebula-kubernetes";

/** Loads a kubeconfig into the client, and sets up authentication by exec plugin or token file if the user needs it. */
export async function loadKubeconfigInto(
  client: KubeConfig,
  kubeconfig: JsonObject,
): Promise<Authenticator | undefined> {
  // Give the Kubernetes client a simplified copy of the current context, because it supports less than kubectl does.
  const findEntry = (kind: string, name: string | undefined): JsonObject =>
    getObject(
      getObjects(kubeconfig, `${kind}s`).find((entry) => entry["name"] === name),
      kind,
    );
  const context = findEntry("context", getString(kubeconfig, "current-context"));
  const cluster = normalizeCluster(findEntry("cluster", getString(context, "cluster")));
  const user = findEntry("user", getString(context, "user"));
  const auth = getAuthenticator(user, cluster);
  const headers = buildImpersonationHeaders(user);
  const name = "current";
  const content = {
    "current-context": name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster }],
    users: [{ name, user: buildUser(auth, user) }],
  };
  client.loadFromString(JSON.stringify(content));
  client.addAuthenticator({
    isAuthProvider: (user) => getString(user.authProvider as Json, "name") === provider,
    applyAuthentication: async (_, request: AuthRequestOptions) => {
      request.headers = { ...request.headers, ...headers };
      await auth?.apply(request);
    },
  });
  await auth?.prepare?.();
  return auth;
}

/** Returns a view of the kubeconfig that impersonates another user. */
export function impersonate(client: KubeConfig, impersonateUser: string): KubeConfig {
  const users = client.users.map((user) => ({ ...user, impersonateUser }));
  return Object.create(client, { users: { value: users } }) as KubeConfig;
}

function normalizeCluster(cluster: JsonObject): JsonObject {
  const server = withScheme(getString(cluster, "server") ?? "");
  const proxy = getString(cluster, "proxy-url") ?? getProxyUrl(server, process.env);
  return {
    ...cluster,
    server,
    ...(proxy !== undefined && { "proxy-url": proxy }),
    // The client rejects plain HTTP servers unless TLS verification is skipped.
    ...(server.startsWith("http:") && { "insecure-skip-tls-verify": true }),
  };
}

/** Normalizes a server URL as kubectl does: the scheme is case-insensitive and defaults to HTTP. */
function withScheme(server: string): string {
  return /^https?:/i.test(server)
    ? server.replace(/^\w+/, (scheme) => scheme.toLowerCase())
    : `http://${server}`;
}

function buildUser(auth: Authenticator | undefined, user: JsonObject): JsonObject {
  const { exec: _exec, ...fields } = user;
  if (auth === undefined) return { "auth-provider": { name: provider }, ...fields };
  const { tokenFile: _tokenFile, token: _token, ...others } = fields;
  return { ...others, "auth-provider": { name: provider } };
}

/** Builds the impersonation headers other than `Impersonate-User`, which is the only one that the client sets. */
function buildImpersonationHeaders(user: JsonObject): Record<string, string | string[]> {
  const groups = buildRepeatedHeader("Impersonate-Group", user["as-groups"]);
  const extra = Object.entries(getObject(user, "as-user-extra")).flatMap(([key, values]) =>
    buildRepeatedHeader(`Impersonate-Extra-${encodeURIComponent(key)}`, values),
  );
  const uid = getString(user, "as-uid");
  const headers = Object.fromEntries([...groups, ...extra]);
  return uid === undefined ? headers : { ...headers, "Impersonate-Uid": uid };
}

/** The values of a repeated HTTP header. Converting the list to a string yields its last value. */
class HeaderValues extends Array<string> {
  override toString(): string {
    return this.at(-1) ?? "";
  }
}

/**
 * Builds the entries for a repeated header. For HTTP requests, the client stringifies each entry, so every value gets a
 * differently capitalized key. For WebSockets, only the last entry is sent, so that entry holds all values.
 */
function buildRepeatedHeader(header: string, list?: Json): [string, string | string[]][] {
  const values = Array.isArray(list) ? list.map(String) : [];
  const last = values.length - 1;
  return values.map((value, index) =>
    index === last
      ? [header, last === 0 ? value : HeaderValues.from(values)]
      : [varyCase(header, index), value],
  );
}

/** Returns a distinct capitalization of a header name for each index. */
function varyCase(name: string, index: number): string {
  return name
    .toLowerCase()
    .replaceAll(/[a-z]/g, (letter, offset: number) =>
      ((index + 2) >> offset) & 1 ? letter.toUpperCase() : letter,
    );
}
