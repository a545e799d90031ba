import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { resolveSettings, type Settings } from "../../components/resolve";
import type { OpenNebulaArgs } from "../../index";
import { deploy, oneOf } from "./mocks";
import { minimal } from "./scenarios";
import { at } from "./wire";

/** A pod spec with all values resolved. */
export type PlainPod = pulumi.Unwrap<k8s.types.input.core.v1.PodSpec>;
export type PlainContainer = PlainPod["containers"][number];

export function settingsOf(args: Partial<OpenNebulaArgs> = {}, name = "one"): Settings {
  return resolveSettings(name, { ...minimal, ...args });
}

/** Returns the pod spec of a front-end with these arguments. */
export async function podOf(args: Partial<OpenNebulaArgs> = {}): Promise<PlainPod> {
  const deployment = await deploy({ ...minimal, ...args });
  const { open } = oneOf(deployment, "kubernetes:apps/v1:StatefulSet", "one");
  return at(open, "spec.template.spec") as PlainPod;
}

/** Lists a pod's init containers and containers. */
export function containersOf(pod: PlainPod): PlainContainer[] {
  return [...(pod.initContainers ?? []), ...pod.containers];
}

export function containerOf(pod: PlainPod, name: string): PlainContainer {
  const found = containersOf(pod).find((container) => container.name === name);
  if (found === undefined) throw new Error(`The pod has no container ${name}`);
  return found;
}
