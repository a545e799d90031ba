import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { instanceOf, isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../../../lib/kubernetes/objectMeta";
import { isReady, problemOf } from "../../../lib/kubernetes/podStatus";
import { inOneLine } from "../../../lib/terminal/output";
import { type JsonObject, objectAt } from "../../../lib/util/json";

/**
 * Describes each front-end that is already down before the update, because the plan's downtime estimate then means
 * little.
 */
export async function standstills(
  api: Pick<Api, "find" | "list">,
  stateResources: readonly JsonObject[],
): Promise<string[]> {
  const statefulSets = stateResources
    .map((resource) => objectAt(resource, "inputs"))
    .filter(isFrontEnd);
  const messages = statefulSets.map(async (statefulSet) => {
    const name = nameOf(statefulSet) ?? "";
    const namespacePods = await api.list("v1", "Pod", namespaceOf(statefulSet) ?? "default");
    const podName = new RegExp(`^${name}-\\d+$`);
    const pods = namespacePods.filter(
      (pod) => instanceOf(pod) === name && podName.test(nameOf(pod) ?? ""),
    );
    const [first] = pods;
    if (first === undefined && (await api.find(addressOf(statefulSet))) === undefined) {
      return [
        `Front-end ${name} is in the state but not in the cluster. Run \`up --refresh\` to recreate it. If it runs in another cluster, select that cluster.`,
      ];
    }
    if (first === undefined || pods.some(isReady)) return [];
    const { container = "", text = "" } = problemOf(first) ?? {};
    const prefix = container === "" || text.includes(container) ? "" : `${container}: `;
    return [`Front-end ${name} is not ready: ${prefix}${inOneLine(text)}`];
  });
  return (await Promise.all(messages)).flat();
}
