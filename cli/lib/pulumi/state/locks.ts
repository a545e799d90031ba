import { existsSync, readdirSync, readFileSync } from "node:fs";
import { hostname } from "node:os";
import { join, sep } from "node:path";
import * as v from "valibot";
import { commandName } from "../../args/parser";
import { tryParseJson } from "../../util/json";
import { matchShape, stringOrEmpty } from "../../util/shape";
import { isProcessAlive } from "../cli/subprocess";

/** The process that holds a lock on a stack's state, as recorded by Pulumi. */
export interface StackLock {
  readonly host: string;
  readonly pid: number;
  readonly user: string;
  readonly time: string;
}

const lockShape = v.object({
  hostname: stringOrEmpty,
  username: stringOrEmpty,
  timestamp: stringOrEmpty,
  pid: v.optional(v.number()),
});

/** Reads a stack's locks from the file backend at `url`, which several projects may share. */
export function readLocks(url: string | undefined, stack: string, project?: string): StackLock[] {
  const [, directory] = /^file:\/\/(\/.*)$/.exec(url ?? "") ?? [];
  const locks = join(directory ?? "", ".pulumi", "locks");
  if (directory === undefined || !existsSync(locks)) return [];
  return readdirSync(locks, { recursive: true })
    .map(String)
    .filter((file) => {
      const [name = "", lockStack, lockProject] = file.split(sep).reverse();
      const matchesProject =
        project === undefined || lockProject === undefined || lockProject === project;
      return name.endsWith(".json") && lockStack === stack && matchesProject;
    })
    .map((file) => {
      // A malformed lock file still locks the stack.
      const lock = matchShape(lockShape, tryParseJson(readFileSync(join(locks, file), "utf8")));
      const { hostname: host = "", username: user = "", timestamp = "", pid = NaN } = lock ?? {};
      // Drop the fractional seconds.
      return { host, user, time: timestamp.replace(/\.\d+/, ""), pid };
    });
}

/** Parses the locks from Pulumi's "stack is currently locked" error. */
export function parseLocks(output: string): StackLock[] {
  const matches = output.matchAll(/: created by (\S*)@(\S*) \(pid (\d+)\) at (\S+)/g);
  return [...matches].map(([, user = "", host = "", pid, time = ""]) => {
    return { user, host, time, pid: Number(pid) };
  });
}

/** Returns true if the lock holder may still be running. A process on another host can't be checked. */
export function mayBeActive({ host, pid }: StackLock): boolean {
  if (host !== hostname()) return true;
  if (!isProcessAlive(pid)) return false;
  // Check the process name too, because the lock holder's PID may have been reused by another program.
  const name = `/proc/${pid}/comm`;
  return !existsSync(name) || readFileSync(name, "utf8").startsWith("pulumi");
}

/** Returns a message that names the lock holder and what to do, or undefined if there is no lock. */
export function describeLocks(locks: readonly StackLock[]): string | undefined {
  const lock = locks.find(mayBeActive) ?? locks[0];
  if (lock === undefined) return undefined;
  const { host, pid, user, time } = lock;
  const holder = `process ${pid} of ${user}`;
  const release = `${commandName} pulumi cancel`;
  if (!mayBeActive(lock)) {
    return `The stack has a stale lock: ${holder} on ${host} locked it at ${time} and is no longer running. Unless another host has the same name, run \`${release}\` and try again.`;
  }
  return host === hostname()
    ? `The stack is locked by ${holder} on this host, since ${time}. Wait for that command to finish.`
    : `The stack is locked by ${holder} on ${host}, since ${time}. Wait for that command to finish. Only if it was killed, run \`${release}\`.`;
}
