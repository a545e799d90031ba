import { getDataClaimName } from "../../kubernetes";
import { getValue, GuardError } from "../../util";
import { type HookInputs, isSameAt } from "../../validation";
import { hasLastUpdateFailed, isSet } from "./comparison";

/** The arguments of a hook, and the PVCs that may be removed because they were never bound. */
export interface RemovalInputs extends HookInputs {
  readonly unboundClaims?: readonly string[];
}

/** Returns the names of the PVCs whose removal `checkDataRemoval` may reject. */
export function listRemovableClaims(frontEnd: string): string[] {
  return volumes.map(({ getClaimName }) => getClaimName(frontEnd));
}

/**
 * Rejects an update that could delete the namespace or a volume: Pulumi deletes resources that leave the program, as
 * `destroy` does. After a failed update, it is unknown which of them `storage.retain` protects.
 */
export function checkDataRemoval(inputs: RemovalInputs): void {
  const { oldInputs, oldOutputs } = inputs;
  const isDeletable = getValue(oldInputs, "storage", "retain") === false;
  if (!isDeletable && !hasLastUpdateFailed(oldOutputs)) return;
  const { property, description } = findRemovedData(inputs) ?? {};
  if (property === undefined || description === undefined) return;
  throw new GuardError(
    isDeletable ? "DataWouldBeDeleted" : "DataMayBeDeleted",
    isDeletable
      ? `${property}: this change would delete ${description}, because the last deployment had \`storage.retain: false\`. Only \`destroy\` may delete data. To keep the data, first deploy \`storage.retain: true\` with no other change. To start over, run \`destroy\` first.`
      : `${property}: this change could delete ${description}, because the last update didn't finish. Repeat that update without this change first. If the front-end has never run, run \`destroy\` first.`,
  );
}

/** Returns the first changed input that removes a resource with data, and a description of that resource. */
function findRemovedData(
  inputs: RemovalInputs,
): { property: string; description: string } | undefined {
  const { name = "", oldInputs, newInputs, oldOutputs, unboundClaims = [] } = inputs;
  // A front-end that is renamed with an alias got its default namespace from the previous name.
  const previous = getValue(oldInputs, "namespace") ?? getValue(oldOutputs, "namespace") ?? name;
  const next = getValue(newInputs, "namespace") ?? name;
  const isManaged = createsNamespace(oldInputs);
  const description = isManaged ? "the data volume and its namespace" : "the data volume";
  if (isSameAt([], previous, next) === false) return { property: "namespace", description };
  if (isManaged && !createsNamespace(newInputs)) {
    return { property: "createNamespace", description };
  }
  return volumes.find(
    ({ isCreated, getClaimName }) =>
      isCreated(oldInputs) && !isCreated(newInputs) && !unboundClaims.includes(getClaimName(name)),
  );
}

function createsNamespace(inputs: unknown): boolean {
  return getValue(inputs, "createNamespace") !== false;
}

/** Volumes whose PVCs the component creates, unless the user supplies one. */
const volumes = [
  {
    property: "storage.existingClaim",
    getClaimName: (name: string) => getDataClaimName(name),
    description: "the data volume",
    isCreated: (inputs: unknown) => !isSet(inputs, "storage", "existingClaim"),
  },
  {
    property: "storage.datastores.existingClaim",
    getClaimName: (name: string) => `${name}-datastores`,
    description: "the datastores volume",
    isCreated: (inputs: unknown) =>
      isSet(inputs, "storage", "datastores") &&
      !isSet(inputs, "storage", "datastores", "existingClaim"),
  },
  {
    property: "database",
    getClaimName: (name: string) => getDataClaimName(`${name}-database`),
    description: "the volume of `database.bundled`",
    isCreated: (inputs: unknown) => isSet(inputs, "database", "bundled"),
  },
];

/** Input paths of the volumes whose PVCs the component creates. */
const volumePaths = [
  ["storage"],
  ["storage", "datastores"],
  ["database", "bundled"],
  ["backup", "repository", "volume"],
  ["vmBackup", "repository", "volume"],
] as const;

/**
 * Rejects changing the StorageClass or access mode of a volume. Both are immutable, so a retained PVC would fail the
 * update halfway, and a deletable PVC would be replaced.
 */
export function checkImmutableClaimFields({ oldInputs, newInputs }: HookInputs): void {
  // Skip the check if the namespace changes, because all PVCs are then created anew.
  if (isSameAt(["namespace"], oldInputs, newInputs) === false) return;
  const isDeletable = getValue(oldInputs, "storage", "retain") === false;
  for (const path of volumePaths) {
    const [before, after] = [oldInputs, newInputs].map((inputs) => getValue(inputs, ...path));
    const isManaged = [before, after].every(
      (volume) => (path.length === 1 || isSet(volume)) && !isSet(volume, "existingClaim"),
    );
    const changed = ["storageClass", "accessMode"].find((field) => {
      const [from, to] = [before, after].map((args) => getValue(args, field) ?? defaults[field]);
      // Track whether both values are explicit, because spelling out the default StorageClass isn't a change.
      const isExplicit = isSet(from) && isSet(to);
      // A value that is unknown in the preview is checked again in the update.
      return isSameAt([], from, to) === false && (isDeletable || isExplicit);
    });
    if (!isManaged || changed === undefined) continue;
    throw new GuardError(
      "ImmutableVolumeField",
      `${path.join(".")}.${changed}: can't be changed on an existing volume, and \`up\` never deletes volumes. Revert the change. To move to another volume, see docs/operations/change-storage-class.md.`,
    );
  }
}

const defaults: Readonly<Record<string, unknown>> = { accessMode: "ReadWriteOnce" };
