import { getDataClaimName } from "../../../components/kubernetes";
import type { KubeApi } from "../kubernetes/client";
import { getInstanceName } from "../kubernetes/frontEnd";
import type { KubeObject } from "../kubernetes/kinds";
import { getName, getNamespace } from "../kubernetes/objects";

// System namespaces that exist in a new cluster.
const systemNamespace = /^(kube-.*|kubernetes-dashboard|local-path-storage)$/;

// Workload kinds to look for. Pods aren't enough: an idle CronJob or a Deployment scaled to zero has none.
const workloadKinds = [
  ["v1", "Pod"],
  ["v1", "PersistentVolumeClaim"],
  ["batch/v1", "CronJob"],
  ["apps/v1", "Deployment"],
  ["apps/v1", "StatefulSet"],
] as const;

/** Lists the namespaces other than `namespace` that have workloads or PVCs, and any further retained volumes. */
export async function listWorkloadNamespaces(
  api: Pick<KubeApi, "list">,
  namespace: string,
): Promise<string[]> {
  const [volumes, ...objects] = await Promise.all([
    api.list("v1", "PersistentVolume"),
    ...workloadKinds.map(([version, kind]) => api.list(version, kind)),
  ]);
  const names = objects.flat().map((object) => getNamespace(object) ?? "");
  const others = names.filter((name) => name !== namespace && !systemNamespace.test(name));
  const retained = volumes
    .filter((volume) => volume.spec?.persistentVolumeReclaimPolicy === "Retain")
    .flatMap((volume) => volume.spec?.claimRef?.namespace || [])
    .filter((name) => !others.includes(name))
    .map((name) => `a retained volume of ${name}`);
  return [...new Set([...others, ...retained])].sort();
}

/** Lists the workloads and PVCs in a namespace that belong to none of the given front-ends, such as "Pod shop-0". */
export async function listUnrelatedWorkloads(
  api: Pick<KubeApi, "list">,
  namespace: string,
  frontEnds: readonly string[],
): Promise<string[]> {
  const found = workloadKinds.map(async ([version, kind]) => {
    const objects = await api.list(version, kind, namespace);
    const others = objects.filter((object) => !frontEnds.some((name) => belongsTo(object, name)));
    return others.map((object) => `${kind} ${getName(object) ?? ""}`);
  });
  return (await Promise.all(found)).flat();
}

/** Returns true if an object belongs to a front-end, by label or, for PVCs without labels, by name. */
function belongsTo(object: KubeObject, frontEnd: string): boolean {
  const prefixes = [frontEnd, `${frontEnd}-database`].map((name) =>
    getDataClaimName(name).slice(0, -1),
  );
  const [, prefix] = /^(.*-)\d+$/.exec(getName(object) ?? "") ?? [];
  return (
    getInstanceName(object) === frontEnd || (prefix !== undefined && prefixes.includes(prefix))
  );
}
