import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import { getLabel, getObjectKey, isTerminating } from "../../lib/kubernetes/objectMeta";
import { frontEndsOf, type RehearsedStack } from "../../lib/pulumi/desiredState";
import { removeNamespace } from "./cleanup";
import { readerLabel, twinLabel } from "./clone/manifests";

/** Lists the clone namespaces and backup reader pods of a stack's front-ends. */
export async function findCopies(api: Api, stack: RehearsedStack): Promise<Address[]> {
  const origins = new Set(frontEndsOf(stack).map((frontEnd) => getObjectKey(frontEnd).namespace));
  const namespaces = await api.list("v1", "Namespace");
  const clones = namespaces.filter((object) => origins.has(getLabel(object, twinLabel) ?? ""));
  const pods = await Promise.all([...origins].map((origin) => api.list("v1", "Pod", origin)));
  const readers = pods.flat().filter((pod) => getLabel(pod, readerLabel) !== undefined);
  return [...clones, ...readers].filter((object) => !isTerminating(object)).map(addressOf);
}

/** Deletes all clones of a stack, including those still in use by another command, and returns a summary. */
export async function removeCopies(api: Api, stack: RehearsedStack): Promise<string> {
  const found = await findCopies(api, stack);
  const warnings: string[] = [];
  for (const ref of found) {
    if (ref.kind === "Namespace") warnings.push(...(await removeNamespace(api, ref)));
    else await api.remove(ref);
  }
  const names = found.map(({ kind, name }) => `${kind.toLowerCase()} ${name}`);
  return names.length === 0
    ? "There are no clones of this stack in the cluster.\n"
    : [`Deleted: ${names.join(", ")}.`, ...warnings, ""].join("\n");
}
