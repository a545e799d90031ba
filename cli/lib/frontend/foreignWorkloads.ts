import { claimName } from "../../../components/kubernetes";
import type { Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { type JsonObject, textAt } from "../util/json";

// System namespaces that exist in a new cluster.
const systemNamespace = /^(kube-.*|kubernetes-dashboard|local-path-storage)$/;

// Controllers count too: a CronJob between runs or a workload scaled to zero has no pods.
const workloadKinds = [
  ["v1", "Pod"],
  ["v1", "PersistentVolumeClaim"],
  ["batch/v1", "CronJob"],
  ["apps/v1", "Deployment"],
  ["apps/v1", "StatefulSet"],
] as const;

/** Lists the namespaces other than `namespace` that have workloads or PVCs, and any further retained volumes. */
export async function otherTenants(api: Pick<Api, "list">, namespace: string): Promise<string[]> {
  const [volumes, ...objects] = await Promise.all([
    api.list("v1", "PersistentVolume"),
    ...workloadKinds.map(([version, kind]) => api.list(version, kind)),
  ]);
  const names = objects.flat().map((object) => namespaceOf(object) ?? "");
  const others = names.filter((name) => name !== namespace && !systemNamespace.test(name));
  const retained = volumes
    .filter((volume) => textAt(volume, "spec", "persistentVolumeReclaimPolicy") === "Retain")
    .flatMap((volume) => textAt(volume, "spec", "claimRef", "namespace") ?? [])
    .filter((name) => !others.includes(name))
    .map((name) => `a retained volume of ${name}`);
  return [...new Set([...others, ...retained])].sort();
}

/** Lists the workloads and PVCs in a namespace that belong to none of the given front-ends, such as "Pod shop-0". */
export async function foreignIn(
  api: Pick<Api, "list">,
  namespace: string,
  frontEnds: readonly string[],
): Promise<string[]> {
  const found = workloadKinds.map(async ([version, kind]) => {
    const objects = await api.list(version, kind, namespace);
    const others = objects.filter((object) => !frontEnds.some((name) => belongsTo(object, name)));
    return others.map((object) => `${kind} ${nameOf(object) ?? ""}`);
  });
  return (await Promise.all(found)).flat();
}

/** Matches by label or by name, because PVCs created by a StatefulSet may have no labels. */
function belongsTo(object: JsonObject, frontEnd: string): boolean {
  const prefixes = [frontEnd, `${frontEnd}-database`].map((name) => claimName(name).slice(0, -1));
  const [, prefix] = /^(.*-)\d+$/.exec(nameOf(object) ?? "") ?? [];
  return instanceOf(object) === frontEnd || (prefix !== undefined && prefixes.includes(prefix));
}
