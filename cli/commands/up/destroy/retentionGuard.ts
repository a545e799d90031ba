import { componentType } from "../../../../components/util";
import { foreignIn } from "../../../lib/frontend/foreignWorkloads";
import type { Api } from "../../../lib/kubernetes/client";
import { isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../../lib/kubernetes/objectMeta";
import { objectAt, textAt, valueAt } from "../../../lib/util/json";
import { enumeratedBriefly } from "../../../lib/util/text";
import type { Subject } from "../context";
import { fateOf } from "./volumes";

/**
 * Why `destroy` is refused: it does what the last `up` has left in the state. Since then, somebody may have written that the data is to stay,
 * or others may have begun to use the namespace. `going` is what it deletes, by default everything.
 */
export async function unwantedLoss(
  api: Pick<Api, "list"> | undefined,
  { recorded, declared }: Pick<Subject, "recorded" | "declared">,
  going = recorded,
): Promise<string | undefined> {
  const { lost, namespaces } = fateOf(going);
  if (lost.length === 0 && namespaces.length === 0) return undefined;
  const frontEnds = recorded
    .filter(({ type }) => type === componentType)
    .map((one) => textAt(one, "urn") ?? "")
    .map((urn) => ({ urn, name: urn.split("::").at(-1) ?? "" }));
  const wanted = (await declared(30))?.frontEnds ?? {};
  for (const { urn, name } of frontEnds) {
    const args = wanted[name];
    const isKept = args !== undefined && valueAt(args, "storage", "retain") !== false;
    const volumes = lost.filter(({ parent }) => parent === urn).map((one) => one.name);
    if (!isKept || volumes.length === 0) continue;
    return (
      `The program says that the data of ${name} outlives \`destroy\`, and the last \`up\` was before that: ${enumeratedBriefly(volumes)} would go. ` +
      "Run `up` first. If the data may go, write `storage: { retain: false }`."
    );
  }
  // Another front-end of the stack may stay, and have its pods there.
  const staying = recorded
    .filter((one) => !going.includes(one))
    .map((one) => objectAt(one, "inputs"))
    .filter(isFrontEnd)
    .map(nameOf);
  const names = frontEnds.map(({ name }) => name).filter((name) => !staying.includes(name));
  return lossOfOthers(api, namespaces, names);
}

/** Why these namespaces have to stay: they also have what belongs to none of these front-ends. */
async function lossOfOthers(
  api: Pick<Api, "list"> | undefined,
  namespaces: readonly string[],
  frontEnds: readonly string[],
): Promise<string | undefined> {
  // Who may not look hears from the cluster what may not be deleted.
  const list: Api["list"] = async (...given) => (await api?.list(...given).catch(() => [])) ?? [];
  for (const namespace of namespaces) {
    const others = await foreignIn({ list }, namespace, frontEnds);
    if (others.length === 0) continue;
    return (
      `The namespace ${namespace} also has ${enumeratedBriefly(others)} of others, and \`destroy\` would delete it with everything in it. ` +
      "Move that away first. Or write `storage: { retain: true }` and run `up`: then the namespace stays."
    );
  }
  return undefined;
}
