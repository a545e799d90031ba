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
 * Returns why `destroy` must be rejected, if it would lose data unintentionally. `destroy` follows the state of the
 * last `up`, but since then the program may have enabled retention, or other workloads may have moved into the
 * namespace.
 */
export async function unwantedLoss(
  api: Pick<Api, "list"> | undefined,
  { recorded: stateResources, declared: getDesiredState }: Pick<Subject, "recorded" | "declared">,
  deleted = stateResources,
): Promise<string | undefined> {
  const { lost, namespaces } = fateOf(deleted);
  if (lost.length === 0 && namespaces.length === 0) return undefined;
  const frontEnds = stateResources
    .filter(({ type }) => type === componentType)
    .map((resource) => textAt(resource, "urn") ?? "")
    .map((urn) => ({ urn, name: urn.split("::").at(-1) ?? "" }));
  const desired = (await getDesiredState(30))?.frontEnds ?? {};
  for (const { urn, name } of frontEnds) {
    const args = desired[name];
    const isRetained = args !== undefined && valueAt(args, "storage", "retain") !== false;
    const volumes = lost.filter(({ parent }) => parent === urn).map((pvc) => pvc.name);
    if (!isRetained || volumes.length === 0) continue;
    return (
      `The program retains the data of ${name}, but that setting isn't deployed yet, so \`destroy\` would delete ${enumeratedBriefly(volumes)}. ` +
      "Run `up` first. To delete the data, set `storage: { retain: false }`."
    );
  }
  // The pods of a front-end that isn't being destroyed count as other workloads.
  const remaining = stateResources
    .filter((resource) => !deleted.includes(resource))
    .map((resource) => objectAt(resource, "inputs"))
    .filter(isFrontEnd)
    .map(nameOf);
  const names = frontEnds.map(({ name }) => name).filter((name) => !remaining.includes(name));
  return findSharedNamespace(api, namespaces, names);
}

/** Returns an error message if one of the namespaces has workloads that belong to none of the front-ends. */
async function findSharedNamespace(
  api: Pick<Api, "list"> | undefined,
  namespaces: readonly string[],
  frontEnds: readonly string[],
): Promise<string | undefined> {
  // Ignore missing list permissions. The cluster still rejects deletions that the user isn't allowed.
  const list: Api["list"] = async (...args) => (await api?.list(...args).catch(() => [])) ?? [];
  for (const namespace of namespaces) {
    const foreign = await foreignIn({ list }, namespace, frontEnds);
    if (foreign.length === 0) continue;
    return (
      `Namespace ${namespace} also contains other workloads (${enumeratedBriefly(foreign)}), which \`destroy\` would delete with it. ` +
      "Move them first, or keep the namespace: set `storage: { retain: true }` and run `up`."
    );
  }
  return undefined;
}
