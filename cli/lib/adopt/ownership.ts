import { packageName, shell } from "../../../components/util";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { jsonOf } from "../pulumi/cli/runner";
import { isFormer } from "../pulumi/state/archivedStack";
import { Backend } from "../pulumi/state/backend";
import { statePlaces } from "../pulumi/state/localBackend";
import { type JsonObject, objectsAt, textAt, valueAt } from "../util/json";
import { findPulumiEntry } from "./fieldManagers";

/** Why a front-end in the cluster can't belong to a stack that doesn't know it; undefined if it can. */
export async function refusalFor(backend: Backend, live: JsonObject): Promise<string | undefined> {
  const title = `StatefulSet ${nameOf(live) ?? ""} in namespace ${namespaceOf(live) ?? ""}`;
  const advice = "give this stack's front-end another name or namespace";
  const manager = textAt(live, "metadata", "labels", "app.kubernetes.io/managed-by");
  if (manager !== packageName) {
    return `${title} is ${manager === undefined ? "somebody else's" : `managed by ${manager}`}; ${advice}.`;
  }
  if (findPulumiEntry(live) === undefined) {
    const [tool = "another tool"] = objectsAt(live, "metadata", "managedFields").flatMap(
      (one) => textAt(one, "manager") ?? [],
    );
    return `${title} was deployed by ${tool}, and not by Pulumi; go on with that, or ${advice}.`;
  }
  const owner = await ownerOf(backend, textAt(live, "metadata", "uid") ?? "");
  return (
    owner && `${title} belongs to stack "${owner}"; use ${shell`--stack ${owner}`}, or ${advice}.`
  );
}

/** The other stack whose state has an object, in this backend or in the project's own state. */
export async function ownerOf(
  { pulumi, stack, place }: Backend,
  uid: string,
): Promise<string | undefined> {
  for (const one of statePlaces(place)) {
    const list = await pulumi.ask(["stack", "ls", "--json"], one);
    const stacks = list.code === 0 ? objectsAt(jsonOf(list)) : [];
    const names = stacks.flatMap((each) => textAt(each, "name") ?? []);
    // A stack whose passphrase was lost has left its front-end to this one.
    for (const name of names.filter((other) => other !== stack && !isFormer(other, stack))) {
      const state = await new Backend(pulumi, name, one).state().catch(() => undefined);
      if (hasObject(state, uid)) return name;
    }
  }
  return undefined;
}

/** True if a state has an object that it manages, and doesn't only read. */
function hasObject(state: JsonObject | undefined, uid: string): boolean {
  return objectsAt(state, "deployment", "resources").some(
    (one) => one["external"] !== true && valueAt(one, "outputs", "metadata", "uid") === uid,
  );
}
