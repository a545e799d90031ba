import { setTimeout as sleep } from "node:timers/promises";
import { type OnedAccess, callAsOneadmin } from "../../image/support/xmlRpc";
import { eventually } from "../image/docker";

/** A user whose creation oned has acknowledged. */
interface Acknowledged {
  readonly id: number;
  readonly name: string;
  /** Time of the acknowledgement in epoch milliseconds. */
  readonly at: number;
}

/** The maximum number of calls in flight. */
const maxCalls = 5;

/** Clients that continuously create users and record which ones oned has acknowledged. */
export class Writers {
  readonly acknowledged: Acknowledged[] = [];
  private readonly calls = new Set<Promise<void>>();
  private number = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly access: OnedAccess,
    /** Prefix of the user names. */
    private readonly prefix = "user",
    /**
     * Milliseconds between two calls. Each call writes four log records, which a returning replica has to catch up on.
     */
    private readonly pause = 500,
  ) {}

  /** Starts writing, ignoring failed calls, and waits for the first acknowledgement. */
  async start(): Promise<void> {
    this.timer = setInterval(() => {
      if (this.calls.size === maxCalls) return;
      const call = this.attempt().finally(() => this.calls.delete(call));
      this.calls.add(call);
    }, this.pause);
    await this.advance(1);
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all(this.calls);
  }

  /** Waits until oned has acknowledged `count` more users. */
  advance(count: number): Promise<void> {
    const goal = this.acknowledged.length + count;
    const isReached = (): Promise<boolean> => Promise.resolve(this.acknowledged.length >= goal);
    return eventually("writes are acknowledged", isReached, 120, 50);
  }

  /** Returns the gaps of more than a second between acknowledgements that ended after `time`, in seconds. */
  listPausesSince(time: number): readonly number[] {
    const times = this.acknowledged.map(({ at }) => at);
    const pauses = times.map((at, index) => (at > time ? at - (times[index - 1] ?? at) : 0) / 1000);
    return pauses.filter((length) => length > 1);
  }

  /** Keeps only the first `count` acknowledgements, because no backup contains the later ones. */
  forgetAfter(count: number): void {
    this.acknowledged.length = count;
  }

  /** Lists the acknowledged users that are missing at an address, by default the front-end's. */
  async findLost(address = this.access.address): Promise<string[]> {
    const expected = this.acknowledged.map(({ id, name }) => `${name} (${id})`);
    const readPool = () => callAsOneadmin({ ...this.access, address }, "userpool.info");
    // The responding pod may have just lost the leadership.
    const pool = await readPool().catch(() => sleep(10_000).then(readPool));
    const all = pool.matchAll(/<USER><ID>(\d+)<.*?<NAME>(.*?)</gs);
    const present = new Set([...all].map(([, id = "", name = ""]) => `${name} (${id})`));
    return expected.filter((user) => !present.has(user));
  }

  /** Deletes the acknowledged users, because a long run creates thousands. */
  async clean(): Promise<void> {
    for (const { id } of this.acknowledged) await callAsOneadmin(this.access, "user.delete", id);
    this.forgetAfter(0);
  }

  private async attempt(): Promise<void> {
    const name = `${this.prefix}-${++this.number}`;
    const access = { ...this.access, seconds: 2 };
    const allocation = callAsOneadmin(access, "user.allocate", name, "a-password", "core", []);
    await allocation.then(
      (id) => this.acknowledged.push({ id: Number(id), name, at: Date.now() }),
      () => undefined,
    );
  }
}
