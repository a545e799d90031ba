import * as v from "valibot";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import { formatCount, formatShortList, formatTimeAgo } from "../../lib/util/format";
import { tryParseJson } from "../../lib/util/json";
import { listOf, matchShape, stringOrEmpty } from "../../lib/util/shape";

/** Result of the front-end's last test of the network paths from its hosts. */
export type NetworkPathStatus = v.InferOutput<typeof statusShape>;

const statusShape = v.object({
  /** Time of the test (ISO 8601, UTC). */
  time: stringOrEmpty,
  /** Number of hosts on which the test ran. */
  tested: v.number(),
  /** Hosts on which the test couldn't run. */
  untested: listOf(v.string()),
  findings: listOf(
    v.object({
      /** "hostname", "monitorAddress" or "tproxy". */
      input: stringOrEmpty,
      hosts: listOf(v.string()),
      message: stringOrEmpty,
    }),
  ),
});

/** Reads the last result from the leader's pod. Returns undefined before the first test. */
export async function readNetworkPaths(
  api: Pick<KubeApi, "exec">,
  pod: ObjectRef,
): Promise<NetworkPathStatus | undefined> {
  const output = await api.exec(pod, "sshd", ["cat", "/run/one/paths.json"]).catch(() => "");
  return matchShape(statusShape, tryParseJson(output));
}

/** Formats the result for the status table. A cloud without real hosts has no lines. */
export function formatNetworkPaths(
  { time, tested, untested, findings }: NetworkPathStatus,
  now: number,
): (string | undefined)[] {
  const verdict = findings.length === 0 ? "ok" : formatCount(findings.length, "problem");
  const scope = `tested from ${formatCount(tested, "host")} ${formatTimeAgo(time, now)}`;
  return [
    tested === 0 ? undefined : `${verdict}, ${scope}`,
    ...findings.map(({ message }) => message),
    untested.length === 0 ? undefined : `not tested: ${formatShortList(untested)}`,
  ];
}
