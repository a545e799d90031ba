import { asObject, type Json, type JsonObject } from "../util/json";
import { clusterIn, ownConfig } from "./auth/kubeconfig";

/** Type of the resource that manages Kubernetes objects. */
export const kubernetesProvider = "pulumi:providers:kubernetes";

/** The cluster that a Kubernetes provider with these inputs connects to; undefined if they don't name one. */
export function activeCluster(inputs: JsonObject, folder: string): Json | undefined {
  const given = inputs["kubeconfig"];
  try {
    const config = typeof given === "string" ? ownConfig(given, folder) : asObject(given);
    return clusterIn(config, inputs);
  } catch {
    return undefined;
  }
}
