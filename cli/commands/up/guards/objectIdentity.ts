import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf } from "../../../lib/kubernetes/objectMeta";
import { type JsonObject, objectAt, textAt } from "../../../lib/util/json";
import type { Request } from "../options";

/** An object as the state has it. */
interface Recorded {
  readonly object: JsonObject;
  readonly uid: string | undefined;
}

/** A front-end of the state, beside what the cluster has under its name. */
export interface Acquaintance {
  readonly name: string;
  /** The cluster has this one, and not another; undefined where nobody can tell. */
  readonly isOwn: boolean | undefined;
  /** The cluster has nothing of it. */
  readonly isAway: boolean;
}

/** Kinds of a front-end's objects that most changes leave as they are. */
const lasting = ["Namespace", "PersistentVolumeClaim", "Service", "StatefulSet"];

/** Compares the front-ends of a state with those of the cluster, by the numbers of their objects. Names are alike in many clusters. */
export function acquainted(
  api: Pick<Api, "find">,
  recorded: readonly JsonObject[],
): Promise<Acquaintance[]> {
  const all = recorded
    .map((one) => ({
      object: objectAt(one, "inputs"),
      uid: textAt(one, "outputs", "metadata", "uid"),
    }))
    .filter(({ object }) => lasting.includes(kindOf(object)));
  const sets = all.filter(({ object }) => isFrontEnd(object));
  return Promise.all(
    sets.map(async (set) => {
      const name = nameOf(set.object) ?? "";
      const found = await comparedWith(api, set);
      if (found === "unknown") return { name, isOwn: undefined, isAway: false };
      if (found === "same") return { name, isOwn: true, isAway: false };
      // Somebody may have made one of them anew, or deleted it.
      const beside = all.filter(({ object }) => placeOf(object) === placeOf(set.object));
      const others = await Promise.all(beside.map((one) => comparedWith(api, one)));
      const isThere = others.includes("same");
      const isAway = found === "missing" && !isThere && !others.includes("unknown");
      return { name, isOwn: found === "missing" ? undefined : isThere, isAway };
    }),
  );
}

/** Says that the cluster has another cloud than the stack: Pulumi would change or delete it. */
export function otherCloud(
  { name }: Acquaintance,
  { command, stack }: Pick<Request, "command"> & { readonly stack: string },
): string {
  const lead = `This cluster has another front-end ${name} than stack "${stack}" has made.`;
  const restored = "this whole cluster was restored from a backup";
  return command === "refresh"
    ? `${lead} Go on only if ${restored}.`
    : `${lead} Choose the stack's cluster, by KUBECONFIG or kubectl config use-context. Only if ${restored}, run ${commandName} ${shell`refresh --stack ${stack}`} first.`;
}

/** The namespace of an object, or the one that it is. */
function placeOf(object: JsonObject): string | undefined {
  return kindOf(object) === "Namespace" ? nameOf(object) : namespaceOf(object);
}

/** The cluster's object beside the one in the state; "unknown" where the state has no number, or the cluster doesn't answer. */
async function comparedWith(
  api: Pick<Api, "find">,
  { object, uid }: Recorded,
): Promise<"missing" | "other" | "same" | "unknown"> {
  if (uid === undefined) return "unknown";
  try {
    const live = await api.find(addressOf(object));
    if (live === undefined) return "missing";
    return textAt(live, "metadata", "uid") === uid ? "same" : "other";
  } catch {
    return "unknown";
  }
}
