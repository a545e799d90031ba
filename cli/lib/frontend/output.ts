// Parsers for the output of the front-end image. No other module may depend on the wording of its messages.
import { asObject, isObject, tryParseJson, type JsonObject } from "../util/json";

const patterns = {
  causeReference: /, for the reason above/,
  driverTimeout: /a driver didn't start in time/,
  upgradeStarted:
    /database: the database is of OpenNebula \S+, and this image's is \S+: upgrading it/,
  upgradeFinished: /database: the database is upgraded from /,
  upgradeFailed: /^the upgrade of the database from \S+ to \S+ failed: (?<cause>.*)$/s,
  recoveryHint: / The database is as it was\..*/s,
  simulationStarted: /simulating the drivers$/,
  simulationFinished: /the drivers are simulated$/,
  checksum: /^sending (?<bytes>\d+) bytes with the SHA-256 (?<sha256>[0-9a-f]{64})$/m,
  strandedVms: /;/,
};

/** Exit code of the entrypoint for a command that the image doesn't have (EX_USAGE). */
export const unknownCommandExitCode = 64;

/** Returns the last line of a failed entrypoint command's stderr, without the "failed: " or "COMMAND: " prefix. */
export function parseFailureReason(stderr: string, command: string): string {
  const line = stderr.trim().split("\n").at(-1) ?? "";
  const prefix = ["failed: ", `${command}: `].find((text) => line.startsWith(text)) ?? "";
  return line.slice(prefix.length);
}

/** Returns the JSON object on the last line of stdout that starts with a brace. */
export function parseJsonResult(stdout: string): JsonObject | undefined {
  const lines = stdout.trim().split("\n");
  const result = tryParseJson(lines.filter((line) => line.startsWith("{")).at(-1) ?? "");
  return isObject(result) ? result : undefined;
}

/** Returns the JSON object on the `RESULT` line, which commands that stream data to stdout print to stderr. */
export function parseResultLine(stderr: string): JsonObject {
  return asObject(tryParseJson(/^RESULT (.*)/m.exec(stderr)?.[1] ?? ""));
}

/** Returns the size and checksum that `vm-backup` prints before it sends a file. */
export function parseChecksum(stderr: string): { bytes: number; sha256: string } | undefined {
  const { bytes, sha256 } = patterns.checksum.exec(stderr)?.groups ?? {};
  return sha256 === undefined ? undefined : { bytes: Number(bytes), sha256 };
}

/** Returns true if a host's failover forecast lists VMs that can't start on another host. */
export function hasStrandedVms(forecast: string): boolean {
  return patterns.strandedVms.test(forecast);
}

/** Replaces an error message's reference to the preceding log line with the text of that line. */
export async function inlineCause(message: string, readLog: () => Promise<string>) {
  if (!patterns.causeReference.test(message)) return message;
  const lines = (await readLog()).split("\n");
  const cause = lines[lines.findIndex((line) => line.includes(message)) - 1] ?? "";
  return message.replace(patterns.causeReference, () => ` (${cause.trim()})`);
}

/** Classifies the termination message of a container, and strips its prefix and recovery steps from the reason. */
export function parseStartFailure(message: string) {
  const reason = message.replace(/^[a-z-]+: /, "").replace(patterns.recoveryHint, "");
  if (patterns.driverTimeout.test(message)) return { code: "DriverTimeout", reason } as const;
  const cause = patterns.upgradeFailed.exec(reason)?.groups?.["cause"];
  if (cause === undefined) return { code: "Other", reason } as const;
  return { code: "DatabaseUpgradeFailed", reason: cause } as const;
}

/** Returns the duration and the lines of a startup phase in a log with timestamps, if the phase has completed. */
export function findLogPhase(log: string, phase: "upgrade" | "simulation") {
  const entries = log.split("\n").map((line) => {
    const [timestamp = ""] = line.split(" ", 1);
    return { time: Date.parse(timestamp), text: line.slice(timestamp.length + 1) };
  });
  const first = entries.findIndex(({ text }) => patterns[`${phase}Started`].test(text));
  const last = entries.findIndex(({ text }) => patterns[`${phase}Finished`].test(text));
  if (first < 0 || last < first) return undefined;
  const seconds = ((entries[last]?.time ?? 0) - (entries[first]?.time ?? 0)) / 1000;
  return { seconds, lines: entries.slice(first, last).map(({ text }) => text) };
}
