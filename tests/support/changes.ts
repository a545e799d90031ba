import type * as automation from "@pulumi/pulumi/automation";
import { guardTypePrefix } from "../../components/updateGuards";

/** What the engine does without a change: looking at what is there is none. */
const quiet: readonly string[] = ["same", "refresh", "read"];

interface Listening {
  readonly onEvent: (event: automation.EngineEvent) => void;
}

/** Resources that a preview or an update touches: operation, type and name, such as "replace Job one-hypervisors". */
export async function changesOf(run: (options: Listening) => Promise<unknown>): Promise<string[]> {
  const touched = new Set<string>();
  const onEvent: Listening["onEvent"] = ({ resourcePreEvent }) => {
    const { op, urn } = resourcePreEvent?.metadata ?? { op: "same", urn: "" };
    if (quiet.includes(op) || urn.includes(guardTypePrefix)) return;
    // A replacement comes in three steps.
    const operation = op.includes("replace") ? "replace" : op;
    const [type = "", name = ""] = urn.split("::").slice(-2);
    touched.add(`${operation} ${type.split(":").at(-1) ?? ""} ${name}`);
  };
  await run({ onEvent });
  return [...touched].sort();
}
