import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { Cron } from "croner";
import type { Rule } from "../validation";

const months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const weekdays = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/** A cron field: its bounds, and the names of its values starting at `min`. */
interface Field {
  readonly min: number;
  readonly max: number;
  readonly names?: readonly string[];
}

const fields: readonly Field[] = [
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: months },
  { min: 0, max: 6, names: weekdays },
];

const macros = /^@(yearly|annually|monthly|weekly|daily|midnight|hourly)$/;

const everyPattern = /^@every ((?:[0-9]+(?:\.[0-9]+)?(?:h|m|s))+)$/;

/** Maximum length of a cron schedule. It allows a schedule that lists every minute, hour and day. */
const maxLength = 500;

/** Accepts the schedule formats of a Kubernetes CronJob. */
export const scheduleRule: Rule<string> = (value) => {
  if (value.length <= maxLength && isSchedule(value)) return undefined;
  if (macros.test(`@${value}`)) return `must start with "@". Use "@${value}".`;
  const suggestion = suggestSchedules(value.slice(0, maxLength)).find(isSchedule);
  return suggestion !== undefined
    ? `is not a valid CronJob schedule. Use "${suggestion}".`
    : 'is not a valid CronJob schedule. Use the five cron fields, minute first, such as "0 2 * * *", or "@hourly".';
};

/** Suggests cron schedules for a time of day, Sunday as 7, or the syntax of another scheduler. */
function suggestSchedules(value: string): string[] {
  // Also recognize the schedule syntax of AWS, cron(…) and rate(1 day), and the "H" of Jenkins.
  const text = value
    .trim()
    .toLowerCase()
    .replace(/^(?:cron|rate)\((.*)\)$/, "$1")
    .replace(/^h(?=[ /])/, "0");
  const [, hour, minute = "0"] =
    /^(?:daily |every day |täglich )?(?:at |um )?(\d{1,2}):(\d\d)(?::\d\d)?(?: uhr)?$/.exec(text) ??
    [];
  const [, full, half] = /^(?:at |um )?(\d{1,2}) ?(am|pm|uhr)$/.exec(text) ?? [];
  const wholeHour = (Number(full) % (half === "uhr" ? 24 : 12)) + (half === "pm" ? 12 : 0);
  const [, amount, unit] = /^(?:every )?(\d+) ?(m|h)(?:in|inutes?|ours?)?$/.exec(text) ?? [];
  const parts = text.split(/\s+/);
  const days = (parts[4] ?? "")
    .replaceAll(/(?<!\/)\b7\b/g, "0")
    .replaceAll(/(\d)-0\b/g, "$1-6,0")
    .replaceAll(/[a-z]+/g, toCronWeekday);
  const hours = parts[1] === "24" ? "0" : (parts[1] ?? "");
  return [
    ...(/\b\d{1,2}:\d\d\b/.test(text) ? [convertCalendarEvent(text)] : []),
    ...(hour === undefined ? [] : [`${Number(minute)} ${Number(hour)} * * *`]),
    ...(full === undefined ? [] : [`0 ${wholeHour} * * *`]),
    ...(amount === undefined || unit === undefined ? [] : [formatInterval(Number(amount), unit)]),
    ...(/^(1 )?day$/.test(text) ? ["@daily"] : []),
    ...(/\b(nightly|night|day|tag|nacht|jour|nuit)\b|^täglich/.test(text)
      ? [`0 ${/\b([01]?\d|2[0-3])\b/.exec(text)?.[1] ?? "2"} * * *`]
      : []),
    ...(/^every (hour|week|month)$/.test(text) ? [`@${text.slice(6)}ly`] : []),
    ...(parts.length === 5 ? [[parts[0], hours, ...parts.slice(2, 4), days].join(" ")] : []),
    // Try dropping a field, because other schedulers append a year or prepend seconds.
    ...(/^cron/i.test(value) || /^\d+ \d+ \* \* \* \*$/.test(text)
      ? [parts.slice(0, 5).join(" ")]
      : []),
    ...(parts.length >= 6 ? [parts.slice(1, 6).join(" ")] : []),
    ...(parts.length === 4 ? [`${text} *`] : []),
  ];
}

/** Formats an interval of minutes or hours. A cron step that doesn't divide the hour or day would run unevenly. */
function formatInterval(amount: number, unit: string): string {
  if ((unit === "m" ? 60 : 24) % amount !== 0) return `@every ${amount}${unit}`;
  return unit === "m" ? `*/${amount} * * * *` : `0 */${amount} * * *`;
}

/** Converts a time of day on some weekdays, as in a systemd calendar event, to a cron schedule. */
function convertCalendarEvent(text: string): string {
  const [, hour, minute] = /\b(\d{1,2}):(\d\d)\b/.exec(text) ?? [];
  const days = text.replace(
    /\b\d{1,2}:\d\d(:\d\d)?\b|\b(daily|every|day|at|um|uhr|täglich)\b|\s/g,
    "",
  );
  const field = days.replaceAll(/[a-z]+/g, toCronWeekday).replaceAll("..", "-");
  return `${Number(minute)} ${Number(hour)} * * ${field || "*"}`;
}

const germanDays = ["so", "mo", "di", "mi", "do", "fr", "sa"];

/** Converts a full English or an abbreviated German weekday to its cron name. */
function toCronWeekday(word: string): string {
  const index = germanDays.findIndex((day) => word === day);
  return weekdays[index] ?? weekdays.find((day) => word.startsWith(day)) ?? word;
}

function isSchedule(value: string): boolean {
  return (
    macros.test(value) ||
    parseEverySeconds(value) !== undefined ||
    normalizeSchedule(value) !== undefined
  );
}

const monthLengths = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Returns false for a date such as April 31, which Kubernetes accepts but never runs. */
export function isEverDue(schedule: string): boolean {
  const [, , days = "*", inMonths = "*", onWeekdays = "*"] =
    normalizeSchedule(schedule)?.split(" ") ?? [];
  // If both days and weekdays are restricted, either one triggers a run.
  if (days === "*" || inMonths === "*" || onWeekdays !== "*") return true;
  const firstDay = Math.min(...days.split(",").map(Number));
  return inMonths.split(",").some((month) => firstDay <= (monthLengths[Number(month) - 1] ?? 0));
}

/** Expands each field to "*" or a list of numbers, which all cron parsers read alike. Undefined if invalid. */
function normalizeSchedule(schedule: string): string | undefined {
  const parts = schedule.split(" ").filter((part) => part !== "");
  const expanded = fields.map((field, index) => expandField(parts[index] ?? "", field));
  return parts.length === fields.length && !expanded.includes(undefined)
    ? expanded.join(" ")
    : undefined;
}

function expandField(part: string, field: Field): string | undefined {
  const ranges = part.split(",").map((range) => expandRange(range, field));
  if (ranges.includes(undefined)) return undefined;
  // "*" with a step above 1 restricts the field, so Kubernetes then matches either the day of the month or the weekday.
  if (part.split(",").some((range) => /^[*?](\/0*1)?$/.test(range))) return "*";
  return [...new Set(ranges.flatMap((range) => range ?? []))].sort((a, b) => a - b).join();
}

function expandRange(range: string, field: Field): number[] | undefined {
  const [, span = "", step] = /^([^/]+)(?:\/([0-9]+))?$/.exec(range) ?? [];
  const [first = "", last, ...rest] = span.split("-");
  const isAny = /^[*?]$/.test(span);
  const from = isAny ? field.min : parseValue(first, field);
  // A single number with a step starts a range that extends to the maximum.
  const end = isAny || step !== undefined ? field.max : from;
  const to = last === undefined ? end : parseValue(last, field);
  const width = Number(step ?? 1);
  const isValid = from >= field.min && to <= field.max && from <= to && width > 0;
  if (!isValid || rest.length > 0) return undefined;
  return Array.from({ length: Math.floor((to - from) / width) + 1 }, (_, n) => from + n * width);
}

function parseValue(text: string, { min, names = [] }: Field): number {
  const index = names.indexOf(text.toLowerCase());
  if (index >= 0) return min + index;
  return /^[0-9]+$/.test(text) ? Number(text) : NaN;
}

const units: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1 };

function parseEverySeconds(schedule: string): number | undefined {
  const [, duration = ""] = everyPattern.exec(schedule) ?? [];
  const seconds = [...duration.matchAll(/([0-9.]+)([hms])/g)]
    .map(([, amount, unit = ""]) => Number(amount) * (units[unit] ?? 0))
    .reduce((sum, part) => sum + part, 0);
  // Rounds off floating-point error: 1.1 * 3600 is slightly above 3960.
  return seconds >= 1 ? Math.round(seconds) : undefined;
}

// Number of runs to sample when looking for a schedule's longest gap, such as a night or a weekend.
const sampleRuns = 2000;

/** Returns the longest interval between two runs in seconds, or undefined if there are fewer than two runs. */
export function getMaxIntervalSeconds(schedule: string): number | undefined {
  const every = parseEverySeconds(schedule);
  if (every !== undefined) return every;
  const concrete = schedule.replace(/^H/, "0");
  const cron = new Cron(normalizeSchedule(concrete) ?? concrete, { utcOffset: 0 });
  const times = cron.nextRuns(sampleRuns, new Date(0));
  const gaps = times.slice(1).map((time, index) => Number(time) - Number(times[index]));
  return gaps.length === 0 ? undefined : Math.max(...gaps) / 1000;
}

/** Default schedules use Jenkins' "H" for the minute: a hashed offset within the hour, or within the step. */
const spreadMinute = /^H(?:\/(\d+))?/;

/**
 * Replaces the "H" of a default schedule with a minute derived from `name`, so that front-ends that share a repository
 * don't start at the same time. User-supplied schedules are returned unchanged.
 */
export function spreadSchedule(schedule: string, name: pulumi.Input<string>): pulumi.Input<string> {
  if (!spreadMinute.test(schedule)) return schedule;
  return pulumi.output(name).apply((resolved) => {
    const hash = createHash("sha256").update(resolved).digest().readUInt32BE();
    return schedule.replace(spreadMinute, (_, step?: string) =>
      step === undefined ? String(hash % 60) : `${hash % Number(step)}-59/${step}`,
    );
  });
}
