import { commandName } from "../../lib/args/parser";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import { truncateLines } from "../../lib/terminal/output";
import { getString, isObject, tryParseJson } from "../../lib/util/json";

/** An operation that a restart or a leader change interrupted, and that hasn't settled. */
export interface Interruption {
  /** "vm", "backup", "image", "app", "network" or "service". */
  readonly kind: string;
  /** ID of the object. A backup has that of its VM. */
  readonly id: number;
  readonly sentence: string;
  readonly advice: string;
}

/** Reads the interrupted operations from the leader's pod. Images of earlier releases don't have the file. */
export async function readInterruptions(
  api: Pick<KubeApi, "exec">,
  pod: ObjectRef,
): Promise<Interruption[]> {
  const output = await api.exec(pod, "sshd", ["cat", "/run/one/interrupted.json"]).catch(() => "");
  const entries = tryParseJson(output);
  return (Array.isArray(entries) ? entries : []).filter(isObject).map((entry) => ({
    kind: getString(entry, "kind") ?? "",
    id: Number(entry["id"]),
    sentence: getString(entry, "sentence") ?? "",
    advice: getString(entry, "advice") ?? "",
  }));
}

/** Formats the first interruptions for the status table. */
export function formatInterruptions(
  interruptions: readonly Interruption[] = [],
): readonly string[] {
  const lines = interruptions.map(({ sentence, advice }) => `${sentence} ${advice}`);
  return truncateLines(lines, 5, (count) => `and ${count} more (run ${commandName} check)`);
}
