// The first lines of `status`. They need only the API server, so they appear before Pulumi and the program have run.
import { formatKubeContext, type KubeContext } from "../../../components/kubeClient";
import { readStatefulSetReplicas } from "../../lib/frontend/replicas";
import { type KubeApi, toObjectRef } from "../../lib/kubernetes/client";
import type { StatefulSet } from "../../lib/kubernetes/kinds";
import { getObjectKey } from "../../lib/kubernetes/objects";
import { toSingleLine } from "../../lib/terminal/output";

/** The health of a stack's front-ends. */
export interface Health {
  /** Names the stack and its cluster, with a line for each deployed front-end. */
  readonly text: string;
  /** Identifies the cluster and the front-ends that the text describes. */
  readonly location: { readonly cluster: string; readonly frontEnds: readonly StatefulSet[] };
}

/** Reads the health of the front-ends with these StatefulSets. */
export async function readHealth(
  stack: string,
  { api, login }: { readonly api: KubeApi; readonly login: KubeContext },
  statefulSets: readonly StatefulSet[],
): Promise<Health> {
  const found = await Promise.all(statefulSets.map((object) => api.find(toObjectRef(object))));
  const deployed = found.filter((object) => object !== undefined);
  const lines = await Promise.all(deployed.map((object) => describeHealth(api, object)));
  const frontEnds = deployed.map((object): StatefulSet => ({
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { ...getObjectKey(object), uid: object.metadata?.uid ?? "" },
  }));
  return {
    text: `Stack ${stack}, ${formatKubeContext(login)}\n${lines.join("")}\n`,
    location: { cluster: formatKubeContext(login), frontEnds },
  };
}

async function describeHealth(api: KubeApi, statefulSet: StatefulSet): Promise<string> {
  const { name, namespace } = getObjectKey(statefulSet);
  const replicas = await readStatefulSetReplicas(api, statefulSet);
  const outages = replicas.flatMap(({ name: pod, outage }) =>
    outage === undefined ? [] : [`${pod}: ${outage.reason}`],
  );
  const leader = replicas.find(({ isLeader }) => isLeader)?.name;
  const parts = [
    `${replicas.length - outages.length} of ${replicas.length} pods ready`,
    ...(replicas.length > 1 ? [leader === undefined ? "no leader" : `leader ${leader}`] : []),
    ...outages,
  ];
  return `Health of ${namespace}/${name}: ${toSingleLine(parts.join("; "))}\n`;
}
