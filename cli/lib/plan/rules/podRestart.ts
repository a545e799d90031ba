import { changesBelow, type FrontEndChange, stepAt } from "../frontEndChange";
import { composed } from "../planItem";
import { because } from "./restartReasons";

/** Field of a StatefulSet whose changes restart its pods. */
export const podTemplate = "spec.template";

/** True if pods of the front-end are stopped. */
export function isRestarting(change: FrontEndChange): boolean {
  const statefulSet = stepAt(change, "StatefulSet", "");
  if (statefulSet === undefined || !change.existed || !change.exists) return false;
  return statefulSet.operation !== "update" || changesBelow(statefulSet, podTemplate).length > 0;
}

/** True if the pod of the bundled database is stopped, without which no client gets an answer. */
export function restartsDatabase(change: FrontEndChange): boolean {
  const server = stepAt(change, "StatefulSet", "-database");
  return server?.operation === "update" && changesBelow(server, podTemplate).length > 0;
}

/** True if clients get no answer for a while. */
export function isDown(change: FrontEndChange): boolean {
  return isRestarting(change) || restartsDatabase(change);
}

/** "nothing restarts", if that is so. */
export function calm(change: FrontEndChange): string[] {
  return isDown(change) ? [] : ["nothing restarts"];
}

/** What happens because an argument of these groups changes, what that means, and that nothing restarts, if that is so. */
export function explained(
  change: FrontEndChange,
  head: string,
  details: readonly string[] = [],
  ...groups: readonly string[]
): string {
  return composed(`${head}${because(change, ...groups)}`, [...details, ...calm(change)]);
}
