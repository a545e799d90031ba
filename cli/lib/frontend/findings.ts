import * as v from "valibot";
import { checkShape, listOf, maybe, maybeString, numeric, stringOrEmpty } from "../util/shape";

/** Severities of consistency check findings, most severe first. */
export const severities = ["danger", "wrong", "lost", "waste"] as const;
export type Severity = (typeof severities)[number];

/** An inconsistency between OpenNebula's database and its hosts. */
export interface Finding {
  readonly id: string;
  readonly severity: Severity;
  readonly sentence: string;
  readonly advice?: string;
  /** Automatic repair steps. Empty if the finding must be resolved manually. */
  readonly repair: readonly string[];
}

/** Result of the `check` entrypoint command, with the most severe finding first. */
export interface CheckResult {
  readonly machines: number;
  readonly hypervisors: number;
  readonly seconds: number;
  readonly findings: readonly Finding[];
  /** Hosts that the check skipped. */
  readonly notCompared: readonly { readonly host: string; readonly reason: string }[];
  /** Network paths that are untested, or broken but not in use. They don't affect the exit code. */
  readonly warnings?: readonly string[];
}

const findingShape = v.object({
  id: stringOrEmpty,
  // Treat an unknown severity, which a newer image may report, as an ordinary inconsistency ("wrong").
  severity: v.fallback(v.picklist(severities), "wrong"),
  sentence: stringOrEmpty,
  advice: maybeString,
  repair: listOf(v.string()),
});

const resultShape = v.object({
  machines: v.nullish(numeric, 0),
  hypervisors: v.nullish(numeric, 0),
  seconds: v.nullish(numeric, 0),
  findings: listOf(findingShape),
  notCompared: listOf(v.object({ host: stringOrEmpty, reason: stringOrEmpty })),
  warnings: maybe(v.array(v.string())),
});

export function parseCheckResult(response: unknown): CheckResult {
  const result = checkShape(resultShape, response, "the result of the consistency check");
  const getRank = ({ severity }: Finding): number => severities.indexOf(severity);
  result.findings.sort((a, b) => getRank(a) - getRank(b));
  return result;
}

/** Formats the number of findings per severity, such as "2 dangers, 1 wrong". Empty if there are no findings. */
export function formatFindingCounts(findings: readonly Finding[]): string {
  const counts = severities.flatMap((severity) => {
    const count = findings.filter((finding) => finding.severity === severity).length;
    const plural = severity === "danger" && count > 1 ? "s" : "";
    return count === 0 ? [] : [`${count} ${severity}${plural}`];
  });
  return counts.join(", ");
}
