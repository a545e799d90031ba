import * as pulumi from "@pulumi/pulumi";
import { comparedVersions, type Inputs, valueAt, errorMessage } from "../validation";
import { databaseOf, hasFailed, hasOtherVolume, isRestoredAnew, sqlite } from "./lastDeployment";

/** Fails an update to a version that can't work with the database of the last one, at preview already. */
export function checkVersionChange({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  const [from, to] = [oldInputs, newInputs].map((inputs) => valueAt(inputs, ["version"]));
  if (typeof from !== "string" || typeof to !== "string") return;
  if (hasFailed(oldOutputs) || hasOtherData(oldInputs, newInputs)) return;
  const force = valueAt(newInputs, ["restore", "force"]);
  // An Output isn't known here. The restore itself checks it later.
  const isReplaced =
    pulumi.Output.isInstance(force) || (force === true && isRestoredAnew(oldInputs, newInputs));
  const violation = isReplaced ? undefined : violationOf(from, to);
  if (violation !== undefined) throw new Error(errorMessage("version", to, violation));
}

function violationOf(from: string, to: string): string | undefined {
  if (isOlder(to, from)) {
    return `is older than the ${JSON.stringify(from)} of the last deployment, and a database never goes back; give "${from}" or a newer one, or go back to a backup of ${to}, with \`restore\` and its \`force: true\`.`;
  }
  // OpenNebula's migrators are a chain without gaps, and its guide of each major version begins with the one before.
  const next = majorOf(from) + 1;
  return majorOf(to) > next
    ? `skips ${next}, and OpenNebula upgrades a database only to the next major version; go from "${from}" to the last ${next}.x first.`
    : undefined;
}

// A moving version is the newest of its line, so within the line only two exact ones can be told apart.
function isOlder(version: string, other: string): boolean {
  const isExact = [version, other].every((one) => one.split(".").length === 3);
  const [a, b] = isExact ? [version, other] : [lineOf(version), lineOf(other)];
  return comparedVersions(a, b) < 0;
}

function lineOf(version: string): string {
  return version.split(".").slice(0, 2).join(".");
}

function majorOf(version: string): number {
  return Number(version.split(".")[0]);
}

/** True if the front-end gets another volume or another database, whose content isn't known here. */
function hasOtherData(oldInputs: unknown, newInputs: unknown): boolean {
  if (hasOtherVolume(oldInputs, newInputs)) return true;
  const [from, to] = [databaseOf(oldInputs), databaseOf(newInputs)];
  const isMoved = from === sqlite && valueAt(newInputs, ["database", "migrateFrom"]) !== undefined;
  return from !== to && !isMoved;
}
