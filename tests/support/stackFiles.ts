import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readStackConfig } from "../../cli/lib/evaluate/config/stackConfig";
import { readProject } from "../../cli/lib/yaml/projectFile";
import { projectFolder } from "./projectFiles";

/** The values of a stack configuration file by key, or null if the file is rejected. */
export type FileReading = Readonly<Record<string, unknown>> | null;

/** The fixture that records how the Pulumi engine parses each file in configSamples.ts. */
export const recordFile = join(projectFolder, "tests", "fixtures", "stack-files.json");

export function recordedReadings(): Readonly<Record<string, FileReading>> {
  return JSON.parse(readFileSync(recordFile, "utf8")) as Record<string, FileReading>;
}

/** Parses JSON values, so that comparisons ignore the order of object keys. */
export function readingOf(values: Iterable<readonly [string, string]>): FileReading {
  return Object.fromEntries([...values].map(([key, value]) => [key, parseValue(value)]));
}

function parseValue(value: string): unknown {
  return /^[[{]/.test(value) ? (JSON.parse(value) as unknown) : value;
}

/** Parses the configuration file of the stack "dev" as the CLI does. */
export function ownReading(directory: string): FileReading {
  try {
    return readingOf(Object.entries(readStackConfig(readProject(directory), "dev").values));
  } catch {
    return null;
  }
}
