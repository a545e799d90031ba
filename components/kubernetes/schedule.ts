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
export const scheduleRule: Rule<string> = (value) =>
  value.length <= maxLength && isSchedule(value)
    ? undefined
    : 'is not a valid CronJob schedule. Use the five cron fields, minute first and Sunday as 0, such as "0 2 * * *", or "@hourly".';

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
