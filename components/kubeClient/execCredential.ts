import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { isatty } from "node:tty";
import {
  CodedError,
  getErrorMessage,
  getObject,
  getObjects,
  getString,
  getStrings,
  type JsonObject,
  tryParseJson,
} from "../util";

/** The credential returned by an exec plugin. */
interface Credential {
  readonly token: string | undefined;
  readonly certificate: string | undefined;
  readonly key: string | undefined;
  /** Expiration time in epoch milliseconds. Infinity if the credential is valid until the server rejects it. */
  readonly expiresAt: number;
}

/** The request options that authentication modifies. */
export interface AuthRequestOptions {
  headers?: object | undefined;
  cert?: unknown;
  key?: unknown;
}

/** An authentication method that is implemented here instead of by @kubernetes/client-node. */
export interface Authenticator {
  /** Obtains the credential before the first request, because the plugin may need user interaction. */
  prepare?(): Promise<void>;
  apply(request: AuthRequestOptions): Promise<void> | void;
  /** Records that the server accepted the credential. */
  accept?(): void;
  /** Handles a 401 response to a request that started at `startTime`. Returns true if a retry may succeed. */
  renew?(startTime: number): boolean;
}

/** Plugins by configuration, so that all clients in this process share one cached credential. */
const plugins = new Map<string, ExecPlugin>();

const staticCredentialKeys = ["token", "client-certificate", "client-certificate-data", "username"];

/** Returns the authenticator for a kubeconfig user that has an exec plugin or a token file. */
export function getAuthenticator(user: JsonObject, cluster: JsonObject): Authenticator | undefined {
  const file = getString(user, "tokenFile");
  // Read the token for every request, because another process may rotate the file.
  if (file) {
    return {
      apply: (request) => {
        setToken(request, readFileSync(file, "utf8").trim());
      },
    };
  }
  const exec = getObject(user, "exec");
  // Like kubectl, skip the plugin if the user has static credentials.
  const hasCredentials = staticCredentialKeys.some((key) => getString(user, key));
  if (hasCredentials || getString(exec, "command") === undefined) return undefined;
  const key = JSON.stringify([exec, exec["provideClusterInfo"] === true ? cluster : {}]);
  const plugin = plugins.get(key) ?? new ExecPlugin(exec, cluster);
  plugins.set(key, plugin);
  return plugin;
}

function setToken(request: AuthRequestOptions, token: string): void {
  request.headers = { ...request.headers, Authorization: `Bearer ${token}` };
}

class ExecPlugin implements Authenticator {
  private credential: Promise<Credential> | undefined;
  private expiresAt = Number.POSITIVE_INFINITY;
  private isAccepted = false;
  private renewedAt = 0;

  constructor(
    private readonly exec: JsonObject,
    private readonly cluster: JsonObject,
  ) {}

  async prepare(): Promise<void> {
    await this.getCredential();
  }

  async apply(request: AuthRequestOptions): Promise<void> {
    const { token, certificate, key } = await this.getCredential();
    if (token !== undefined) setToken(request, token);
    if (certificate !== undefined) Object.assign(request, { cert: certificate, key });
  }

  accept(): void {
    this.isAccepted = true;
  }

  // Discards the cached credential after a 401 response, and returns true if retrying with a new one may succeed.
  renew(startTime: number): boolean {
    if (startTime < this.renewedAt) return true;
    if (!this.isAccepted) return false;
    this.isAccepted = false;
    this.credential = undefined;
    this.renewedAt = performance.now();
    return true;
  }

  private getCredential(): Promise<Credential> {
    if (this.expiresAt <= Date.now()) this.credential = undefined;
    return (this.credential ??= this.fetchCredential());
  }

  private async fetchCredential(): Promise<Credential> {
    this.expiresAt = Number.POSITIVE_INFINITY;
    try {
      const credential = await runPlugin(this.exec, this.cluster);
      this.expiresAt = credential.expiresAt;
      return credential;
    } catch (error) {
      this.credential = undefined;
      throw error;
    }
  }
}

/** Runs an exec plugin. Its stderr is passed through, because it may show a URL that the user must open. */
async function runPlugin(exec: JsonObject, cluster: JsonObject): Promise<Credential> {
  const command = getString(exec, "command") ?? "";
  const mode = getString(exec, "interactiveMode") ?? "IfAvailable";
  const interactive = mode !== "Never" && isatty(0);
  const variables = getObjects(exec, "env").map((entry) => [entry["name"], entry["value"]]);
  const info = {
    apiVersion: getString(exec, "apiVersion") ?? "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    spec: {
      interactive,
      ...(exec["provideClusterInfo"] === true && { cluster: buildClusterInfo(cluster) }),
    },
  };
  const env = {
    ...process.env,
    ...(Object.fromEntries(variables) as NodeJS.ProcessEnv),
    KUBERNETES_EXEC_INFO: JSON.stringify(info),
  };
  const stdin = interactive ? "inherit" : "ignore";
  const plugin = spawn(command, getStrings(exec, "args"), {
    env,
    stdio: [stdin, "pipe", "inherit"],
  });
  const closed = once(plugin, "close");
  const stdout = text(plugin.stdout);
  const [code] = (await closed.catch((error: unknown) => {
    const hint = getString(exec, "installHint")?.trim() ?? "Install it, or use another context.";
    throw new CodedError(
      "ExecPluginNotFound",
      `Credential plugin ${command} can't be started (${getErrorMessage(error)}). ${hint}`,
    );
  })) as [number | null];
  if (code !== 0) {
    throw new CodedError(
      "ExecPluginFailed",
      `Credential plugin ${command} exited with code ${code}. Run kubectl version to test it.`,
    );
  }
  return parseCredential(command, await stdout);
}

/** Builds the ExecCredential's `spec.cluster`, with the CA inlined and `config` taken from the exec extension. */
function buildClusterInfo(cluster: JsonObject): JsonObject {
  const { extensions: _, "certificate-authority": file, ...fields } = cluster;
  const settings = getObjects(cluster, "extensions").find(
    (entry) => entry["name"] === "client.authentication.k8s.io/exec",
  );
  const caKey = "certificate-authority-data";
  return {
    ...fields,
    ...(typeof file === "string" &&
      fields[caKey] === undefined && { [caKey]: readFileSync(file, "base64") }),
    config: settings?.["extension"] ?? null,
  };
}

function parseCredential(command: string, stdout: string): Credential {
  const status = getObject(tryParseJson(stdout), "status");
  const credential = {
    token: getString(status, "token"),
    certificate: getString(status, "clientCertificateData"),
    key: getString(status, "clientKeyData"),
    expiresAt:
      Date.parse(getString(status, "expirationTimestamp") ?? "") || Number.POSITIVE_INFINITY,
  };
  if (credential.token !== undefined || credential.certificate !== undefined) return credential;
  throw new CodedError(
    "ExecCredentialMissing",
    `Credential plugin ${command} returned neither a token nor a certificate. Run kubectl version to test it.`,
  );
}
