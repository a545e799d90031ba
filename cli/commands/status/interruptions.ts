import * as v from "valibot";
import { commandName } from "../../lib/args/parser";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import { truncateLines } from "../../lib/terminal/output";
import { tryParseJson } from "../../lib/util/json";
import { checkShape, numeric, stringOrEmpty } from "../../lib/util/shape";

/** An operation that a restart or a leader change interrupted, and that hasn't settled. */
export type Interruption = v.InferOutput<typeof interruptionShape>;

const interruptionShape = v.object({
  /** "vm", "backup", "image", "app", "network" or "service". */
  kind: stringOrEmpty,
  /** ID of the object. A backup has that of its VM. */
  id: numeric,
  sentence: stringOrEmpty,
  advice: stringOrEmpty,
});

/** Reads the interrupted operations from the leader's pod. */
export async function readInterruptions(
  api: Pick<KubeApi, "exec">,
  pod: ObjectRef,
): Promise<Interruption[]> {
  const output = await api.exec(pod, "sshd", ["cat", "/run/one/interrupted.json"]).catch(() => "");
  const entries = tryParseJson(output);
  if (!Array.isArray(entries)) return [];
  return checkShape(v.array(interruptionShape), entries, "the interrupted operations");
}

/** Formats the first interruptions for the status table. */
export function formatInterruptions(
  interruptions: readonly Interruption[] = [],
): readonly string[] {
  const lines = interruptions.map(({ sentence, advice }) => `${sentence} ${advice}`);
  return truncateLines(lines, 5, (count) => `and ${count} more (run ${commandName} check)`);
}
