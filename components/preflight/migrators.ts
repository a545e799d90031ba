import { comparedVersions, valueAt } from "../validation";
import type { TestPodState } from "./containerState";

/**
 * Script of a published image that prints why it can't get the migrators for a database. Other images have the
 * migrators, and print nothing.
 */
export const migratorsScript = "/usr/local/lib/opennebula-kubernetes/database/reach-migrators";

const versionLabel = "app.kubernetes.io/version";

/** The error for pods whose database has to be upgraded, if the test pod couldn't get the migrators. */
export function migratorsViolation(
  { status }: TestPodState,
  oldInputs: unknown,
  newInputs: unknown,
): string | undefined {
  const [from, to] = [oldInputs, newInputs].map((inputs) =>
    valueAt(inputs, ["spec", "template", "metadata", "labels", versionLabel]),
  );
  if (typeof from !== "string" || typeof to !== "string") return undefined;
  const front = status?.containerStatuses?.find(({ name }) => name === "front-end");
  const reason = /^migrators (.+)$/m.exec(front?.state?.terminated?.message ?? "")?.[1];
  if (reason === undefined || comparedVersions(from, to) >= 0) return undefined;
  return (
    `version: what upgrades the database from ${from} to ${to} isn't in the published image, and OpenNebula's repository can't be ` +
    `reached from the cluster (${reason}); let pods reach it, or build an image of your own with \`image.build\`. Nothing that runs was stopped.`
  );
}
