import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { callOned } from "../../../image/support/xmlRpc";
import type { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { eventually } from "../../../support/util/eventually";

/** An API call with serveradmin's secret, which is the daemons' only credential. `userId` is -1 if the login failed. */
export interface LoggedCall {
  readonly userId: number;
  readonly method: string;
  readonly ok: boolean;
}

/** Follows oned's log, which names the user and, in this cloud, the session of every API call. */
export class OnedLog {
  private readonly follower: ChildProcess;
  private readonly lines: string[] = [];
  private readonly pending = new Set<string>();
  private lastCall = "";
  private mixedLines = 0;
  private marker = 900_000;

  constructor(private readonly frontEnd: TestFrontEnd) {
    const { namespace, pod } = frontEnd;
    const args = ["logs", "-f", "--tail=1", "-n", namespace, pod, "-c", "oned"];
    const follower = spawn("kubectl", args, { stdio: ["ignore", "pipe", "inherit"] });
    createInterface(follower.stdout).on("line", (line) => this.lines.push(line));
    this.follower = follower;
  }

  /** Returns the result of `work`, and the calls that oned answered meanwhile. */
  async record<T>(work: () => Promise<T>): Promise<[T, LoggedCall[]]> {
    await this.drain();
    const result = await work();
    return [result, await this.drain()];
  }

  /** Like `record`, but repeats `work` while oned has mixed entries of its log, which hides their calls. */
  async recordLegibly<T>(work: () => Promise<T>): Promise<[T, LoggedCall[]]> {
    for (let attempt = 1; ; attempt++) {
      const before = this.mixedLines;
      const recorded = await this.record(work);
      if (this.mixedLines === before || attempt === 5) return recorded;
    }
  }

  async stop(): Promise<void> {
    if (this.follower.kill()) await once(this.follower, "exit");
  }

  /** Reads the log up to a call that marks the present. */
  private async drain(): Promise<LoggedCall[]> {
    const { address = "", password } = this.frontEnd;
    const marker = ++this.marker;
    const hasArrived = async () => {
      await callOned(address, "one.hook.info", [`oneadmin:${password}`, marker]);
      return this.lines.some((line) => line.includes(`[${marker}]`));
    };
    await eventually("oned's log is up to date", hasArrived, 30, 30);
    return this.lines.splice(0).flatMap((line) => this.parse(line));
  }

  /** A call has two entries with the same random number. The first ends with the session, and the second has the result. */
  private parse(line: string): LoggedCall[] {
    const [, number, id, method, result] =
      /Req:(\d+) (?:UID:(\S*) )?(\S+)(?: result (\w+))?/.exec(line) ?? [];
    // oned's threads log without a lock, and now and then mix two entries.
    if (/Req:.*Req:|:\d\d 2\d{3}.*:\d\d 2\d{3}/.test(line)) {
      this.lastCall = "";
      this.mixedLines += 1;
      return [];
    }
    // The first entry spans several lines if a parameter does.
    if (method !== undefined) this.lastCall = `${number} ${method}`;
    if (line.includes(" session serveradmin:")) this.pending.add(this.lastCall);
    if (method === undefined || result === undefined || !this.pending.delete(this.lastCall)) {
      return [];
    }
    return [{ userId: id === "-" ? -1 : Number(id), method, ok: result === "SUCCESS" }];
  }
}
