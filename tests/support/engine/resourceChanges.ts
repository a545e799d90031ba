import type * as automation from "@pulumi/pulumi/automation";
import { guardTypePrefix } from "../../../components/updateGuards";

/** Engine operations that change nothing. */
const noOpOperations: readonly string[] = ["same", "refresh", "read"];

interface EventOptions {
  readonly onEvent: (event: automation.EngineEvent) => void;
}

/** Lists the changes of a preview or an update as operation, type and name, such as "replace Job one-hypervisors". */
export async function recordResourceChanges(
  run: (options: EventOptions) => Promise<unknown>,
): Promise<string[]> {
  const touched = new Set<string>();
  const onEvent: EventOptions["onEvent"] = ({ resourcePreEvent }) => {
    const { op, urn } = resourcePreEvent?.metadata ?? { op: "same", urn: "" };
    if (noOpOperations.includes(op) || urn.includes(guardTypePrefix)) return;
    // The engine reports a replacement as three steps.
    const operation = op.includes("replace") ? "replace" : op;
    const [type = "", name = ""] = urn.split("::").slice(-2);
    touched.add(`${operation} ${type.split(":").at(-1) ?? ""} ${name}`);
  };
  await run({ onEvent });
  return [...touched].sort();
}
