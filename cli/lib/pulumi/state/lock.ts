import { existsSync, readdirSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { join, sep } from "node:path";
import { commandName } from "../../args/parse";
import { jsonIn, textAt, valueAt } from "../../util/json";

/** A process that has locked a stack's state, as Pulumi notes it. */
export interface Lock {
  readonly host: string;
  readonly pid: number;
  readonly user: string;
  readonly time: string;
}

/** The locks of a stack whose state is in a folder, at this URL. Several projects may share it. */
export function locksAt(url: string | undefined, stack: string, project?: string): Lock[] {
  const [, folder] = /^file:\/\/(\/.*)$/.exec(url ?? "") ?? [];
  const locks = join(folder ?? "", ".pulumi", "locks");
  if (folder === undefined || !existsSync(locks)) return [];
  return readdirSync(locks, { recursive: true })
    .map(String)
    .filter((file) => {
      const [name = "", of, by] = file.split(sep).reverse();
      const isIts = project === undefined || by === undefined || by === project;
      return name.endsWith(".json") && of === stack && isIts;
    })
    .map((file) => {
      const lock = jsonIn(readFileSync(join(locks, file), "utf8"));
      const [host = "", user = "", time = ""] = ["hostname", "username", "timestamp"].map((key) =>
        textAt(lock, key),
      );
      // Not to the nanosecond.
      return { host, user, time: time.replace(/\.\d+/, ""), pid: Number(valueAt(lock, "pid")) };
    });
}

/** The locks that Pulumi names where it refuses a command. */
export function locksIn(output: string): Lock[] {
  const all = output.matchAll(/: created by (\S*)@(\S*) \(pid (\d+)\) at (\S+)/g);
  return [...all].map(([, user = "", host = "", pid, time = ""]) => {
    return { user, host, time, pid: Number(pid) };
  });
}

/** True if the process may still be at work. Of another machine, nobody knows here. */
export function mayRun({ host, pid }: Lock): boolean {
  if (host !== hostname()) return true;
  try {
    process.kill(pid, 0);
  } catch (error) {
    // Another user's process may not be asked.
    return error instanceof Error && "code" in error && error.code !== "ESRCH";
  }
  // Another program may have got the number since.
  const name = `/proc/${String(pid)}/comm`;
  return !existsSync(name) || readFileSync(name, "utf8").startsWith("pulumi");
}

/** Who has locked a stack, and what to do; undefined if nobody has. */
export function lockText(locks: readonly Lock[]): string | undefined {
  const lock = locks.find(mayRun) ?? locks[0];
  if (lock === undefined) return undefined;
  const { host, pid, user, time } = lock;
  const process_ = `process ${String(pid)} of ${user}`;
  const release = `${commandName} pulumi cancel`;
  if (!mayRun(lock)) {
    return `The last command on this stack was killed, and its lock has stayed: ${process_} on ${host} began at ${time}, and has ended. Unless another machine has that name too, run \`${release}\`, and then this again.`;
  }
  return host === hostname()
    ? `Another command works on this stack: ${process_} on this machine, since ${time}. Wait until it has ended.`
    : `Another command works on this stack: ${process_} on ${host}, since ${time}. Wait until it has ended; only if it was killed there, run \`${release}\`.`;
}
