import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import { namespaceOf } from "../../lib/kubernetes/objectMeta";
import { frontEndsOf, type RehearsedStack } from "../../lib/pulumi/desiredState";
import { type JsonObject, objectAt, textAt } from "../../lib/util/json";
import { removeNamespace } from "./cleanup";
import { readerLabel, twinLabel } from "./clone/manifests";

/** Namespaces of copies of a stack's front-ends, and the pods that read backups for copies. */
export async function findCopies(api: Api, stack: RehearsedStack): Promise<Address[]> {
  const own = frontEndsOf(stack).map((one) => namespaceOf(one) ?? "default");
  const copies = (await api.list("v1", "Namespace")).filter((one) =>
    own.includes(textAt(one, "metadata", "labels", twinLabel) ?? ""),
  );
  const pods = await Promise.all([...new Set(own)].map((each) => api.list("v1", "Pod", each)));
  const readers = pods
    .flat()
    .filter((pod) => textAt(pod, "metadata", "labels", readerLabel) !== undefined);
  const isEnding = (one: JsonObject): boolean => "deletionTimestamp" in objectAt(one, "metadata");
  return [...copies, ...readers].filter((one) => !isEnding(one)).map(addressOf);
}

/** Deletes them, also those of commands that still run. */
export async function removeCopies(api: Api, stack: RehearsedStack): Promise<string> {
  const found = await findCopies(api, stack);
  const left: string[] = [];
  for (const one of found) {
    if (one.kind === "Namespace") left.push(...(await removeNamespace(api, one)));
    else await api.remove(one);
  }
  const names = found.map(({ kind, name }) => `${kind.toLowerCase()} ${name}`);
  return names.length === 0
    ? "There is no copy in this cluster.\n"
    : [`Deleted: ${names.join(", ")}.`, ...left, ""].join("\n");
}
