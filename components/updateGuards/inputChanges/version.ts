import { compareVersions, getArray, getString, GuardError, isAtLeast, isOutput } from "../../util";
import { formatViolation, type HookInputs } from "../../validation";
import {
  describeDatabaseInput,
  hasLastUpdateFailed,
  hasOtherVolume,
  isNewRestore,
  sqlite,
} from "./comparison";
import { getInput, hasInput } from "./inputPath";

/** Rejects an OpenNebula version that can't use the existing database: a downgrade, or a skipped major version. */
export function checkVersionChange({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  const [from, to] = [oldInputs, newInputs].map((inputs) => getInput(inputs, "version"));
  if (typeof from !== "string" || typeof to !== "string") return;
  if (hasLastUpdateFailed(oldOutputs) || hasOtherData(oldInputs, newInputs)) return;
  const force = getInput(newInputs, "restore.force");
  // Skip the check for a new forced restore, or if `force` is unknown. The restore checks the version later.
  const isReplaced = isOutput(force) || (force === true && isNewRestore(oldInputs, newInputs));
  if (isReplaced) return;
  if (isOlder(to, from)) {
    const violation = `is older than the deployed ${JSON.stringify(from)}, and the database can't be downgraded. Use "${from}" or newer, or roll back to a backup of ${to} with \`restore\` and \`force: true\`.`;
    throw new GuardError("VersionDowngrade", formatViolation("version", to, violation));
  }
  // Allow at most the next major version, because OpenNebula only supports upgrades from the previous one.
  const next = getMajor(from) + 1;
  if (getMajor(to) > next) {
    const violation = `skips major version ${next}, but OpenNebula upgrades a database only one major version at a time. Upgrade from "${from}" to the latest ${next}.x first.`;
    throw new GuardError("MajorVersionSkipped", formatViolation("version", to, violation));
  }
}

/** Returns a warning that names the hosts whose package can't run the new version's drivers. */
export function checkHostPackages({ oldInputs, newInputs }: HookInputs): string | undefined {
  const [from, to] = [oldInputs, newInputs].map((inputs) => getInput(inputs, "version"));
  if (typeof from !== "string" || typeof to !== "string") return undefined;
  // 7.5 is the prerelease series of 7.6, whose drivers need the hosts' package.
  if (isAtLeast(from, "7.5") || !isAtLeast(to, "7.5")) return undefined;
  const hosts = getArray(getInput(newInputs, "hypervisors"));
  const names = hosts.flatMap((host) => getString(host, "name") ?? []).join(", ");
  const remedy = "run the output `prepareCommand` as root on";
  const plan =
    names !== "" && hasInput(newInputs, "enrolment.login")
      ? `This update upgrades ${names} right after the front-end. Then ${remedy} any other host`
      : `After this update, ${remedy} ${names === "" ? "each host" : `${names} and any other host`}`;
  return `version: with ${to}, every action fails on a host until it has that version's package. VMs keep running. ${plan}.`;
}

// A version such as "7.4" tracks its latest patch release, so patch levels are compared only between exact versions.
function isOlder(version: string, other: string): boolean {
  const isExact = [version, other].every((candidate) => candidate.split(".").length === 3);
  const [a, b] = isExact ? [version, other] : [getSeries(version), getSeries(other)];
  return compareVersions(a, b) < 0;
}

function getSeries(version: string): string {
  return version.split(".").slice(0, 2).join(".");
}

function getMajor(version: string): number {
  return Number(version.split(".")[0]);
}

/** Returns true if the front-end switches to another volume or database, whose content is unknown. */
function hasOtherData(oldInputs: unknown, newInputs: unknown): boolean {
  if (hasOtherVolume(oldInputs, newInputs)) return true;
  const [from, to] = [describeDatabaseInput(oldInputs), describeDatabaseInput(newInputs)];
  const isMigrated = from === sqlite && getInput(newInputs, "database.migrateFrom") !== undefined;
  return from !== to && !isMigrated;
}
