import type { Address, Api } from "../kubernetes/client";
import { commandingPod } from "../kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { frontEndsOf, type RehearsedStack } from "../pulumi/desiredState";

/** A front-end with the pod that commands OpenNebula: the leader, if there are several. */
export interface FrontEndPod {
  readonly name: string;
  readonly namespace: string;
  readonly pod: Address;
}

/** Pods of a stack's front-ends. */
export function frontEndPods(api: Api, stack: RehearsedStack): Promise<FrontEndPod[]> {
  return Promise.all(
    frontEndsOf(stack).map(async (statefulSet) => {
      const name = nameOf(statefulSet) ?? "";
      const namespace = namespaceOf(statefulSet) ?? "default";
      return { name, namespace, pod: await commandingPod(api, statefulSet) };
    }),
  );
}
