import { packageName, shell } from "../../../components/util";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { jsonOf } from "../pulumi/cli/runner";
import { isFormer } from "../pulumi/state/archivedStack";
import { Backend } from "../pulumi/state/backend";
import { statePlaces } from "../pulumi/state/localBackend";
import { type JsonObject, objectsAt, textAt, valueAt } from "../util/json";
import { findPulumiEntry } from "./fieldManagers";

/** Returns the reason why this stack can't adopt a live front-end, or undefined if it can. */
export async function refusalFor(backend: Backend, live: JsonObject): Promise<string | undefined> {
  const title = `StatefulSet ${nameOf(live) ?? ""} in namespace ${namespaceOf(live) ?? ""}`;
  const hint = "this stack's front-end another name or namespace";
  const manager = textAt(live, "metadata", "labels", "app.kubernetes.io/managed-by");
  if (manager !== packageName) {
    return `${title} is managed by ${manager ?? "another tool"}. Give ${hint}.`;
  }
  if (findPulumiEntry(live) === undefined) {
    const [tool = "another tool"] = objectsAt(live, "metadata", "managedFields").flatMap(
      (entry) => textAt(entry, "manager") ?? [],
    );
    return `${title} was deployed by ${tool}, not by Pulumi. Keep using that tool, or give ${hint}.`;
  }
  const owner = await ownerOf(backend, textAt(live, "metadata", "uid") ?? "");
  return (
    owner &&
    `${title} belongs to stack "${owner}". Use ${shell`--stack ${owner}`}, or give ${hint}.`
  );
}

/** Returns the other stack whose state contains an object, searching this backend and the project's local state. */
export async function ownerOf(
  { pulumi, stack, place }: Backend,
  uid: string,
): Promise<string | undefined> {
  for (const location of statePlaces(place)) {
    const list = await pulumi.ask(["stack", "ls", "--json"], location);
    const stacks = list.code === 0 ? objectsAt(jsonOf(list)) : [];
    const names = stacks.flatMap((summary) => textAt(summary, "name") ?? []);
    // Skip the stack's predecessor, which was replaced after its passphrase was lost.
    for (const name of names.filter((other) => other !== stack && !isFormer(other, stack))) {
      const state = await new Backend(pulumi, name, location).state().catch(() => undefined);
      if (hasObject(state, uid)) return name;
    }
  }
  return undefined;
}

/** Returns true if a state manages the object, as opposed to only reading it. */
function hasObject(state: JsonObject | undefined, uid: string): boolean {
  return objectsAt(state, "deployment", "resources").some(
    (resource) =>
      resource["external"] !== true && valueAt(resource, "outputs", "metadata", "uid") === uid,
  );
}
