import { availableParallelism } from "node:os";
import {
  getClusterSkipReason,
  getDockerSkipReason,
  getEngineSkipReason,
} from "../support/mocha/prerequisites";
import { getShard, type Shard } from "./shards";

/** A test level: the specs in the directory of that name under tests/. */
export interface Level {
  name: string;
  /** Returns why the level can't run here, if a prerequisite is missing. Levels without it need only Node.js. */
  findSkipReason?: () => Promise<string | undefined>;
  /** Default timeout of a test. */
  timeoutSeconds: number;
  /** Number of spec files that run in parallel. */
  jobs: number;
  /** Slow spec files, which start first so that they don't finish last. */
  slowSpecs?: readonly string[];
  /** Levels that use the same resource run one after the other. */
  resource?: "Docker" | "cluster";
}

// One job more than CPUs, because some tests mostly wait.
const jobs = availableParallelism() + 1;

/**
 * All levels. The CPU-bound ones share one Mocha process, in this order. Their timeout is long, because containers can
 * leave them a tenth of a CPU.
 */
export const levels: readonly Level[] = [
  { name: "static", timeoutSeconds: 600, jobs },
  { name: "component", timeoutSeconds: 600, jobs },
  { name: "unit", timeoutSeconds: 600, jobs, slowSpecs: ["docker/caretaker/minitest"] },
  {
    name: "image",
    timeoutSeconds: 900,
    jobs: 2,
    findSkipReason: getDockerSkipReason,
    resource: "Docker",
  },
  {
    name: "cluster",
    timeoutSeconds: 900,
    jobs: 2,
    findSkipReason: getClusterSkipReason,
    resource: "cluster",
    slowSpecs: ["externalHost", "frontEnd"],
  },
  {
    name: "engine",
    timeoutSeconds: 1200,
    jobs: 2,
    findSkipReason: getEngineSkipReason,
    resource: "cluster",
  },
];

/** The parsed command line of `npm test`. */
export interface TestOptions {
  levels: readonly Level[];
  /** Arguments that are forwarded to Mocha. */
  mochaArgs: string[];
  /** Whether to run the specs in tests/long/ instead. */
  long: boolean;
  /** The only shard of the long tests to run. */
  shard?: Shard | undefined;
  /** Whether levels or Mocha options are given, which can omit tests. */
  isFiltered: boolean;
}

const optionsWithValue = new Set(["--grep", "-g", "--fgrep", "-f", "--timeout", "-t"]);

function getLevel(name: string): Level {
  const level = levels.find((candidate) => candidate.name === name);
  if (level === undefined) {
    const names = levels.map((candidate) => candidate.name).join(", ");
    throw new Error(`Unknown test level "${name}". Use one of: ${names}.`);
  }
  return level;
}

/** Parses positional arguments as levels, by default all of them, and forwards options to Mocha. */
export function parseTestOptions(argv: readonly string[]): TestOptions {
  // npm strips the "--" before options, but tsx doesn't.
  const args = argv.filter((arg) => arg !== "--long" && arg !== "--");
  const shardIndex = args.indexOf("--shard");
  const shard = shardIndex < 0 ? undefined : getShard(args.splice(shardIndex, 2)[1] ?? "");
  const isLevel = (arg: string, index: number): boolean =>
    !arg.startsWith("-") && !optionsWithValue.has(args[index - 1] ?? "");
  const selected = args.filter(isLevel).map(getLevel);
  return {
    levels: selected.length > 0 ? selected : levels,
    mochaArgs: args.filter((arg, index) => !isLevel(arg, index)),
    long: argv.includes("--long") || shard !== undefined,
    shard,
    isFiltered: args.length > 0,
  };
}
