import { UsageError } from "../../lib/util/errors";

export interface UndoRequest {
  /** The object to restore. If undefined, the changes are only listed. */
  readonly object: { readonly kind: string; readonly name: string } | undefined;
  /** Undo the changes made after this time, in epoch seconds. Default: 24 hours ago. */
  readonly since: number | undefined;
}

/** The `kind` argument that selects all deleted objects. */
export const allDeleted = "all";

export function parseUndoRequest(
  { positionals, since }: { readonly positionals: readonly string[]; readonly since?: string },
  now = new Date(),
): UndoRequest {
  const [kind, ...rest] = positionals;
  if (kind !== undefined && kind !== allDeleted && rest.length === 0) {
    throw new UsageError("MissingName", `Specify a name after ${kind}. Example: undo user alice`);
  }
  // Join the remaining arguments, because an object's name may contain spaces.
  return {
    object: kind === undefined ? undefined : { kind, name: rest.join(" ") },
    since: since === undefined ? undefined : parseTime(since, now),
  };
}

const timePattern = /^(?:(\d{4})-(\d\d)-(\d\d))?(?:[T ]|(?<!.)|$)(?:(\d\d?):(\d\d))?$/;

/** Parses a local time of day, a date, or both, into epoch seconds. A time of day later than now means yesterday. */
function parseTime(text: string, now: Date): number {
  const [, year, month, day, hour = "0", minute = "0"] = timePattern.exec(text) ?? [];
  const time =
    year === undefined
      ? new Date(now.getFullYear(), now.getMonth(), now.getDate(), Number(hour), Number(minute))
      : new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute));
  if (year === undefined && time > now) time.setDate(time.getDate() - 1);
  if (!timePattern.test(text) || text === "" || Number(hour) > 23 || Number(minute) > 59) {
    const hint = 'Use 14:00, 2026-12-23 or "2026-12-23 14:00".';
    throw new UsageError("InvalidTime", `--since "${text}" isn't a valid time. ${hint}`);
  }
  if (time > now) throw new UsageError("TimeInFuture", `--since ${text} is in the future.`);
  return time.getTime() / 1000;
}
