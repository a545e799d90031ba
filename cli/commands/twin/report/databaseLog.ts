/** What oned's container logged of an upgrade of its database. */
export interface DatabaseUpgrade {
  /** Seconds from the first look at the database until the new one is in its place. */
  readonly seconds: number;
  /** Errors that `onedb fsck` repaired. */
  readonly repaired: readonly string[];
  /** Errors that it couldn't repair. */
  readonly left: readonly string[];
}

const begin = /database: the database is of OpenNebula \S+, and this image's is \S+: upgrading it/;
const end = /database: the database is upgraded from /;
// Between these lines, fsck writes one error a line.
const check = /^\s*(Total errors found: \d+)$/;
const noise =
  /^\s*$|^ *>|^Total |^A copy of this output|^(Version read|Shared tables|Local tables)|^>>>|^Database /;

/** Reads a log whose lines begin with their time; undefined if the database needed no upgrade. */
export function databaseUpgrade(log: string): DatabaseUpgrade | undefined {
  const lines = log.split("\n").map((line) => {
    const [time = ""] = line.split(" ", 1);
    return { time: Date.parse(time), text: line.slice(time.length + 1) };
  });
  const first = lines.findIndex(({ text }) => begin.test(text));
  const last = lines.findIndex(({ text }) => end.test(text));
  if (first < 0 || last < first) return undefined;
  const seconds = ((lines[last]?.time ?? 0) - (lines[first]?.time ?? 0)) / 1000;
  return { seconds, ...errorsIn(lines.slice(first, last).map(({ text }) => text)) };
}

function errorsIn(lines: readonly string[]): Pick<DatabaseUpgrade, "repaired" | "left"> {
  const sum = lines.findIndex((line) => check.test(line));
  const count = Number(/\d+/.exec(lines[sum] ?? "")?.[0] ?? 0);
  const told = lines.slice(0, Math.max(sum, 0)).filter((line) => !noise.test(line));
  const errors = told.slice(Math.max(0, told.length - count));
  const mark = "[UNREPAIRED] ";
  return {
    repaired: errors.filter((line) => !line.startsWith(mark)),
    left: errors.filter((line) => line.startsWith(mark)).map((line) => line.slice(mark.length)),
  };
}

/** A migrator of OpenNebula that failed, as its trace names it. */
export interface Migrator {
  /** Such as "6.10.0_to_7.0.0.rb". */
  readonly file: string;
  readonly line: number;
  /** Such as "feature_6723". */
  readonly step: string;
}

/** Finds the step of the upgrade that failed; undefined if the log has no trace of one. */
export function failedMigrator(log: string): Migrator | undefined {
  const frames = [
    ...log.matchAll(/onedb\/(?:local|shared)\/([^/:\s]+):(\d+):in [`'](?:.* in )?([^'\s]+)'/g),
  ];
  // The trace begins with the innermost call, and a step of the migrator has a number of OpenNebula's tracker.
  const found = frames.find(([, , , step = ""]) => /\d/.test(step)) ?? frames[0];
  if (found === undefined) return undefined;
  const [, file = "", line = "", step = ""] = found;
  return { file, line: Number(line), step: step.replace(/^.*[#.]/, "") };
}

// Steps on which databases of users have failed, with what OpenNebula's tracker says of them.
const known: Readonly<Record<string, string>> = {
  feature_6648:
    "It reads labels from /etc/one/sunstone-views.yaml, where one has no value (https://github.com/OpenNebula/one/issues/7143): give each label a value there, or take it out.",
  feature_6723:
    "It ends virtual machines that were imported from hypervisors, and one of them has an incomplete record (https://github.com/OpenNebula/one/issues/7144): terminate the imported machines before you upgrade.",
};

/** Sentences about a failed step: its place, and advice if the fault is known. */
export function migratorSentences({ file, line, step }: Migrator): string[] {
  const advice = known[step];
  return [
    `It failed in ${step} of ${file}, line ${line}.`,
    ...(advice === undefined ? [] : [advice]),
  ];
}
