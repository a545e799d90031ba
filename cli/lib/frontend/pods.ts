import type { Address, Api } from "../kubernetes/client";
import { commandingPod } from "../kubernetes/frontEndLabels";
import { getObjectKey } from "../kubernetes/objectMeta";
import { frontEndsOf, type RehearsedStack } from "../pulumi/desiredState";

/** A front-end and the pod in which to run OpenNebula commands: the leader, if there are several replicas. */
export interface FrontEndPod {
  readonly name: string;
  readonly namespace: string;
  readonly pod: Address;
}

export function frontEndPods(api: Api, stack: RehearsedStack): Promise<FrontEndPod[]> {
  const frontEnds = frontEndsOf(stack).map(async (statefulSet) => {
    return { ...getObjectKey(statefulSet), pod: await commandingPod(api, statefulSet) };
  });
  return Promise.all(frontEnds);
}
