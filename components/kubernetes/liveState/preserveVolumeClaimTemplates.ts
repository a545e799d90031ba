import * as pulumi from "@pulumi/pulumi";
import { arrayAt } from "../../validation";
import { findLive, type LiveFrontEnd } from "./clusterClient";

/** Variable that lists front-ends whose StatefulSet has no `volumeClaimTemplates`, if the component can't read the cluster. */
export const lacksClaimTemplatesVariable = "OPENNEBULA_LACKS_CLAIM_TEMPLATES";

/**
 * Returns the `volumeClaimTemplates` of the front-end's StatefulSet. A preview omits them if the live StatefulSet has none:
 * the provider dry-runs the replacement against that object, and Kubernetes rejects adding templates. The update deletes it first.
 */
export function resolveClaimTemplates<T>(
  scope: LiveFrontEnd,
  templates: T[] | undefined,
): Promise<T[] | undefined> | T[] | undefined {
  if (templates === undefined || !pulumi.runtime.isDryRun()) return templates;
  if (process.env[lacksClaimTemplatesVariable]?.split(" ").includes(scope.name) === true) {
    return undefined;
  }
  return findLive(scope, "StatefulSet", scope.name).then(({ status, object }) => {
    const isLacking =
      status === "found" && arrayAt(object, ["spec", "volumeClaimTemplates"]).length === 0;
    return isLacking ? undefined : templates;
  });
}
