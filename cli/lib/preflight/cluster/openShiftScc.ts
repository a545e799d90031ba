import type { Api } from "../../kubernetes/client";
import type { JsonObject } from "../../util/json";
import { usesHostNetwork } from "../context";

const group = "security.openshift.io";

/** The first of OpenShift's own constraints that fits. Only the last of them allows a node's network to a user of one's own. */
function constraintFor(isOnNode: boolean): string {
  return isOnNode ? "privileged" : "nonroot-v2";
}

/** Why OpenShift refuses a pod, and what to do. */
export function constraintText(namespace: string, pod: string, isOnNode: boolean): string {
  const cause = isOnNode
    ? "OpenShift keeps it out of its node's network"
    : "OpenShift gives it another user than OpenNebula's";
  const grant = `add-scc-to-group ${constraintFor(isOnNode)} system:serviceaccounts:${namespace}`;
  return `${namespace} refuses ${pod}, since ${cause}; run \`oc adm policy ${grant}\`.`;
}

/** The same for a namespace that is still to be made, where no pod can be tried; undefined if all is well. */
export async function constraintBefore(
  api: Api,
  namespace: string,
  statefulSet: JsonObject,
): Promise<string | undefined> {
  const known = await api.resource(`${group}/v1`, "SecurityContextConstraints");
  if (known === undefined) return undefined;
  const isOnNode = usesHostNetwork(statefulSet);
  const mayUse = await api.as(`system:serviceaccount:${namespace}:default`).isAllowed({
    ...{ verb: "use", group, resource: known.name, name: constraintFor(isOnNode), namespace },
  });
  return mayUse ? undefined : constraintText(namespace, "the pod", isOnNode);
}
