import { setTimeout as sleep } from "node:timers/promises";
import {
  type OnedAccess,
  callAsOneadmin,
  callOned,
  type RpcValue,
} from "../../image/support/xmlRpc";
import type { Timeline } from "../nodeFaults/timeline";
import { eventually } from "../util/eventually";

/** A kind of object. Each has its own pool and lock in oned, so one kind can be blocked while the others work. */
interface ObjectKind {
  /** The XML element of one object in the pool. */
  readonly element: string;
  readonly allocate: (name: string) => readonly RpcValue[];
  /** Arguments that list the whole pool. */
  readonly filter: readonly RpcValue[];
}

const everything = [-2, -1, -1];

const objectKinds = {
  user: { element: "USER", allocate: (name) => [name, "a-password", "core", []], filter: [] },
  template: { element: "VMTEMPLATE", allocate: (name) => [`NAME=${name}`], filter: everything },
  document: {
    element: "DOCUMENT",
    allocate: (name) => [`NAME=${name}`, 999],
    filter: [...everything, 999],
  },
  group: { element: "GROUP", allocate: (name) => [name], filter: [] },
  cluster: { element: "CLUSTER", allocate: (name) => [name], filter: [] },
  secgroup: { element: "SECURITY_GROUP", allocate: (name) => [`NAME=${name}`], filter: everything },
  vn: {
    element: "VNET",
    allocate: (name) => [`NAME=${name}\nVN_MAD=bridge`, -1],
    filter: everything,
  },
  vm: {
    element: "VM",
    allocate: (name) => [`NAME=${name}\nCPU=1\nMEMORY=64`, true],
    filter: [...everything, -1],
  },
} satisfies Record<string, ObjectKind>;

/** The name of a kind of object in oned's API. */
export type KindName = keyof typeof objectKinds;

/** Every kind that `Writers` can create. The stand-in for oned only knows users. */
export const allKinds = Object.keys(objectKinds) as KindName[];

interface Acknowledgement {
  readonly kind: KindName;
  readonly name: string;
  readonly id: string;
  readonly sent: number;
  readonly time: number;
}

interface FailedWrite {
  readonly sent: number;
  readonly ended: number;
  readonly error: string;
}

interface WriterOptions {
  /** Prefix of the objects' names. */
  readonly prefix?: string;
  /** Milliseconds between the calls of `start`. Each writes four log records, which a returning replica has to catch up on. */
  readonly interval?: number;
  /** Seconds after which a call of `start` is abandoned. Default: 2, because calls to a lost node never end. */
  readonly timeout?: number;
  readonly timeline?: Timeline;
}

const timeoutSeconds = 3;

/** Milliseconds for which a leader that hands over may still answer reads without its successor's writes. */
const handoverMs = 2000;

/** oned's error code NO_EXISTS. */
const missingCode = 1024;

/** The maximum number of calls that `start` has in flight. */
const maxCalls = 5;

/** Clients that continuously create objects, and record what oned acknowledged. */
export class Writers {
  readonly acknowledged: Acknowledgement[] = [];
  /** The acknowledged objects that a later read of `startReading` didn't find. */
  readonly outdatedReads: string[] = [];
  private readonly failedWrites: FailedWrite[] = [];
  private readonly calls = new Set<Promise<unknown>>();
  private readonly prefix: string;
  private count = 0;
  private timer: NodeJS.Timeout | undefined;
  private readTimer: NodeJS.Timeout | undefined;
  private lastError = "";

  constructor(
    private readonly access: OnedAccess,
    private readonly options: WriterOptions = {},
  ) {
    this.prefix = options.prefix ?? `w${Date.now().toString(36)}`;
  }

  /** Number of writes that oned didn't acknowledge. */
  get failures(): number {
    return this.failedWrites.length;
  }

  /** Starts creating users, with a few calls in flight at most, and waits for the first acknowledgement. */
  async start(): Promise<void> {
    this.timer = setInterval(() => {
      if (this.calls.size < maxCalls) this.track(this.write("user", this.options.timeout ?? 2));
    }, this.options.interval ?? 500);
    await this.advance(1);
  }

  /** Starts creating these kinds in turn, one object every so many milliseconds, whatever happens to earlier calls. */
  startAtFixedRate(kinds: readonly KindName[], milliseconds: number): void {
    let turn = 0;
    this.timer = setInterval(() => {
      this.track(this.write(kinds[turn++ % kinds.length] ?? "user"));
    }, milliseconds);
  }

  /** Starts reading recently acknowledged objects back. */
  startReading(): void {
    this.readTimer = setInterval(() => {
      const object = this.acknowledged.filter(({ time }) => time < Date.now() - handoverMs).at(-1);
      if (object !== undefined) this.track(this.readBack(object));
    }, 250);
  }

  /** Waits until oned has acknowledged `count` more objects. */
  advance(count: number): Promise<void> {
    const goal = this.acknowledged.length + count;
    const isReached = (): Promise<boolean> => Promise.resolve(this.acknowledged.length >= goal);
    return eventually("writes are acknowledged", isReached, 120, 50).catch((error: unknown) => {
      throw new Error(`${String(error)}. Last failed write: ${this.lastError}`, { cause: error });
    });
  }

  /** Stops writing and waits for the calls in flight. */
  async stop(): Promise<void> {
    clearInterval(this.timer);
    clearInterval(this.readTimer);
    await Promise.all(this.calls);
  }

  /** Creates one object of each kind, with retries, and returns the time at which the last one was acknowledged. */
  async writeEach(kinds: readonly KindName[], seconds: number): Promise<number> {
    const deadline = Date.now() + seconds * 1000;
    const retry = async (kind: KindName, timeout: number): Promise<void> => {
      while (!(await this.write(kind, timeout))) {
        if (Date.now() > deadline) {
          throw new Error(`no ${kind} was created within ${seconds} s: ${this.lastError}`);
        }
        await sleep(250);
      }
    };
    // Calls to a lost node only end by their timeout. Once one has worked, impatient retries would only pile up in oned.
    const [first = "user", ...others] = kinds;
    await retry(first, timeoutSeconds);
    await Promise.all(others.map((kind) => retry(kind, 10)));
    return Date.now();
  }

  /** Returns the longest time without an acknowledgement between then and now, in seconds. */
  measureLongestPause(since: number): number {
    const first = this.acknowledged[0]?.time ?? Date.now();
    return Math.max((first - since) / 1000, ...this.listGaps(since, Date.now()), 0);
  }

  /** Returns the gaps of more than a second between acknowledgements that ended after `time`, in seconds. */
  listPausesSince(time: number): readonly number[] {
    return this.listGaps(time).filter((length) => length > 1);
  }

  /**
   * Describes each outage after `time`: failed writes between which no write was both sent and acknowledged. The calls that are in
   * flight when oned stops or starts thus belong to one outage, in whichever order they end.
   */
  listOutagesSince(time: number): readonly string[] {
    const failed = this.failedWrites.filter(({ ended }) => ended > time);
    failed.sort((a, b) => a.sent - b.sent);
    const beginsOutage = ({ sent }: FailedWrite, index: number): boolean => {
      const previous = failed[index - 1];
      if (previous === undefined) return true;
      return this.acknowledged.some((each) => each.sent > previous.sent && each.time < sent);
    };
    return failed
      .filter(beginsOutage)
      .map(({ sent, ended, error }) => `${sent - time} to ${ended - time} ms: ${error}`);
  }

  /** Keeps only the first `count` acknowledgements, because no backup contains the later ones. */
  forgetAfter(count: number): void {
    this.acknowledged.length = count;
  }

  /** Deletes the acknowledged users, because a long run creates thousands. */
  async clean(): Promise<void> {
    for (const { id } of this.acknowledged.filter(({ kind }) => kind === "user")) {
      await callAsOneadmin(this.access, "user.delete", Number(id));
    }
    this.forgetAfter(0);
  }

  /** Lists the objects that were acknowledged before a time and are missing at an address. Followers list their own database. */
  async findLost(address = this.access.address, before = Date.now()): Promise<string[]> {
    const expected = this.acknowledged.filter(({ time }) => time <= before);
    const lost: string[] = [];
    for (const kind of new Set(expected.map((object) => object.kind))) {
      const access = { ...this.access, address };
      const { element, filter } = objectKinds[kind];
      const readPool = () => callAsOneadmin(access, `${kind}pool.info`, ...filter);
      // The responding pod may have just lost the leadership.
      const pool = await readPool().catch(() => sleep(10_000).then(readPool));
      const found = pool.matchAll(new RegExp(`<${element}><ID>(\\d+)</ID>.*?<NAME>([^<]*)<`, "gs"));
      const present = new Set([...found].map(([, id = "", name = ""]) => `${id} ${name}`));
      const missing = expected.filter(
        (object) => object.kind === kind && !present.has(`${object.id} ${object.name}`),
      );
      lost.push(...missing.map(({ id, name }) => `${kind} ${id} (${name})`));
    }
    return lost;
  }

  private listGaps(since: number, ...later: readonly number[]): number[] {
    const times = [...this.acknowledged.map(({ time }) => time), ...later];
    return times.map(
      (time, index) => (time > since ? time - (times[index - 1] ?? time) : 0) / 1000,
    );
  }

  private track(call: Promise<unknown>): void {
    this.calls.add(call);
    void call.finally(() => this.calls.delete(call));
  }

  private async readBack({ kind, id }: Acknowledgement): Promise<void> {
    const { address = "", password, caCertificate } = this.access;
    const params = [`oneadmin:${password}`, Number(id)];
    // A read that gets no answer during a fault isn't outdated.
    const response = await callOned(
      address,
      `one.${kind}.info`,
      params,
      timeoutSeconds,
      caCertificate,
    ).catch(() => undefined);
    if (response?.code !== missingCode) return;
    this.outdatedReads.push(`${kind} ${id}`);
    this.options.timeline?.record("client", `outdated read of ${kind} ${id}`);
  }

  private async write(kind: KindName, seconds = timeoutSeconds): Promise<boolean> {
    const name = `${this.prefix}-${++this.count}`;
    const access = { ...this.access, seconds };
    const sent = Date.now();
    const record = (outcome: string): void =>
      this.options.timeline?.record("client", `${kind} after ${Date.now() - sent} ms: ${outcome}`);
    try {
      const id = await callAsOneadmin(
        access,
        `${kind}.allocate`,
        ...objectKinds[kind].allocate(name),
      );
      this.acknowledged.push({ kind, name, id, sent, time: Date.now() });
      record("created");
      return true;
    } catch (error) {
      this.lastError = String(error);
      this.failedWrites.push({ sent, ended: Date.now(), error: this.lastError });
      record(this.lastError);
      return false;
    }
  }
}
