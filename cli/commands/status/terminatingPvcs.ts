import { commandName } from "../../lib/args/parse";
import { kindOf, nameOf } from "../../lib/kubernetes/objectMeta";
import { leavingText } from "../../lib/kubernetes/terminatingPvc";
import type { Pair } from "../../lib/pulumi/liveObjects";

/** Claims of a front-end that somebody has deleted. They go as soon as their pods stop. */
export interface LeavingClaims {
  /** Their names; undefined if there is none. */
  readonly leavingClaims?: readonly string[];
}

/** Finds the deleted claims among a front-end's objects. */
export function leavingClaims(pairs: readonly Pick<Pair, "live">[]): LeavingClaims {
  const names = pairs.flatMap(({ live = {} }) =>
    kindOf(live) === "PersistentVolumeClaim" && leavingText(live) !== undefined
      ? [nameOf(live) ?? ""]
      : [],
  );
  return names.length > 0 ? { leavingClaims: names } : {};
}

/** Such a claim in words. */
export function leavingLine(claim: string): string {
  return `somebody has deleted the claim ${claim}: it goes, with all that is on it, as soon as its pod stops; ${commandName} preview names the commands that keep the data`;
}
