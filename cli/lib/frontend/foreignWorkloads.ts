import { claimName } from "../../../components/kubernetes";
import type { Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { type JsonObject, textAt } from "../util/json";

// Namespaces of what runs in each new cluster.
const ofCluster = /^(kube-.*|kubernetes-dashboard|local-path-storage)$/;

// What makes pods has none while it waits for its time, or is scaled down.
const makers = [
  ["batch/v1", "CronJob"],
  ["apps/v1", "Deployment"],
  ["apps/v1", "StatefulSet"],
] as const;
const users = [["v1", "Pod"], ["v1", "PersistentVolumeClaim"], ...makers] as const;

/** Namespaces beside one's own in which somebody runs or stores something, and volumes that are to outlive theirs. */
export async function otherTenants(api: Pick<Api, "list">, own: string): Promise<string[]> {
  const [volumes = [], ...objects] = await Promise.all(
    [["v1", "PersistentVolume"] as const, ...users].map(([version, kind]) =>
      api.list(version, kind),
    ),
  );
  const names = objects.flat().map((object) => namespaceOf(object) ?? "");
  const others = names.filter((name) => name !== own && !ofCluster.test(name));
  const kept = volumes
    .flatMap((volume) => keptFor(volume) ?? [])
    .filter((name) => !others.includes(name))
    .map((name) => `a kept volume of ${name}`);
  return [...new Set([...others, ...kept])].sort();
}

/** The namespace whose data a volume keeps when its claim is gone; undefined if the cluster then deletes the volume. */
function keptFor(volume: JsonObject): string | undefined {
  const isKept = textAt(volume, "spec", "persistentVolumeReclaimPolicy") === "Retain";
  return isKept ? textAt(volume, "spec", "claimRef", "namespace") : undefined;
}

/** What runs or stores something in a namespace and belongs to none of these front-ends, such as "Pod shop-0". */
export async function foreignIn(
  api: Pick<Api, "list">,
  namespace: string,
  frontEnds: readonly string[],
): Promise<string[]> {
  const found = users.map(async ([version, kind]) => {
    const objects = await api.list(version, kind, namespace);
    const others = objects.filter((one) => !frontEnds.some((name) => isOf(one, name)));
    return others.map((one) => `${kind} ${nameOf(one) ?? ""}`);
  });
  return (await Promise.all(found)).flat();
}

/** A claim that a StatefulSet has made has no labels. */
function isOf(object: JsonObject, frontEnd: string): boolean {
  const claims = [frontEnd, `${frontEnd}-database`].map((set) => claimName(set).slice(0, -1));
  const [, set] = /^(.*-)\d+$/.exec(nameOf(object) ?? "") ?? [];
  return instanceOf(object) === frontEnd || (set !== undefined && claims.includes(set));
}
