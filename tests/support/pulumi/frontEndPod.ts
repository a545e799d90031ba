import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { resolveSettings, type Settings } from "../../../components/resolve";
import type { OpenNebulaArgs } from "../../../index";
import { deploy, getOnlyResource } from "../mocks";
import { minimal } from "../scenarios";
import { getAt } from "../util/jsonPath";

/** A pod spec with all values resolved. */
export type PlainPod = pulumi.Unwrap<k8s.types.input.core.v1.PodSpec>;
export type PlainContainer = PlainPod["containers"][number];

export function resolveTestSettings(args: Partial<OpenNebulaArgs> = {}, name = "one"): Settings {
  return resolveSettings(name, { ...minimal, ...args });
}

/** Returns the pod spec of a front-end with these arguments. */
export async function deployPodSpec(args: Partial<OpenNebulaArgs> = {}): Promise<PlainPod> {
  const deployment = await deploy({ ...minimal, ...args });
  const { revealedInputs } = getOnlyResource(deployment, "kubernetes:apps/v1:StatefulSet", "one");
  return getAt(revealedInputs, "spec.template.spec") as PlainPod;
}

/** Lists a pod's init containers and containers. */
export function listPodContainers(pod: PlainPod): PlainContainer[] {
  return [...(pod.initContainers ?? []), ...pod.containers];
}

export function getPodContainer(pod: PlainPod, name: string): PlainContainer {
  const found = listPodContainers(pod).find((container) => container.name === name);
  if (found === undefined) throw new Error(`The pod has no container ${name}`);
  return found;
}
