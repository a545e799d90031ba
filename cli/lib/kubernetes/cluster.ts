import { findClusterEntry, readProviderKubeconfig } from "../../../components/kubeClient";
import { CodedError } from "../../../components/util";
import { asObject, type Json, type JsonObject } from "../util/json";
import type { KubeApi } from "./client";

/** Pulumi type token of the Kubernetes provider. */
export const kubernetesProviderType = "pulumi:providers:kubernetes";

/** Returns the kubeconfig cluster entry that a Kubernetes provider's inputs select, if any. */
export function findProviderCluster(inputs: JsonObject, cwd: string): Json | undefined {
  const { kubeconfig } = inputs;
  try {
    const config =
      typeof kubeconfig === "string" ? readProviderKubeconfig(kubeconfig, cwd) : kubeconfig;
    return findClusterEntry(asObject(config), inputs);
  } catch {
    return undefined;
  }
}

/** Returns the UID of the `kube-system` namespace, which serves as the cluster ID. */
export async function getClusterId(api: Pick<KubeApi, "find">): Promise<string> {
  const namespace = await api.find({ apiVersion: "v1", kind: "Namespace", name: "kube-system" });
  const uid = namespace?.metadata?.uid;
  if (uid !== undefined) return uid;
  throw new CodedError("ClusterIdUnreadable", "The current user can't read namespace kube-system.");
}
