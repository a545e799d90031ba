import { componentType } from "../../../../components/util";
import type { Api } from "../../../lib/kubernetes/client";
import { commandingPod, isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../lib/util/json";
import { enumeratedBriefly } from "../../../lib/util/text";

const command = [
  "ruby",
  "/usr/local/lib/opennebula-kubernetes/caretaker.rb",
  "leave",
  "--later",
] as const;
const forget = ["rm", "-f", "/run/one/leaving"] as const;

/**
 * Has the front-ends of a state end OpenNebula's monitoring on their hypervisors as soon as their pods end. It would go on there. Returns what is
 * left for people to do then, "" if nothing is.
 */
export async function leaveHypervisors(
  api: Pick<Api, "exec" | "list"> | undefined,
  recorded: readonly JsonObject[],
): Promise<string> {
  const sets = recorded.map((one) => objectAt(one, "inputs")).filter(isFrontEnd);
  const silent = await Promise.all(sets.map((set) => silentIn(api, set)));
  const names = silent.flatMap((some) => some ?? enrolled(recorded));
  if (names.length === 0) return "";
  return `OpenNebula's monitoring may still run on ${enumeratedBriefly(names)}. To end it there, type \`sudo pkill -f monitord-client\`.\n`;
}

/** Takes that back where `destroy` didn't end: the next restart of a pod would stop the monitoring of a cloud that goes on. */
export async function stayOnHypervisors(
  api: Pick<Api, "exec" | "list"> | undefined,
  recorded: readonly JsonObject[],
): Promise<void> {
  if (api === undefined) return;
  const sets = recorded.map((one) => objectAt(one, "inputs")).filter(isFrontEnd);
  // A front-end without a pod has forgotten it.
  await Promise.allSettled(
    sets.map(async (set) => api.exec(await commandingPod(api, set), "sshd", forget)),
  );
}

/** Hypervisors that don't answer a front-end; undefined if it doesn't answer itself. */
async function silentIn(
  api: Pick<Api, "exec" | "list"> | undefined,
  set: JsonObject,
): Promise<string[] | undefined> {
  try {
    const said = api && (await api.exec(await commandingPod(api, set), "sshd", command));
    const names: unknown = JSON.parse(said?.trim().split("\n").at(-1) ?? "null");
    return Array.isArray(names) ? names.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** Those that the last `up` has enrolled. */
function enrolled(recorded: readonly JsonObject[]): string[] {
  return recorded
    .filter((one) => one["type"] === componentType)
    .flatMap((one) => objectsAt(one, "outputs", "hypervisorStates"))
    .flatMap((host) => textAt(host, "name") ?? []);
}
