import { availableParallelism } from "node:os";
import { clusterGap, dockerGap, engineGap, type Gap } from "./needs";

/** A level of tests: the folder of its name under tests/. */
export interface Level {
  name: string;
  /** Why this machine can't run it; a level without this question needs Node only. */
  gap?: () => Promise<Gap>;
  /** Longest time for one test, unless it sets its own. */
  seconds: number;
  /** Spec files at a time. */
  jobs: number;
  /** Spec files that take long, so that none of them begins when all others have ended. */
  first?: readonly string[];
  /** What its tests fill: levels with the same one take turns. */
  on?: "Docker" | "cluster";
}

// Some tests wait, and others use the processors meanwhile.
const jobs = availableParallelism() + 1;

/** Those that need Node only share the processors, so the longest of them comes first. The others mostly wait. */
export const levels: readonly Level[] = [
  { name: "static", seconds: 180, jobs },
  { name: "component", seconds: 180, jobs },
  { name: "unit", seconds: 180, jobs },
  { name: "image", seconds: 900, jobs: 2, gap: dockerGap, on: "Docker" },
  {
    ...{ name: "cluster", seconds: 900, jobs: 2, gap: clusterGap, on: "cluster" },
    first: ["outside", "frontEnd", "edge"],
  },
  { name: "engine", seconds: 1200, jobs: 2, gap: engineGap, on: "cluster" },
];

/** What a run is asked to do: these levels, and these options for mocha. */
export interface TestRequest {
  levels: readonly Level[];
  options: string[];
  /** Whether to run the tests below tests/long/ instead. */
  long: boolean;
}

const optionsWithValue = new Set(["--grep", "-g", "--fgrep", "-f", "--timeout", "-t"]);

function levelNamed(name: string): Level {
  const level = levels.find((candidate) => candidate.name === name);
  if (level === undefined) {
    const known = levels.map((candidate) => candidate.name).join(", ");
    throw new Error(`"${name}" isn't a level of tests; there are ${known}`);
  }
  return level;
}

/** Words are levels, everything else goes to mocha; no word means all levels. */
export function testRequest(args: readonly string[]): TestRequest {
  // npm takes the "--" before options away, tsx doesn't.
  const rest = args.filter((arg) => arg !== "--long" && arg !== "--");
  const isLevel = (arg: string, place: number): boolean =>
    !arg.startsWith("-") && !optionsWithValue.has(rest[place - 1] ?? "");
  const named = rest.filter(isLevel).map(levelNamed);
  return {
    levels: named.length > 0 ? named : levels,
    options: rest.filter((arg, place) => !isLevel(arg, place)),
    long: args.includes("--long"),
  };
}
