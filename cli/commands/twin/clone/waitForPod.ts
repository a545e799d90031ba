import { setTimeout as sleep } from "node:timers/promises";
import type { JsonObject } from "../../../lib/util/json";
import type { User } from "../interrupt";

// What is over after some seconds isn't worth a word. A cluster may add a node, and a registry may come back.
const [shortest, longest] = [5, 300];

/** Patience with a pod that can't start. */
export class Patience {
  private since: number | undefined;
  private readonly said = new Set<string>();

  constructor(private readonly say: User["say"]) {}

  /** Says once what keeps the pod from starting, and throws if that lasts too long. `now` is in milliseconds. */
  bear(obstacle: string | undefined, now = performance.now()): void {
    if (obstacle === undefined) {
      this.since = undefined;
      return;
    }
    this.since ??= now;
    const seconds = (now - this.since) / 1000;
    if (seconds >= longest) throw new Error(`The copy can't start: ${obstacle}`);
    if (seconds < shortest || this.said.has(obstacle)) return;
    this.said.add(obstacle);
    this.say(`The copy waits: ${obstacle}`);
  }
}

/** Looks until there is a pod. Before that, a look says what keeps it from starting, if anything does. */
export async function awaitedPod(
  { say, signal }: User,
  look: () => Promise<JsonObject | string | undefined>,
): Promise<JsonObject> {
  const patience = new Patience(say);
  for (;;) {
    signal.throwIfAborted();
    const found = await look();
    if (typeof found === "object") return found;
    patience.bear(found);
    await sleep(500);
  }
}
