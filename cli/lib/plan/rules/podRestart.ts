import { changesBelow, type FrontEndChange, stepAt } from "../frontEndChange";
import { type Explanation, formatSentences } from "../planItem";
import { formatReason, findChangedInputs } from "./restartReasons";

/** The StatefulSet field whose changes restart the pods. */
export const podTemplate = "spec.template";

/** Returns true if the update restarts the front-end pods. */
export function isRestarting(change: FrontEndChange): boolean {
  const statefulSet = stepAt(change, "StatefulSet");
  if (statefulSet === undefined || !change.existed || !change.exists) return false;
  return statefulSet.operation !== "update" || changesBelow(statefulSet, podTemplate).length > 0;
}

/** Returns true if the update restarts the bundled database, which every API call needs. */
export function restartsDatabase(change: FrontEndChange): boolean {
  const server = stepAt(change, "StatefulSet", "-database");
  return server?.operation === "update" && changesBelow(server, podTemplate).length > 0;
}

/** Returns true if the update causes downtime. */
export function isDown(change: FrontEndChange): boolean {
  return isRestarting(change) || restartsDatabase(change);
}

/** Returns a note that no pods restart, if that is the case. */
export function getNoRestartNote(change: FrontEndChange): string[] {
  return isDown(change) ? [] : ["no pods restart"];
}

/** Formats a summary, the changed inputs among `groups` (default: all) as its reason, and the details. */
export function explained(
  change: FrontEndChange,
  summary: string,
  details: readonly string[] = [],
  ...groups: readonly string[]
): Explanation {
  const inputs = findChangedInputs(change, ...groups);
  const sentences = [summary + formatReason(inputs), ...details, ...getNoRestartNote(change)];
  return { text: formatSentences(...sentences), inputs };
}
