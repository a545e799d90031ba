import { commandName } from "../../lib/args/parse";
import { kindOf, nameOf } from "../../lib/kubernetes/objectMeta";
import { leavingText } from "../../lib/kubernetes/terminatingPvc";
import type { Pair } from "../../lib/pulumi/liveObjects";

/** A front-end's terminating PVCs, which are deleted as soon as their pods stop. */
export interface LeavingClaims {
  /** Names of the PVCs. Omitted if there are none. */
  readonly leavingClaims?: readonly string[];
}

export function leavingClaims(pairs: readonly Pick<Pair, "live">[]): LeavingClaims {
  const names = pairs.flatMap(({ live = {} }) =>
    kindOf(live) === "PersistentVolumeClaim" && leavingText(live) !== undefined
      ? [nameOf(live) ?? ""]
      : [],
  );
  return names.length > 0 ? { leavingClaims: names } : {};
}

export function leavingLine(name: string): string {
  return `PersistentVolumeClaim ${name} is terminating. Its data will be lost when the pod stops. Run ${commandName} preview for the commands that preserve it.`;
}
