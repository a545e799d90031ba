import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { isatty } from "node:tty";
import { CodedError, getErrorMessage, isObject, type JsonObject, tryOrUndefined } from "../util";
import { loadKubeconfig } from "../yaml";
import type { ProviderEnvironment } from "./context";
import { type Authenticator, type Credential, readPem } from "./credentials";
import type { ClusterEntry, ExecConfig } from "./kubeconfig";
import { pickStrings } from "./stringFields";

interface ExecCredential extends Credential {
  /** Expiration time in epoch milliseconds. Infinity if the credential is valid until the server rejects it. */
  readonly expiresAt: number;
}

/** Runs the credential plugin of a kubeconfig user, and caches its result. */
export class ExecPlugin implements Authenticator {
  private credential: Promise<Credential> | undefined;
  private expiresAt = Number.POSITIVE_INFINITY;
  private isAccepted = false;
  private renewedAt = 0;

  constructor(
    private readonly exec: ExecConfig,
    private readonly cluster: ClusterEntry,
    private readonly environment: ProviderEnvironment,
  ) {}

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

  getCredential(): Promise<Credential> {
    if (this.expiresAt <= Date.now()) this.credential = undefined;
    return (this.credential ??= this.fetchCredential());
  }

  private async fetchCredential(): Promise<Credential> {
    this.expiresAt = Number.POSITIVE_INFINITY;
    try {
      const credential = await runPlugin(this.exec, this.cluster, this.environment);
      this.expiresAt = credential.expiresAt;
      return credential;
    } catch (error) {
      this.credential = undefined;
      throw error;
    }
  }
}

/** Runs an exec plugin. Its stderr is passed through, because it may show a URL that the user must open. */
async function runPlugin(
  exec: ExecConfig,
  cluster: ClusterEntry,
  environment: ProviderEnvironment,
): Promise<ExecCredential> {
  const { command = "" } = exec;
  const interactive = exec.interactiveMode !== "Never" && isatty(0);
  const info = {
    apiVersion: exec.apiVersion ?? "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    spec: {
      interactive,
      ...(exec.provideClusterInfo && { cluster: buildClusterInfo(cluster) }),
    },
  };
  const env = {
    ...environment.env,
    ...exec.env,
    KUBERNETES_EXEC_INFO: JSON.stringify(info),
  };
  const stdin = interactive ? "inherit" : "ignore";
  const plugin = spawn(command, exec.args, {
    cwd: environment.cwd,
    env,
    stdio: [stdin, "pipe", "inherit"],
  });
  const closed = once(plugin, "close");
  const stdout = text(plugin.stdout);
  const [code] = (await closed.catch((error: unknown) => {
    const hint = exec.installHint?.trim() ?? "Install it, or use another context.";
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
function buildClusterInfo(cluster: ClusterEntry): JsonObject {
  const ca = readPem(cluster, "certificate-authority");
  return {
    ...cluster.pluginInfo,
    ...(ca !== undefined && { "certificate-authority-data": Buffer.from(ca).toString("base64") }),
  };
}

function parseCredential(command: string, stdout: string): ExecCredential {
  // client-go reads a plugin's output like a kubeconfig, as JSON or YAML.
  const output = tryOrUndefined(() => loadKubeconfig(stdout));
  const status = pickStrings(isObject(output) && output["status"], [
    "token",
    "clientCertificateData",
    "clientKeyData",
    "expirationTimestamp",
  ]);
  const { token } = status;
  const credential = {
    authorization: token && `Bearer ${token}`,
    cert: status.clientCertificateData,
    key: status.clientKeyData,
    expiresAt: Date.parse(status.expirationTimestamp ?? "") || Number.POSITIVE_INFINITY,
  };
  if (token !== undefined || credential.cert !== undefined) return credential;
  throw new CodedError(
    "ExecCredentialMissing",
    `Credential plugin ${command} returned neither a token nor a certificate. Run kubectl version to test it.`,
  );
}
