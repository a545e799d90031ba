import { commandName } from "../../lib/args/parse";
import { countsOf, type Findings, findingsIn } from "../../lib/frontend/checkFindings";
import type { Address, Api } from "../../lib/kubernetes/client";
import { isObject, textAt } from "../../lib/util/json";
import { enumeratedBriefly } from "../../lib/util/text";
import { agoText } from "../../lib/util/time";

/** The last comparison of OpenNebula with its hypervisors, which the front-end makes by itself. */
export interface Agreement extends Findings {
  /** Time of the comparison, ISO 8601 in UTC; undefined before the first one. */
  readonly time: string | undefined;
  /** Reason why a later one failed. */
  readonly error: string | undefined;
  /** After a restore: why nothing starts or moves by itself, and what is missing. */
  readonly unknown?: string | undefined;
}

/** Reads the last result in the front-end's pod; undefined before the first one, and with an image of a former release. */
export async function lastAgreement(
  api: Pick<Api, "exec">,
  pod: Address,
): Promise<Agreement | undefined> {
  try {
    const said: unknown = JSON.parse(await api.exec(pod, "sshd", ["cat", "/run/one/check.json"]));
    if (!isObject(said)) return undefined;
    const text = (key: string) => textAt(said, key);
    return {
      ...findingsIn(said),
      time: text("time"),
      error: text("error"),
      unknown: text("unknown"),
    };
  } catch {
    return undefined;
  }
}

const most = 5;

/** The comparison in words, with each danger in a line of its own. */
export function agreementLines(
  { time, error, unknown, findings, notCompared }: Agreement,
  now: number,
): (string | undefined)[] {
  const dangers = findings.filter(({ severity }) => severity === "danger");
  const leftOff = findings.filter(({ id }) => id.startsWith("left-off-"));
  const counts = countsOf(findings);
  const result =
    counts === ""
      ? "OpenNebula and its hypervisors agree"
      : `${counts}; ${commandName} check says what to do`;
  const hosts = enumeratedBriefly(notCompared.map(({ host }) => host));
  return [
    unknown && `nothing starts or moves by itself, since ${unknown}`,
    time === undefined ? "never compared" : `${result}, ${agoText(time, now)}`,
    ...dangers.slice(0, most).map(({ sentence }) => `danger: ${sentence}`),
    dangers.length > most ? `and ${dangers.length - most} more dangers` : undefined,
    ...leftOff.slice(0, most).map(({ sentence, advice }) => `${sentence} ${advice ?? ""}`),
    leftOff.length > most ? `and ${leftOff.length - most} more that stay off` : undefined,
    hosts === "" ? undefined : `not compared: ${hosts}`,
    error && `the last comparison failed: ${error}`,
  ];
}
