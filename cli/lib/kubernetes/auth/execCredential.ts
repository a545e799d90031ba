import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { isatty } from "node:tty";
import { CodedError } from "../../../../components/util";
import { errorText } from "../../util/errors";
import { jsonIn, type JsonObject, objectAt, objectsAt, textAt, textsAt } from "../../util/json";

/** The credential returned by an exec plugin. */
interface Credential {
  readonly token: string | undefined;
  readonly certificate: string | undefined;
  readonly key: string | undefined;
  /** Expiration time in epoch milliseconds. Infinity if the credential is valid until the server rejects it. */
  readonly end: number;
}

/** The request options that authentication modifies. */
export interface Request {
  headers?: object | undefined;
  cert?: unknown;
  key?: unknown;
}

/** An authentication method that is implemented here instead of by @kubernetes/client-node. */
export interface UserLogin {
  /** Obtains the credential before the first request, because the plugin may need user interaction. */
  prepare?(): Promise<void>;
  apply(request: Request): Promise<void> | void;
  /** Records that the server accepted the credential. */
  accept?(): void;
  /** Handles a 401 response to a request that started at `startTime`. Returns true if a retry may succeed. */
  renew?(startTime: number): boolean;
}

/** Plugins by configuration, so that all clients in this process share one cached credential. */
const plugins = new Map<string, ExecPlugin>();

const staticCredentialKeys = ["token", "client-certificate", "client-certificate-data", "username"];

/** Returns the authenticator for a kubeconfig user that has an exec plugin or a token file. */
export function userLogin(user: JsonObject, cluster: JsonObject): UserLogin | undefined {
  const file = textAt(user, "tokenFile");
  // Read the token for every request, because another process may rotate the file.
  if (file) {
    return {
      apply: (request) => {
        setToken(request, readFileSync(file, "utf8").trim());
      },
    };
  }
  const exec = objectAt(user, "exec");
  // Like kubectl, skip the plugin if the user has static credentials.
  const hasCredentials = staticCredentialKeys.some((key) => textAt(user, key));
  if (hasCredentials || textAt(exec, "command") === undefined) return undefined;
  const key = JSON.stringify([exec, exec["provideClusterInfo"] === true ? cluster : {}]);
  const plugin = plugins.get(key) ?? new ExecPlugin(exec, cluster);
  plugins.set(key, plugin);
  return plugin;
}

function setToken(request: Request, token: string): void {
  request.headers = { ...request.headers, Authorization: `Bearer ${token}` };
}

class ExecPlugin implements UserLogin {
  private credential: Promise<Credential> | undefined;
  private end = Number.POSITIVE_INFINITY;
  private isAccepted = false;
  private renewed = 0;

  constructor(
    private readonly exec: JsonObject,
    private readonly cluster: JsonObject,
  ) {}

  async prepare(): Promise<void> {
    await this.current();
  }

  async apply(request: Request): Promise<void> {
    const { token, certificate, key } = await this.current();
    if (token !== undefined) setToken(request, token);
    if (certificate !== undefined) Object.assign(request, { cert: certificate, key });
  }

  accept(): void {
    this.isAccepted = true;
  }

  // Concurrent failures rerun the plugin only once. A credential that was never accepted isn't renewed.
  renew(startTime: number): boolean {
    if (startTime < this.renewed) return true;
    if (!this.isAccepted) return false;
    this.isAccepted = false;
    this.credential = undefined;
    this.renewed = performance.now();
    return true;
  }

  private current(): Promise<Credential> {
    if (this.end <= Date.now()) this.credential = undefined;
    return (this.credential ??= this.ask());
  }

  private async ask(): Promise<Credential> {
    this.end = Number.POSITIVE_INFINITY;
    try {
      const credential = await runPlugin(this.exec, this.cluster);
      this.end = credential.end;
      return credential;
    } catch (error) {
      this.credential = undefined;
      throw error;
    }
  }
}

/** Runs an exec plugin. Its stderr is passed through, because it may show a URL that the user must open. */
async function runPlugin(exec: JsonObject, cluster: JsonObject): Promise<Credential> {
  const command = textAt(exec, "command") ?? "";
  const mode = textAt(exec, "interactiveMode") ?? "IfAvailable";
  const interactive = mode !== "Never" && isatty(0);
  const variables = objectsAt(exec, "env").map((entry) => [entry["name"], entry["value"]]);
  const info = {
    apiVersion: textAt(exec, "apiVersion") ?? "client.authentication.k8s.io/v1",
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
  const plugin = spawn(command, textsAt(exec, "args"), { env, stdio: [stdin, "pipe", "inherit"] });
  const closed = once(plugin, "close");
  const stdout = text(plugin.stdout);
  const [code] = (await closed.catch((error: unknown) => {
    const hint = textAt(exec, "installHint")?.trim() ?? "Install it, or use another context.";
    throw new CodedError(
      "ExecPluginNotFound",
      `Credential plugin ${command} can't be started (${errorText(error)}). ${hint}`,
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
  const settings = objectsAt(cluster, "extensions").find(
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
  const status = objectAt(jsonIn(stdout), "status");
  const credential = {
    token: textAt(status, "token"),
    certificate: textAt(status, "clientCertificateData"),
    key: textAt(status, "clientKeyData"),
    end: Date.parse(textAt(status, "expirationTimestamp") ?? "") || Number.POSITIVE_INFINITY,
  };
  if (credential.token !== undefined || credential.certificate !== undefined) return credential;
  throw new CodedError(
    "ExecCredentialMissing",
    `Credential plugin ${command} returned neither a token nor a certificate. Run kubectl version to test it.`,
  );
}
