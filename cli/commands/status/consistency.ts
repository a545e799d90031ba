import * as v from "valibot";
import { commandName } from "../../lib/args/parser";
import {
  formatFindingCounts,
  type CheckResult,
  parseCheckResult,
} from "../../lib/frontend/findings";
import type { ObjectRef, KubeApi } from "../../lib/kubernetes/client";
import { truncateLines } from "../../lib/terminal/output";
import { formatShortList, formatTimeAgo } from "../../lib/util/format";
import { isObject, tryParseJson } from "../../lib/util/json";
import { checkShape, maybeString } from "../../lib/util/shape";

/** Result of the last periodic consistency check that the front-end ran. */
export interface ConsistencyStatus extends CheckResult {
  /** Time of the check (ISO 8601, UTC). Undefined before the first check. */
  readonly time: string | undefined;
  /** Why the latest check failed, if it failed after the last completed check. */
  readonly error: string | undefined;
  /** Set after a restore: why automatic VM starts and migrations are suspended. */
  readonly unknown?: string | undefined;
}

const runShape = v.object({ time: maybeString, error: maybeString, unknown: maybeString });

/** Reads the last result from the front-end's pod. Returns undefined before the first check. */
export async function readConsistencyStatus(
  api: Pick<KubeApi, "exec">,
  pod: ObjectRef,
): Promise<ConsistencyStatus | undefined> {
  const output = await api.exec(pod, "sshd", ["cat", "/run/one/check.json"]).catch(() => "");
  const result = tryParseJson(output);
  if (!isObject(result)) return undefined;
  const { time, error, unknown } = checkShape(runShape, result, "the last consistency check");
  return { ...parseCheckResult(result), time, error, unknown };
}

const maxLines = 5;

/** Formats the result for the status table, with one line per critical finding. */
export function formatConsistencyStatus(
  { time, error, unknown, findings, notCompared }: ConsistencyStatus,
  now: number,
): (string | undefined)[] {
  const dangers = findings
    .filter(({ severity }) => severity === "danger")
    .map(({ sentence }) => `danger: ${sentence}`);
  const leftOff = findings
    .filter(({ id }) => id.startsWith("left-off-"))
    .map(({ sentence, advice }) => `${sentence} ${advice ?? ""}`);
  const counts = formatFindingCounts(findings);
  const result =
    counts === ""
      ? "OpenNebula is consistent with its hosts"
      : `${counts} (run ${commandName} check for details)`;
  const hosts = formatShortList(notCompared.map(({ host }) => host));
  return [
    unknown && `automatic VM starts and migrations are suspended because ${unknown}`,
    time === undefined ? "never checked" : `${result}, ${formatTimeAgo(time, now)}`,
    ...truncateLines(dangers, maxLines, (count) => `and ${count} more critical findings`),
    ...truncateLines(leftOff, maxLines, (count) => `and ${count} more VMs that remain off`),
    hosts === "" ? undefined : `not checked: ${hosts}`,
    error && `the last check failed: ${error}`,
  ];
}
