import { asObject, type Json, type JsonObject } from "../util/json";
import { clusterIn, ownConfig } from "./auth/kubeconfig";

/** Pulumi type token of the Kubernetes provider. */
export const kubernetesProvider = "pulumi:providers:kubernetes";

/** Returns the kubeconfig cluster entry that a Kubernetes provider's inputs select, if any. */
export function activeCluster(inputs: JsonObject, cwd: string): Json | undefined {
  const { kubeconfig } = inputs;
  try {
    const config = typeof kubeconfig === "string" ? ownConfig(kubeconfig, cwd) : kubeconfig;
    return clusterIn(asObject(config), inputs);
  } catch {
    return undefined;
  }
}
