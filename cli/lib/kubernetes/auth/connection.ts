import { asObject, type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import type { KubeConfig } from "../clientNode.mjs" with { "resolution-mode": "import" };
import { type Request, type UserLogin, userLogin } from "./execCredential";
import { proxyFor } from "./proxy";

/** What the client needs of a kubeconfig. */
interface Connection {
  /** Only the current context, in the client's own form of a kubeconfig. */
  readonly content: JsonObject;
  /** Undefined if the client can log in by itself. */
  readonly login: UserLogin | undefined;
  /** Headers by which the user acts as somebody else, beside the one that the client knows. */
  readonly headers: Readonly<Record<string, string | string[]>>;
}

/** The name by which the client finds what is done here. */
const provider = "opennebula-kubernetes";

/** Gives a kubeconfig to the client, and logs in if that takes a program or a file. */
export async function logIn(
  client: KubeConfig,
  kubeconfig: JsonObject,
): Promise<UserLogin | undefined> {
  const { content, login, headers } = connectionOf(kubeconfig, process.env);
  client.loadFromString(JSON.stringify(content));
  client.addAuthenticator({
    isAuthProvider: (user) => textAt(user.authProvider as Json, "name") === provider,
    applyAuthentication: async (_, request: Request) => {
      request.headers = { ...request.headers, ...headers };
      await login?.apply(request);
    },
  });
  await login?.prepare();
  return login;
}

/** The same connection, whose user acts as another one. */
export function actingAs(client: KubeConfig, impersonateUser: string): KubeConfig {
  const users = client.users.map((user) => ({ ...user, impersonateUser }));
  return Object.create(client, { users: { value: users } }) as KubeConfig;
}

/** Prepares a kubeconfig for the client, which doesn't know all that kubectl does. */
function connectionOf(kubeconfig: JsonObject, env: NodeJS.ProcessEnv): Connection {
  const named = (list: string, name: string | undefined): JsonObject =>
    asObject(objectsAt(kubeconfig, list).find((one) => one["name"] === name));
  const context = objectAt(named("contexts", textAt(kubeconfig, "current-context")), "context");
  const cluster = reached(objectAt(named("clusters", textAt(context, "cluster")), "cluster"), env);
  const user = objectAt(named("users", textAt(context, "user")), "user");
  const login = userLogin(user, cluster);
  const name = "current";
  const content = {
    "current-context": name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster }],
    users: [{ name, user: loggedInBy(login, user) }],
  };
  return { content, login, headers: impersonation(user) };
}

function reached(cluster: JsonObject, env: NodeJS.ProcessEnv): JsonObject {
  const server = withScheme(textAt(cluster, "server") ?? "");
  const proxy = textAt(cluster, "proxy-url") ?? proxyFor(server, env);
  return {
    ...cluster,
    server,
    ...(proxy !== undefined && { "proxy-url": proxy }),
    // The client speaks to a server without TLS only if it may trust any server.
    ...(server.startsWith("http:") && { "insecure-skip-tls-verify": true }),
  };
}

/** A server's address as kubectl understands it. */
function withScheme(server: string): string {
  return /^https?:/i.test(server)
    ? server.replace(/^\w+/, (scheme) => scheme.toLowerCase())
    : `http://${server}`;
}

function loggedInBy(login: UserLogin | undefined, user: JsonObject): JsonObject {
  const { exec: _exec, ...known } = user;
  if (login === undefined) return { "auth-provider": { name: provider }, ...known };
  const { tokenFile: _tokenFile, token: _token, ...others } = known;
  return { ...others, "auth-provider": { name: provider } };
}

function impersonation(user: JsonObject): Connection["headers"] {
  const extra = Object.entries(objectAt(user, "as-user-extra")).map(
    ([key, values]) => [`Impersonate-Extra-${encodeURIComponent(key)}`, values] as const,
  );
  const all = [["Impersonate-Group", user["as-groups"] ?? []] as const, ...extra].flatMap(
    ([header, values]) => sentTogether(header, Array.isArray(values) ? values.map(String) : []),
  );
  const uid = textAt(user, "as-uid");
  return { ...Object.fromEntries(all), ...(uid !== undefined && { "Impersonate-Uid": uid }) };
}

/** Values of a header that is sent several times. A text of it is the last one. */
class Values extends Array<string> {
  override toString(): string {
    return this.at(-1) ?? "";
  }
}

/**
 * Entries for a header with several values. The client makes a text of each entry, so the others are under the same name
 * with other capitals, which are one header when it is sent. For a connection to a pod, the last entry counts, with all.
 */
function sentTogether(header: string, texts: readonly string[]): [string, string | string[]][] {
  const last = texts.length - 1;
  return texts.map((text, index) =>
    index === last
      ? [header, last === 0 ? text : Values.from(texts)]
      : [spelled(header, index), text],
  );
}

/** A name with other capitals for each number. */
function spelled(name: string, number: number): string {
  return name
    .toLowerCase()
    .replaceAll(/[a-z]/g, (one, at: number) =>
      ((number + 2) >> at) & 1 ? one.toUpperCase() : one,
    );
}
