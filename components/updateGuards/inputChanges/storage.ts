import { getDataClaimName } from "../../kubernetes";
import { GuardError } from "../../util";
import { type HookInputs, isSameAt } from "../../validation";
import { hasLastUpdateFailed } from "./comparison";
import {
  getInput,
  getOutput,
  hasBackups,
  hasInput,
  type InputPath,
  isSameInput,
} from "./inputPath";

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
  const isDeletable = getInput(oldInputs, "storage.retain") === false;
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
  const previous = getInput(oldInputs, "namespace") ?? getOutput(oldOutputs, "namespace") ?? name;
  const next = getInput(newInputs, "namespace") ?? name;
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
  return getInput(inputs, "createNamespace") !== false;
}

/** Volumes whose PVCs the component creates, unless the user supplies one. */
const volumes = [
  {
    property: "storage.existingClaim",
    getClaimName: (name: string) => getDataClaimName(name),
    description: "the data volume",
    isCreated: (inputs: unknown) => !hasInput(inputs, "storage.existingClaim"),
  },
  {
    property: "storage.datastores.existingClaim",
    getClaimName: (name: string) => `${name}-datastores`,
    description: "the datastores volume",
    isCreated: (inputs: unknown) =>
      hasInput(inputs, "storage.datastores") &&
      !hasInput(inputs, "storage.datastores.existingClaim"),
  },
  {
    property: "database",
    getClaimName: (name: string) => getDataClaimName(`${name}-database`),
    description: "the volume of `database.bundled`",
    isCreated: (inputs: unknown) => hasInput(inputs, "database.bundled"),
  },
];

/** The inputs of a volume whose PVC the component creates, unless the user supplies one. */
interface ClaimInputs {
  readonly volume: InputPath;
  readonly existingClaim?: InputPath;
  readonly immutable: readonly InputPath[];
  /** Returns true if the volume exists although its input is omitted. */
  readonly isImplied?: (inputs: unknown) => boolean;
}

const claimInputs: readonly ClaimInputs[] = [
  ...(
    [
      ["storage", () => true],
      ["storage.datastores", () => false],
      [
        "backup.repository.volume",
        (inputs: unknown) => hasBackups(inputs) && !hasInput(inputs, "backup.repository"),
      ],
      [
        "vmBackup.repository.volume",
        (inputs: unknown) =>
          hasInput(inputs, "vmBackup") && !hasInput(inputs, "vmBackup.repository"),
      ],
    ] as const
  ).map(([volume, isImplied]): ClaimInputs => ({
    volume,
    isImplied,
    existingClaim: `${volume}.existingClaim`,
    immutable: [`${volume}.storageClass`, `${volume}.accessMode`],
  })),
  { volume: "database.bundled", immutable: ["database.bundled.storageClass"] },
];

/**
 * Rejects changing the StorageClass or access mode of a volume. Both are immutable, so a retained PVC would fail the
 * update halfway, and a deletable PVC would be replaced.
 */
export function checkImmutableClaimFields({ oldInputs, newInputs }: HookInputs): void {
  // Skip the check if the namespace changes, because all PVCs are then created anew.
  if (isSameInput("namespace", oldInputs, newInputs) === false) return;
  const isDeletable = getInput(oldInputs, "storage.retain") === false;
  for (const { volume, existingClaim, immutable, isImplied } of claimInputs) {
    const isManaged = [oldInputs, newInputs].every(
      (inputs) =>
        (isImplied?.(inputs) === true || hasInput(inputs, volume)) &&
        !(existingClaim && hasInput(inputs, existingClaim)),
    );
    const changed = immutable.find((path) => {
      const fallback = path.endsWith(".accessMode") ? "ReadWriteOnce" : undefined;
      const [from, to] = [oldInputs, newInputs].map((inputs) => getInput(inputs, path) ?? fallback);
      // Track whether both values are explicit, because spelling out the default StorageClass isn't a change.
      const isExplicit = from !== undefined && to !== undefined;
      // A value that is unknown in the preview is checked again in the update.
      return isSameAt([], from, to) === false && (isDeletable || isExplicit);
    });
    if (!isManaged || changed === undefined) continue;
    throw new GuardError(
      "ImmutableVolumeField",
      `${changed}: can't be changed on an existing volume, and \`up\` never deletes volumes. Revert the change. To move to another volume, see docs/operations/change-storage-class.md.`,
    );
  }
}
