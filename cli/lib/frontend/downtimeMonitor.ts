import { setTimeout } from "node:timers/promises";
import type { Api } from "../kubernetes/client";
import { instanceOf, isFrontEnd, leads } from "../kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { isReady } from "../kubernetes/podStatus";
import { type JsonObject, objectAt, textAt } from "../util/json";

/** What an update did to the pods of a front-end. */
export interface Absence {
  /** Name of the front-end. */
  readonly name: string;
  /** Its first pod is another one, or all of them were away for a while. */
  readonly restarted: boolean;
  /** The longest time without a pod that is ready and leads. */
  readonly seconds: number;
}

/**
 * Looks at the front-ends among a state's resources while an update goes on. The function that it returns ends that, and
 * tells what it saw. One that didn't answer before can't go away.
 */
export async function watchFrontEnds(
  api: Api,
  resources: readonly JsonObject[],
): Promise<() => Promise<Absence[]>> {
  const stopping = new AbortController();
  const sets = resources.map((one) => objectAt(one, "inputs")).filter(isFrontEnd);
  const watched = sets.map(async (set) => {
    const pods = await podsOf(api, set);
    if (!isAnswered(pods)) return [];
    return [{ set, first: uidOfFirst(pods), away: longestAbsence(api, set, stopping.signal) }];
  });
  const begun = (await Promise.all(watched)).flat();
  return () => {
    stopping.abort();
    const ended = begun.map(async ({ set, first, away }) => {
      const seconds = await away;
      const restarted = uidOfFirst(await podsOf(api, set)) !== first;
      return { name: nameOf(set) ?? "", restarted, seconds };
    });
    return Promise.all(ended);
  };
}

async function longestAbsence(api: Api, set: JsonObject, signal: AbortSignal): Promise<number> {
  let [lastReady, longest] = [performance.now(), 0];
  while (!signal.aborted) {
    try {
      const pods = await podsOf(api, set);
      const now = performance.now();
      if (isAnswered(pods)) lastReady = now;
      longest = Math.max(longest, now - lastReady);
    } catch {
      // The cluster doesn't answer for a moment, which says nothing about the front-end.
    }
    await setTimeout(500, undefined, { signal }).catch(() => undefined);
  }
  return longest / 1000;
}

/** True if a pod answers to clients. Of several, those that only stand by are ready, too. */
function isAnswered(pods: readonly JsonObject[]): boolean {
  // One that ends counts as ready until Kubernetes asks it again. Of several, it goes on until it has handed the lead over.
  const isEnding = (pod: JsonObject): boolean =>
    pods.length === 1 && textAt(pod, "metadata", "deletionTimestamp") !== undefined;
  return pods.some((pod) => isReady(pod) && leads(pod) && !isEnding(pod));
}

async function podsOf(api: Api, set: JsonObject): Promise<JsonObject[]> {
  const name = nameOf(set) ?? "";
  const pods = await api.list("v1", "Pod", namespaceOf(set) ?? "default");
  const isMember = new RegExp(`^${name}-\\d+$`);
  return pods.filter((pod) => instanceOf(pod) === name && isMember.test(nameOf(pod) ?? ""));
}

function uidOfFirst(pods: readonly JsonObject[]): string | undefined {
  const first = pods.find((pod) => nameOf(pod)?.endsWith("-0"));
  return textAt(first, "metadata", "uid");
}
