import * as pulumi from "@pulumi/pulumi";
import { getArray, getString } from "../util";
import { findLive, isListedIn, type LiveFrontEnd } from "./cluster";

/** Environment variable that lists the StatefulSets without `volumeClaimTemplates`, if the cluster can't be read. */
export const lacksClaimTemplatesVariable = "OPENNEBULA_LACKS_CLAIM_TEMPLATES";

/**
 * Returns the `volumeClaimTemplates` of the front-end's StatefulSet. A preview omits them if the live StatefulSet has
 * none, because Kubernetes would reject the provider's dry run that adds them. The update deletes that StatefulSet
 * first.
 */
export function resolveClaimTemplates<T>(
  scope: LiveFrontEnd,
  templates: T[] | undefined,
): Promise<T[] | undefined> | T[] | undefined {
  if (templates === undefined || !pulumi.runtime.isDryRun()) return templates;
  if (isListedIn(lacksClaimTemplatesVariable, scope.name)) return undefined;
  return findLive(scope, "StatefulSet", scope.name).then(({ status, object }) => {
    const isLacking =
      status === "found" && getArray(object, "spec", "volumeClaimTemplates").length === 0;
    return isLacking ? undefined : templates;
  });
}

/** Environment variable that lists the PVCs that were never bound, for runs in which the cluster can't be read. */
export const unusedClaimsVariable = "OPENNEBULA_UNUSED_CLAIMS";

/** Returns those of the named PVCs that were never bound to a volume, so that no data is lost with them. */
export async function findUnboundClaims(
  scope: LiveFrontEnd,
  names: readonly string[],
): Promise<string[]> {
  const found = names.map(async (name) => {
    const { status, object } = await findLive(scope, "PersistentVolumeClaim", name);
    const isPending =
      getString(object, "status", "phase") === "Pending" &&
      !getString(object, "spec", "volumeName");
    const isListed = isListedIn(unusedClaimsVariable, name);
    return isPending || (status !== "found" && isListed) ? [name] : [];
  });
  return (await Promise.all(found)).flat();
}
