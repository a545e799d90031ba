import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import {
  resolveKubeContext,
  type KubeContext,
  formatKubeContext,
  NoClusterError,
} from "../../../components/kubeClient";
import { KubeApi } from "../../lib/kubernetes/client";
import type { Node } from "../../lib/kubernetes/kinds";
import { findLocalNode, getNodeAddress, isLocalAddress } from "../../lib/kubernetes/nodes";
import { isReady } from "../../lib/kubernetes/pods";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { pollUntil } from "../../lib/util/timeouts";
import { k3sKubeconfig } from "./host/k3s";

/** A cluster that has this host as a node. */
export interface LocalCluster {
  readonly api: KubeApi;
  readonly login: KubeContext;
  readonly nodes: readonly Node[];
  readonly node: Node;
  /** Provider settings with which Pulumi finds the same cluster later. */
  readonly settings: { readonly kubeconfig?: string; readonly context?: string };
}

/**
 * Returns the cluster of the current kubeconfig or of k3s, or undefined if there is none. Rejects a cluster that
 * doesn't have this host as a node.
 */
export async function findCluster(execOptions: ExecOptions): Promise<LocalCluster | undefined> {
  const found = findClusterLogin(execOptions);
  if (found === undefined) return undefined;
  const { login, settings } = found;
  const api = await KubeApi.open(login);
  const nodes = await api.list("v1", "Node").catch((error: unknown) => {
    throw new Error(
      `${formatKubeContext(login)} is unreachable (${getErrorMessage(error)}). Start it, or set KUBECONFIG=none to install a new cluster.`,
      { cause: error },
    );
  });
  const node = findLocalNode(nodes);
  if (node !== undefined) return { api, login, nodes, node, settings };
  // A new k3s has no nodes for a few seconds.
  if (nodes.length === 0) {
    throw new Error(`${formatKubeContext(login)} has no nodes yet. Add this host as a node.`);
  }
  throw new UsageError(
    "HostIsNotANode",
    `This host isn't a node of ${formatKubeContext(login)}. To install a cluster on this host, set KUBECONFIG=none. For hosts outside the cluster, see docs/getting-started/quickstart.md.`,
  );
}

/** Waits until the cluster accepts pods, and the node of this host is ready and has the host's current address. */
export async function waitForCluster(
  execOptions: ExecOptions,
  seconds = 180,
): Promise<LocalCluster> {
  const cluster = await pollUntil(seconds, 1000, async () => {
    const found = await findCluster(execOptions).catch(() => undefined);
    return found !== undefined && (await acceptsPods(found)) ? found : undefined;
  });
  if (cluster !== undefined) return cluster;
  throw new Error(
    `k3s can't run pods at this host's address after ${seconds} s. \`journalctl -u k3s\` has the reason.`,
  );
}

async function acceptsPods({ api, node }: LocalCluster): Promise<boolean> {
  if (!isReady(node) || !isLocalAddress(getNodeAddress(node))) return false;
  // A new node can be ready before the controller has created this account, without which pods are rejected.
  const account = {
    apiVersion: "v1",
    kind: "ServiceAccount",
    name: "default",
    namespace: "default",
  };
  return (await api.find(account).catch(() => undefined)) !== undefined;
}

function findClusterLogin(
  execOptions: ExecOptions,
): Pick<LocalCluster, "login" | "settings"> | undefined {
  const tryLogin = (env: NodeJS.ProcessEnv): KubeContext | undefined => {
    try {
      return resolveKubeContext({}, { ...execOptions, env });
    } catch (error) {
      if (error instanceof NoClusterError) return undefined;
      // Fail instead of installing k3s, because the unreadable kubeconfig may belong to a cluster on this host.
      throw new UsageError("InvalidKubeconfig", getErrorMessage(error));
    }
  };
  const found = tryLogin(execOptions.env);
  if (found !== undefined) {
    const { context } = found;
    const files = (execOptions.env["KUBECONFIG"] ?? "").split(delimiter).filter(Boolean);
    const [file, ...others] = files.map((path) => resolve(execOptions.cwd, path));
    // Record the kubeconfig path too: in a shell without KUBECONFIG, this context name may select another cluster.
    const isSingleFile = file !== undefined && others.length === 0;
    return { login: found, settings: isSingleFile ? { kubeconfig: file, context } : { context } };
  }
  const login = existsSync(k3sKubeconfig)
    ? tryLogin({ ...execOptions.env, KUBECONFIG: k3sKubeconfig })
    : undefined;
  return login && { login, settings: { kubeconfig: k3sKubeconfig } };
}
