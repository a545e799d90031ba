import { commandName } from "../../lib/args/parse";
import { countsOf, type Findings, findingsIn } from "../../lib/frontend/checkFindings";
import type { Address, Api } from "../../lib/kubernetes/client";
import { truncateLines } from "../../lib/terminal/truncateLines";
import { isObject, jsonIn, textAt } from "../../lib/util/json";
import { enumeratedBriefly } from "../../lib/util/text";
import { agoText } from "../../lib/util/time";

/** Result of the last periodic consistency check that the front-end ran. */
export interface Agreement extends Findings {
  /** Time of the check (ISO 8601, UTC). Undefined before the first check. */
  readonly time: string | undefined;
  /** Why a later check failed. */
  readonly error: string | undefined;
  /** Set after a restore: why automatic VM starts and migrations are suspended. */
  readonly unknown?: string | undefined;
}

/** Reads the last result from the front-end's pod. Returns undefined before the first check and with older images. */
export async function lastAgreement(
  api: Pick<Api, "exec">,
  pod: Address,
): Promise<Agreement | undefined> {
  const output = await api.exec(pod, "sshd", ["cat", "/run/one/check.json"]).catch(() => "");
  const result = jsonIn(output);
  if (!isObject(result)) return undefined;
  const [time, error, unknown] = ["time", "error", "unknown"].map((key) => textAt(result, key));
  return { ...findingsIn(result), time, error, unknown };
}

const maxLines = 5;

/** Formats the result for the status table, with one line per critical finding. */
export function agreementLines(
  { time, error, unknown, findings, notCompared }: Agreement,
  now: number,
): (string | undefined)[] {
  const dangers = findings
    .filter(({ severity }) => severity === "danger")
    .map(({ sentence }) => `danger: ${sentence}`);
  const leftOff = findings
    .filter(({ id }) => id.startsWith("left-off-"))
    .map(({ sentence, advice }) => `${sentence} ${advice ?? ""}`);
  const counts = countsOf(findings);
  const result =
    counts === ""
      ? "OpenNebula is consistent with its hosts"
      : `${counts} (run ${commandName} check for details)`;
  const hosts = enumeratedBriefly(notCompared.map(({ host }) => host));
  return [
    unknown && `automatic VM starts and migrations are suspended because ${unknown}`,
    time === undefined ? "never checked" : `${result}, ${agoText(time, now)}`,
    ...truncateLines(dangers, maxLines, (count) => `and ${count} more critical findings`),
    ...truncateLines(leftOff, maxLines, (count) => `and ${count} more VMs that remain off`),
    hosts === "" ? undefined : `not checked: ${hosts}`,
    error && `the last check failed: ${error}`,
  ];
}
