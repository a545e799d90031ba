import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf } from "../../../lib/kubernetes/objectMeta";
import { type JsonObject, objectAt, textAt } from "../../../lib/util/json";
import type { Request } from "../options";

/** A Kubernetes object in the state. */
interface StateObject {
  readonly object: JsonObject;
  readonly uid: string | undefined;
}

/** How a front-end in the state relates to the front-end of the same name in the cluster. */
export interface Acquaintance {
  readonly name: string;
  /** True if the UIDs match, false if the cluster has a different front-end, and undefined if unknown. */
  readonly isOwn: boolean | undefined;
  /** True if the cluster has none of the front-end's objects. */
  readonly isAway: boolean;
}

/** Kinds whose objects keep their UID across most updates. */
const stableKinds = ["Namespace", "PersistentVolumeClaim", "Service", "StatefulSet"];

/** Compares the front-ends in the state with those in the cluster by UID, because many clusters use the same names. */
export function acquainted(
  api: Pick<Api, "find">,
  stateResources: readonly JsonObject[],
): Promise<Acquaintance[]> {
  const objects = stateResources
    .map((resource) => ({
      object: objectAt(resource, "inputs"),
      uid: textAt(resource, "outputs", "metadata", "uid"),
    }))
    .filter(({ object }) => stableKinds.includes(kindOf(object)));
  const statefulSets = objects.filter(({ object }) => isFrontEnd(object));
  return Promise.all(
    statefulSets.map(async (statefulSet) => {
      const name = nameOf(statefulSet.object) ?? "";
      const match = await compareUid(api, statefulSet);
      if (match === "unknown") return { name, isOwn: undefined, isAway: false };
      if (match === "same") return { name, isOwn: true, isAway: false };
      // The StatefulSet alone may have been recreated or deleted, so check the other objects in its namespace.
      const siblings = objects.filter(
        ({ object }) => getOwningNamespace(object) === getOwningNamespace(statefulSet.object),
      );
      const matches = await Promise.all(siblings.map((sibling) => compareUid(api, sibling)));
      const hasMatch = matches.includes("same");
      const isAbsent = match === "missing" && !hasMatch && !matches.includes("unknown");
      return { name, isOwn: match === "missing" ? undefined : hasMatch, isAway: isAbsent };
    }),
  );
}

/**
 * Returns the message for a cluster whose front-end isn't the stack's. Pulumi would change or delete that front-end.
 */
export function otherCloud(
  { name }: Acquaintance,
  { command, stack }: Pick<Request, "command"> & { readonly stack: string },
): string {
  const problem = `Front-end ${name} in this cluster is not the one that stack "${stack}" created.`;
  const restored = "this whole cluster was restored from a backup";
  return command === "refresh"
    ? `${problem} Continue only if ${restored}.`
    : `${problem} Select the stack's cluster with KUBECONFIG or \`kubectl config use-context\`. Only if ${restored}, run ${commandName} ${shell`refresh --stack ${stack}`} first.`;
}

/** Returns an object's namespace, or the name of a Namespace. */
function getOwningNamespace(object: JsonObject): string | undefined {
  return kindOf(object) === "Namespace" ? nameOf(object) : namespaceOf(object);
}

/**
 * Compares the UID in the state with the live object's. Returns "unknown" if the state has no UID or the request fails.
 */
async function compareUid(
  api: Pick<Api, "find">,
  { object, uid }: StateObject,
): Promise<"missing" | "other" | "same" | "unknown"> {
  if (uid === undefined) return "unknown";
  try {
    const live = await api.find(addressOf(object));
    if (live === undefined) return "missing";
    return textAt(live, "metadata", "uid") === uid ? "same" : "other";
  } catch {
    return "unknown";
  }
}
