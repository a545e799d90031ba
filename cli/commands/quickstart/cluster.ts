import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findLogin, type Login, loginName, NoCluster } from "../../lib/kubernetes/auth/kubeconfig";
import { Api } from "../../lib/kubernetes/client";
import { findLocalNode, isLocalAddress } from "../../lib/kubernetes/hostIdentity";
import { nodeAddress } from "../../lib/kubernetes/localNode";
import { conditionOf } from "../../lib/kubernetes/objectMeta";
import type { Place } from "../../lib/pulumi/cli/runner";
import { errorText, UsageError } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { k3sLogin } from "./host/k3s";

/** A cluster that has this host as a node. */
export interface OwnCluster {
  readonly api: Api;
  readonly login: Login;
  readonly nodes: readonly JsonObject[];
  readonly node: JsonObject;
  /** Provider settings with which Pulumi finds the same cluster later. */
  readonly settings: { readonly kubeconfig?: string; readonly context?: string };
}

/**
 * Returns the cluster of the current kubeconfig or of k3s, or undefined if there is none. Rejects a cluster that
 * doesn't have this host as a node.
 */
export async function findCluster(execOptions: Place): Promise<OwnCluster | undefined> {
  const found = findClusterLogin(execOptions);
  if (found === undefined) return undefined;
  const { login, settings } = found;
  const api = await Api.open(login);
  const nodes = await api.list("v1", "Node").catch((error: unknown) => {
    throw new Error(
      `${loginName(login)} is unreachable (${errorText(error)}). Start it, or set KUBECONFIG=none to install a new cluster.`,
      { cause: error },
    );
  });
  const node = findLocalNode(nodes);
  if (node !== undefined) return { api, login, nodes, node, settings };
  // A new k3s has no nodes for a few seconds.
  if (nodes.length === 0) {
    throw new Error(`${loginName(login)} has no nodes yet. Add this host as a node.`);
  }
  throw new UsageError(
    "HostIsNotANode",
    `This host isn't a node of ${loginName(login)}. To install a cluster on this host, set KUBECONFIG=none. For hosts outside the cluster, see docs/getting-started/quickstart.md.`,
  );
}

/** Waits until the node of this host is ready and has the host's current address. */
export async function startedCluster(execOptions: Place, seconds = 180): Promise<OwnCluster> {
  const deadline = Date.now() + seconds * 1000;
  while (Date.now() < deadline) {
    const found = await findCluster(execOptions).catch(() => undefined);
    const isReady = conditionOf(found?.node, "Ready")?.["status"] === "True";
    if (found && isReady && isLocalAddress(nodeAddress(found.node))) return found;
    await sleep(1000);
  }
  throw new Error(
    `k3s has no ready node with this host's address after ${seconds} s. \`journalctl -u k3s\` has the reason.`,
  );
}

function findClusterLogin(execOptions: Place): Pick<OwnCluster, "login" | "settings"> | undefined {
  const tryLogin = (env: NodeJS.ProcessEnv): Login | undefined => {
    try {
      return findLogin({}, { ...execOptions, env });
    } catch (error) {
      if (error instanceof NoCluster) return undefined;
      // An unreadable kubeconfig may belong to a cluster on this host, so don't install k3s.
      throw new UsageError("InvalidKubeconfig", errorText(error));
    }
  };
  const found = tryLogin(execOptions.env);
  if (found !== undefined) {
    const { context } = found;
    const files = (execOptions.env["KUBECONFIG"] ?? "").split(delimiter).filter(Boolean);
    const [file, ...others] = files.map((path) => resolve(execOptions.folder, path));
    // Record the file too: another shell may lack KUBECONFIG and have a different cluster with the same context name.
    const isSingleFile = file !== undefined && others.length === 0;
    return { login: found, settings: isSingleFile ? { kubeconfig: file, context } : { context } };
  }
  const login = existsSync(k3sLogin)
    ? tryLogin({ ...execOptions.env, KUBECONFIG: k3sLogin })
    : undefined;
  return login && { login, settings: { kubeconfig: k3sLogin } };
}
