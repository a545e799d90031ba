import { Failure } from "../../lib/util/errors";

/** What the words of a command line ask for. */
export interface Request {
  /** The object that is to come back; without one, everything is listed. */
  readonly object: { readonly kind: string; readonly name: string } | undefined;
  /** Seconds since 1970; undefined for a day ago. */
  readonly since: number | undefined;
}

/** Stands for all that is gone, in the place of a kind. */
export const everything = "all";

/** What the words and `--since` of a command line ask for. */
export function requestIn(
  { words, since }: { readonly words: readonly string[]; readonly since?: string | undefined },
  now = new Date(),
): Request {
  const [kind, ...rest] = words;
  if (kind !== undefined && kind !== everything && rest.length === 0) {
    throw new Failure(`Write the name after ${kind}, such as: undo user alice.`);
  }
  // A name may have blanks.
  return {
    object: kind === undefined ? undefined : { kind, name: rest.join(" ") },
    since: since === undefined ? undefined : secondsOf(since, now),
  };
}

const timePattern = /^(?:(\d{4})-(\d\d)-(\d\d))?(?:[T ]|(?<!.)|$)(?:(\d\d?):(\d\d))?$/;

/** A time of day, a date, or both, where the person is. A time of day that is still to come was yesterday. */
function secondsOf(text: string, now: Date): number {
  const [, year, month, day, hour = "0", minute = "0"] = timePattern.exec(text) ?? [];
  const time =
    year === undefined
      ? new Date(now.getFullYear(), now.getMonth(), now.getDate(), Number(hour), Number(minute))
      : new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute));
  if (year === undefined && time > now) time.setDate(time.getDate() - 1);
  if (!timePattern.test(text) || text === "" || Number(hour) > 23 || Number(minute) > 59) {
    throw new Failure(
      `--since "${text}" is no time; write 14:00, 2026-12-23, or "2026-12-23 14:00".`,
    );
  }
  if (time > now) throw new Failure(`--since ${text} is in the future.`);
  return time.getTime() / 1000;
}
