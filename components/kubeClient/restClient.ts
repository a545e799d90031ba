import { IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import type { RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { CodedError, type Json, packageName, tryOrUndefined, tryParseJson } from "../util";
import { getCurrentEntries, type KubeContext } from "./context";
import {
  type Authenticator,
  buildImpersonationHeaders,
  type Credential,
  formatBasicAuth,
  readPem,
  readStaticCredential,
} from "./credentials";
import { ExecPlugin } from "./execCredential";
import type { ClusterEntry, UserEntry } from "./kubeconfig";
import { OidcProvider } from "./oidc";
import { createTransport, sendRequest } from "./transport";

/** Response of the Kubernetes API server. */
export interface ApiResponse {
  readonly status: number;
  /** Parsed JSON, or the text if the response isn't JSON. */
  readonly body: Json;
}

/** The URL of a request, and the options that connect and authenticate it. */
export interface Destination {
  readonly url: URL;
  readonly options: Omit<RequestOptions, "headers"> & { readonly headers: OutgoingHttpHeaders };
}

/** The content and timeout of a request. */
interface RequestContent {
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly contentType?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** How often a request is repeated if the server asks for that, as it does while it is overloaded. */
const maxRetries = 10;

/** Sends requests to the API server of a kubeconfig context. */
export class RestClient {
  private constructor(
    private readonly server: URL,
    private readonly auth: Authenticator,
    private readonly getTransport: (credential: Credential) => Promise<RequestOptions>,
    private readonly headers: OutgoingHttpHeaders,
  ) {}

  /** Creates a client and obtains its credential, which may need user interaction. */
  static async open(context: KubeContext): Promise<RestClient> {
    const { cluster, user } = getCurrentEntries(context);
    const server = parseServer(context.server);
    // Like client-go, never send credentials over plain HTTP.
    const isSecure = server.protocol === "https:";
    const auth = getAuthenticator(isSecure ? user : {}, cluster, context);
    const settings = {
      ca: isSecure ? readPem(cluster, "certificate-authority") : undefined,
      serverName: cluster["tls-server-name"],
      isInsecure: cluster["insecure-skip-tls-verify"] === true,
      proxyUrl: cluster["proxy-url"],
    };
    // A connection is bound to its client certificate, so a renewed certificate gets new connections.
    let current: { cert: string | undefined; transport: Promise<RequestOptions> } | undefined;
    const getTransport = ({ cert, key }: Credential): Promise<RequestOptions> => {
      if (current === undefined || current.cert !== cert) {
        const env = context.environment?.env ?? process.env;
        current = { cert, transport: createTransport(server, { ...settings, cert, key }, env) };
      }
      return current.transport;
    };
    await getTransport(await auth.getCredential());
    const headers = { "user-agent": packageName, ...buildImpersonationHeaders(user) };
    return new RestClient(server, auth, getTransport, headers);
  }

  /** Returns a client that impersonates another user. */
  as(user: string): RestClient {
    const headers = { "user-agent": packageName, ...buildImpersonationHeaders({ as: user }) };
    return new RestClient(this.server, this.auth, this.getTransport, headers);
  }

  /** Sends a request and reads the response. Throws only if there is no response. */
  async request(method: string, path: string, content?: RequestContent): Promise<ApiResponse> {
    return readResponse(await this.stream(method, path, content));
  }

  /** Sends a request, and returns the response before its body has arrived. */
  stream(
    method: string,
    path: string,
    { body, contentType = "application/json", signal }: RequestContent = {},
  ): Promise<IncomingMessage> {
    const payload = body === undefined ? undefined : JSON.stringify(body);
    const types = { accept: "application/json, */*", "content-type": contentType };
    return this.connect(path, ({ url, options }) => {
      const headers = { ...options.headers, ...types };
      return sendRequest(url, { ...options, method, headers, signal }, payload);
    });
  }

  /** Calls `attempt` to send a request, and again if the response calls for a new credential or for a retry. */
  async connect<T>(path: string, attempt: (destination: Destination) => Promise<T>): Promise<T> {
    const url = new URL(this.server.origin + this.server.pathname.replace(/\/+$/, "") + path);
    for (let retries = 0; ; retries++) {
      const startTime = performance.now();
      const credential = await this.auth.getCredential();
      const authorization = getUrlLogin(this.server) ?? credential.authorization;
      const headers = { ...this.headers, ...(authorization && { authorization }) };
      const options = { ...(await this.getTransport(credential)), headers };
      const result = await attempt({ url, options });
      const response = result instanceof IncomingMessage ? result : undefined;
      const delaySeconds = this.getRetryDelay(response, startTime);
      if (delaySeconds === undefined || retries === maxRetries) return result;
      response?.resume();
      await sleep(delaySeconds * 1000);
    }
  }

  /** Returns the seconds after which to repeat a request, or undefined if the response is final. */
  private getRetryDelay(response: IncomingMessage | undefined, startTime: number) {
    const status = response?.statusCode ?? 0;
    if (status === 401) return this.auth.renew?.(startTime) === true ? 0 : undefined;
    this.auth.accept?.();
    const delay = response?.headers["retry-after"] ?? "";
    return (status === 429 || status >= 500) && /^\d+$/.test(delay) ? Number(delay) : undefined;
  }
}

/** Reads a response to its end. */
export async function readResponse(response: IncomingMessage): Promise<ApiResponse> {
  const body = await text(response);
  return { status: response.statusCode ?? 0, body: tryParseJson(body) ?? body };
}

/** Parses a server address. As in client-go, the scheme defaults to HTTP. */
function parseServer(server: string): URL {
  const url = tryOrUndefined(() => new URL(/^https?:/i.test(server) ? server : `http://${server}`));
  if (url !== undefined) return url;
  const message = "The kubeconfig's server isn't a URL. Use the form https://HOST:PORT.";
  throw new CodedError("InvalidKubeconfig", message);
}

function getUrlLogin({ username, password }: URL): string | undefined {
  if (username === "") return undefined;
  return formatBasicAuth(decodeURIComponent(username), decodeURIComponent(password));
}

/** Authenticators by configuration, so that all clients in this process share one cached credential. */
const authenticators = new Map<string, Authenticator>();

function getAuthenticator(
  user: UserEntry,
  cluster: ClusterEntry,
  { environment = { cwd: ".", env: process.env }, files = [] }: KubeContext,
): Authenticator {
  const share = (config: object, create: () => Authenticator): Authenticator => {
    const key = JSON.stringify(config);
    const shared = authenticators.get(key) ?? create();
    authenticators.set(key, shared);
    return shared;
  };
  const { authorization, ...certificate } = readStaticCredential(user);
  const { exec, "auth-provider": provider } = user;
  // Like client-go, skip the plugin if the user has static credentials.
  if (exec !== undefined && authorization === undefined && certificate.cert === undefined) {
    const config = [exec, exec.provideClusterInfo ? cluster : {}];
    return share(config, () => new ExecPlugin(exec, cluster, environment));
  }
  if (provider?.name === undefined || authorization !== undefined) {
    return { getCredential: () => readStaticCredential(user) };
  }
  if (provider.name !== "oidc") {
    const message = `Kubernetes has removed the kubeconfig's auth-provider "${provider.name}". Switch to your cloud's credential plugin, such as gke-gcloud-auth-plugin or kubelogin.`;
    throw new CodedError("AuthProviderRemoved", message);
  }
  const { config } = provider;
  const oidc = share(config, () => new OidcProvider(config, files, environment.env));
  return { getCredential: async () => ({ ...certificate, ...(await oidc.getCredential()) }) };
}
