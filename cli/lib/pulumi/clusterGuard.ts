import { shell } from "../../../components/util";
import { commandName } from "../args/parse";
import { addressOf, type Api } from "../kubernetes/client";
import { numberOf } from "../kubernetes/clusterId";
import { isFrontEnd } from "../kubernetes/frontEndLabels";
import { Failure } from "../util/errors";
import { objectAt, objectsAt, textAt } from "../util/json";
import type { Backend } from "./state/backend";
import { type KnownCluster, readCluster } from "./state/stackTags";

/** Where a stack was deployed last; undefined if nobody knows. */
export function lastCluster(backend: Promise<Backend | undefined>) {
  return backend
    .then((found) => (found?.configuration === undefined ? undefined : readCluster(found)))
    .catch(() => undefined);
}

/**
 * Refuses a cluster that has another front-end of the same name than the stack: a command would change somebody else's cloud. Whole clusters that
 * were restored have another number, too, and then the front-end's own decides.
 */
export async function refuseForeignCluster(
  known: KnownCluster | undefined,
  backend: Promise<Backend | undefined>,
  { api, name }: { readonly api: Api; readonly name: string },
): Promise<void> {
  const number = known && (await numberOf(api).catch(() => undefined));
  if (known === undefined || number === undefined || known.number === number) return;
  const found = await backend;
  const state = await found?.state().catch(() => undefined);
  const sets = objectsAt(state, "deployment", "resources").filter((one) =>
    isFrontEnd(objectAt(one, "inputs")),
  );
  // After `destroy` it is deployed nowhere.
  if (state !== undefined && sets.length === 0) return;
  for (const set of sets) {
    const live = await api.find(addressOf(objectAt(set, "inputs")));
    const uid = textAt(live, "metadata", "uid");
    if (uid !== undefined && uid === textAt(set, "outputs", "metadata", "uid")) return;
  }
  const stack = found?.stack ?? "";
  throw new Failure(
    `Stack "${stack}" is deployed to another cluster, ${known.server}, and this is ${name}. Choose that one, by KUBECONFIG or kubectl config use-context. ` +
      `Only if that one is gone for good, or was restored here as a whole, run ${commandName} ${shell`refresh --stack ${stack}`} first.`,
  );
}
