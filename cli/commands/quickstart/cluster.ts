import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findLogin, type Login, loginName, NoCluster } from "../../lib/kubernetes/auth/kubeconfig";
import { Api } from "../../lib/kubernetes/client";
import { findLocalNode, isLocalAddress } from "../../lib/kubernetes/hostIdentity";
import { nodeAddress } from "../../lib/kubernetes/localNode";
import { conditionOf } from "../../lib/kubernetes/objectMeta";
import type { Place } from "../../lib/pulumi/cli/runner";
import { errorText, Failure } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { k3sLogin } from "./host/k3s";

/** The cluster with this machine as a node. */
export interface OwnCluster {
  readonly api: Api;
  readonly login: Login;
  readonly nodes: readonly JsonObject[];
  readonly node: JsonObject;
  /** Settings by which Pulumi's provider finds the same cluster later. */
  readonly settings: { readonly kubeconfig?: string; readonly context?: string };
}

/** The cluster that `kubectl` uses, or that of k3s; undefined if there is none. It refuses one without this machine. */
export async function findCluster(place: Place): Promise<OwnCluster | undefined> {
  const found = loginIn(place);
  if (found === undefined) return undefined;
  const { login, settings } = found;
  const api = await Api.open(login);
  const nodes = await api.list("v1", "Node").catch((error: unknown) => {
    throw new Error(
      `${loginName(login)} doesn't answer (${errorText(error)}); start it, or run this with KUBECONFIG=none to get another.`,
      { cause: error },
    );
  });
  const node = findLocalNode(nodes);
  if (node !== undefined) return { api, login, nodes, node, settings };
  // A new k3s is so for some seconds. Nobody knows what else is in another one.
  if (nodes.length === 0) throw new Error(`${loginName(login)} has no nodes yet; add one.`);
  throw new Failure(
    `This machine is no node of ${loginName(login)}, and its hypervisor must be one here. For hypervisors outside the cluster, see ` +
      "docs/getting-started/quickstart.md. To get a cluster on this machine, run this with KUBECONFIG=none.",
  );
}

/** Waits until the node of this host is ready and has the host's current address. */
export async function startedCluster(place: Place, seconds = 180): Promise<OwnCluster> {
  const end = Date.now() + seconds * 1000;
  while (Date.now() < end) {
    const found = await findCluster(place).catch(() => undefined);
    const isReady = conditionOf(found?.node, "Ready")?.["status"] === "True";
    if (found && isReady && isLocalAddress(nodeAddress(found.node))) return found;
    await sleep(1000);
  }
  throw new Error(
    `k3s has no ready node with this host's address after ${seconds} s. \`journalctl -u k3s\` has the reason.`,
  );
}

function loginIn(place: Place): Pick<OwnCluster, "login" | "settings"> | undefined {
  const loginAt = (env: NodeJS.ProcessEnv): Login | undefined => {
    try {
      return findLogin({}, { ...place, env });
    } catch (error) {
      if (error instanceof NoCluster) return undefined;
      // A kubeconfig that can't be read may lead to the cluster of this machine.
      throw new Failure(errorText(error));
    }
  };
  const found = loginAt(place.env);
  if (found !== undefined) {
    const { context } = found;
    const files = (place.env["KUBECONFIG"] ?? "").split(delimiter).filter(Boolean);
    const [file, ...others] = files.map((one) => resolve(place.folder, one));
    // Another terminal may lack the variable, and have another cluster whose context is called the same.
    const isOne = file !== undefined && others.length === 0;
    return { login: found, settings: isOne ? { kubeconfig: file, context } : { context } };
  }
  const login = existsSync(k3sLogin) ? loginAt({ ...place.env, KUBECONFIG: k3sLogin }) : undefined;
  return login && { login, settings: { kubeconfig: k3sLogin } };
}
