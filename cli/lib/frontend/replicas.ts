import { describeOutage, readReplicas, type Replica } from "../../../components/replicas";
import { type Address, type Api, ApiError } from "../kubernetes/client";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { inOneLine } from "../terminal/output";
import { type JsonObject, valueAt } from "../util/json";

type Reader = Pick<Api, "find" | "list">;

/** Reads the live state of the replicas of a front-end's StatefulSet. */
export function readReplicasOf(api: Reader, statefulSet: JsonObject): Promise<Replica[]> {
  return readReplicas(api, {
    name: nameOf(statefulSet) ?? "",
    namespace: namespaceOf(statefulSet) ?? "default",
    replicas: Number(valueAt(statefulSet, "spec", "replicas") ?? 1),
  });
}

/**
 * Warns about the unavailable replicas of a front-end before a command runs in one of its pods.
 *
 * @throws if the node of that pod is down, because the API server would only give up after 30 seconds
 */
export async function checkReplicas(
  api: Reader,
  { name, pod }: { readonly name: string; readonly pod: Address },
  warn: (text: string) => void,
): Promise<void> {
  const replicas = await findReplicas(api, name, pod.namespace);
  const describe = (replica: Replica): string => inOneLine(describeOutage(replica) ?? "");
  const unavailable = replicas.filter(({ outage }) => outage !== undefined);
  if (
    unavailable.some((replica) => replica.name === pod.name && replica.outage?.cause === "nodeDown")
  ) {
    throw new Error(
      [`Front-end ${name} can't be reached.`, ...unavailable.map(describe)].join("\n"),
    );
  }
  if (replicas.length < 2) return;
  for (const replica of unavailable) warn(`Warning: ${describe(replica)}`);
}

/** Reads the replicas of a front-end by its name. Returns none if it isn't deployed, or if the user may only run commands. */
export async function findReplicas(
  api: Reader,
  name: string,
  namespace?: string,
): Promise<Replica[]> {
  try {
    const live = await api.find({ apiVersion: "apps/v1", kind: "StatefulSet", name, namespace });
    return live === undefined ? [] : await readReplicasOf(api, live);
  } catch (error) {
    if (error instanceof ApiError && error.code === 403) return [];
    throw error;
  }
}

/** Explains that a bundled database limits the availability of a front-end with several replicas. */
export function describeBundledDatabase(name: string): string {
  return `The failure of the node of pod ${name}-database-0 would stop the API, because all replicas use that database server. Use SQLite or an external database cluster.`;
}
