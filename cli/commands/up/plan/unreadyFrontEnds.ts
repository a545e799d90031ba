import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { instanceOf, isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../../../lib/kubernetes/objectMeta";
import { isReady, problemOf } from "../../../lib/kubernetes/podStatus";
import { inOneLine } from "../../../lib/terminal/output";
import { type JsonObject, objectAt } from "../../../lib/util/json";

/** Says which front-ends of a state don't answer before the update, and why: what is said of a restart then means little. */
export async function standstills(
  api: Pick<Api, "find" | "list">,
  recorded: readonly JsonObject[],
): Promise<string[]> {
  const sets = recorded.map((one) => objectAt(one, "inputs")).filter(isFrontEnd);
  const found = sets.map(async (set) => {
    const name = nameOf(set) ?? "";
    const all = await api.list("v1", "Pod", namespaceOf(set) ?? "default");
    const isMember = new RegExp(`^${name}-\\d+$`);
    const pods = all.filter((pod) => instanceOf(pod) === name && isMember.test(nameOf(pod) ?? ""));
    const [first] = pods;
    if (first === undefined && (await api.find(addressOf(set))) === undefined) {
      return [
        `Front-end ${name} is in the state, and no longer in the cluster. \`up --refresh\` makes it again. If it runs in another cluster, choose that one.`,
      ];
    }
    if (first === undefined || pods.some(isReady)) return [];
    const { container = "", text = "" } = problemOf(first) ?? {};
    const lead = container === "" || text.includes(container) ? "" : `${container}: `;
    return [`Front-end ${name} doesn't answer now: ${lead}${inOneLine(text)}`];
  });
  return (await Promise.all(found)).flat();
}
