import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readStackConfig } from "../../cli/lib/evaluate/config/stackConfig";
import { readProject } from "../../cli/lib/yaml/projectFile";
import { projectFolder } from "./projectFiles";

/** What a stack's file says, by key; null where it is refused. */
export type FileReading = Readonly<Record<string, unknown>> | null;

/** Holds what Pulumi's engine reads in each file of writtenFiles.ts. */
export const recordFile = join(projectFolder, "tests", "fixtures", "stack-files.json");

export function recordedReadings(): Readonly<Record<string, FileReading>> {
  return JSON.parse(readFileSync(recordFile, "utf8")) as Record<string, FileReading>;
}

/** A file's values; the members of a map may be in any order. */
export function readingOf(values: Iterable<readonly [string, string]>): FileReading {
  return Object.fromEntries([...values].map(([key, value]) => [key, plain(value)]));
}

function plain(value: string): unknown {
  return /^[[{]/.test(value) ? (JSON.parse(value) as unknown) : value;
}

/** The file of the stack dev in a folder, as our commands read it. */
export function ownReading(folder: string): FileReading {
  try {
    return readingOf(Object.entries(readStackConfig(readProject(folder), "dev").values));
  } catch {
    return null;
  }
}
