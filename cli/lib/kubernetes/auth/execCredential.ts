import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { isatty } from "node:tty";
import { errorText } from "../../util/errors";
import { jsonIn, type JsonObject, objectAt, objectsAt, textAt, textsAt } from "../../util/json";

/** What a login plugin answers with. */
interface Credential {
  readonly token: string | undefined;
  readonly certificate: string | undefined;
  readonly key: string | undefined;
  /** Time in milliseconds until which it counts; without one, until the server refuses it. */
  readonly end: number;
}

/** The part of a request's options that a login changes. */
export interface Request {
  headers?: object | undefined;
  cert?: unknown;
  key?: unknown;
}

/** A user of a kubeconfig whom the client can't log in by itself. */
export interface UserLogin {
  /** Logs in before the first request, since a person may have to do something for it. */
  prepare(): Promise<void>;
  apply(request: Request): Promise<void>;
  /** The server has accepted it. */
  accept(): void;
  /** The server has refused it in a request that began at this time. True if another try may do. */
  renew(begun: number): boolean;
}

/** One for each plugin: all clients of this process share what it has answered. */
const plugins = new Map<string, Plugin>();

const own = ["token", "client-certificate", "client-certificate-data", "username"];

/** The login of a kubeconfig's user by a plugin or a file; undefined for all others. */
export function userLogin(user: JsonObject, cluster: JsonObject): UserLogin | undefined {
  const file = textAt(user, "tokenFile");
  if (file) return new TokenFile(file);
  const exec = objectAt(user, "exec");
  // Like kubectl, this starts no plugin for who has a login already.
  const isLoggedIn = own.some((key) => textAt(user, key));
  if (isLoggedIn || textAt(exec, "command") === undefined) return undefined;
  const key = JSON.stringify([exec, exec["provideClusterInfo"] === true ? cluster : {}]);
  const plugin = plugins.get(key) ?? new Plugin(exec, cluster);
  plugins.set(key, plugin);
  return plugin;
}

/** Somebody else writes a new token into it from time to time. */
class TokenFile implements UserLogin {
  constructor(private readonly file: string) {}

  prepare(): Promise<void> {
    return Promise.resolve();
  }

  apply(request: Request): Promise<void> {
    const token = readFileSync(this.file, "utf8").trim();
    request.headers = { ...request.headers, Authorization: `Bearer ${token}` };
    return Promise.resolve();
  }

  accept(): void {}

  renew(): boolean {
    return false;
  }
}

class Plugin implements UserLogin {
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
    if (token !== undefined) {
      request.headers = { ...request.headers, Authorization: `Bearer ${token}` };
    }
    if (certificate !== undefined) Object.assign(request, { cert: certificate, key });
  }

  accept(): void {
    this.isAccepted = true;
  }

  // Of many requests that fail at once, one has it started again. What never worked isn't tried again.
  renew(begun: number): boolean {
    if (begun < this.renewed) return true;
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
      const found = await answerOf(this.exec, this.cluster);
      this.end = found.end;
      return found;
    } catch (error) {
      this.credential = undefined;
      throw error;
    }
  }
}

/** Runs a plugin. What it says to the user, such as an address to open, appears at once. */
async function answerOf(exec: JsonObject, cluster: JsonObject): Promise<Credential> {
  const command = textAt(exec, "command") ?? "";
  const mode = textAt(exec, "interactiveMode") ?? "IfAvailable";
  const interactive = mode !== "Never" && isatty(0);
  const variables = objectsAt(exec, "env").map((one) => [one["name"], one["value"]]);
  const info = {
    apiVersion: textAt(exec, "apiVersion") ?? "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    spec: {
      interactive,
      ...(exec["provideClusterInfo"] === true && { cluster: toldCluster(cluster) }),
    },
  };
  const env = {
    ...process.env,
    ...(Object.fromEntries(variables) as NodeJS.ProcessEnv),
    KUBERNETES_EXEC_INFO: JSON.stringify(info),
  };
  const stdin = interactive ? "inherit" : "ignore";
  const plugin = spawn(command, textsAt(exec, "args"), { env, stdio: [stdin, "pipe", "inherit"] });
  const ended = once(plugin, "close");
  const answer = text(plugin.stdout);
  const [code] = (await ended.catch((error: unknown) => {
    const hint = textAt(exec, "installHint")?.trim() ?? "install it, or choose another context";
    throw new Error(`the login plugin ${command} doesn't start (${errorText(error)}); ${hint}`);
  })) as [number | null];
  if (code !== 0) {
    throw new Error(
      `the login plugin ${command} failed with code ${code}; run kubectl version to try it`,
    );
  }
  return credentialIn(command, await answer);
}

/** What a plugin is told of the cluster: its authority as data, and the plugin's own settings, which are in an extension. */
function toldCluster(cluster: JsonObject): JsonObject {
  const { extensions: _, "certificate-authority": file, ...known } = cluster;
  const settings = objectsAt(cluster, "extensions").find(
    (one) => one["name"] === "client.authentication.k8s.io/exec",
  );
  const authority = "certificate-authority-data";
  return {
    ...known,
    ...(typeof file === "string" &&
      known[authority] === undefined && { [authority]: readFileSync(file, "base64") }),
    config: settings?.["extension"] ?? null,
  };
}

function credentialIn(command: string, answer: string): Credential {
  const status = objectAt(jsonIn(answer), "status");
  const found = {
    token: textAt(status, "token"),
    certificate: textAt(status, "clientCertificateData"),
    key: textAt(status, "clientKeyData"),
    end: Date.parse(textAt(status, "expirationTimestamp") ?? "") || Number.POSITIVE_INFINITY,
  };
  if (found.token !== undefined || found.certificate !== undefined) return found;
  throw new Error(
    `the login plugin ${command} gave neither a token nor a certificate; run kubectl version to try it`,
  );
}
