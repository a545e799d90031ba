import { type Inputs, isSameAt, valueAt } from "../validation";

/** Volumes whose claims the component makes, by their arguments. */
const volumes = [
  ["storage"],
  ["storage", "datastores"],
  ["database", "bundled"],
  ["backup", "repository", "volume"],
  ["vmBackup", "repository", "volume"],
] as const;

/**
 * Fails an update that asks for another class or access mode of a volume, at preview already. No claim can change them: a retained one would
 * stop the update half-way, and one that goes with `destroy` would be replaced.
 */
export function checkClaimChange({ oldInputs, newInputs }: Inputs): void {
  // There, each volume is another one.
  if (isSameAt(["namespace"], oldInputs, newInputs) === false) return;
  const isToGo = valueAt(oldInputs, ["storage", "retain"]) === false;
  for (const path of volumes) {
    const [before, after] = [oldInputs, newInputs].map((inputs) => valueAt(inputs, path));
    const isMade = [before, after].every(
      (one) => (path.length === 1 || isGiven(one)) && !isGiven(valueAt(one, ["existingClaim"])),
    );
    const changed = ["storageClass", "accessMode"].find((field) => {
      const [former, next] = [before, after].map((one) => valueAt(one, [field]) ?? defaults[field]);
      // A claim without a class gets the cluster's own, which somebody may name later.
      const isKnown = isGiven(former) && isGiven(next);
      // The update itself checks a value that the preview doesn't know.
      return isSameAt([], former, next) === false && (isToGo || isKnown);
    });
    if (!isMade || changed === undefined) continue;
    const place = path.join(".");
    throw new Error(
      `${place}.${changed}: can't change on a volume that is there, and \`up\` deletes none; leave it as it was. To have another volume, copy the data there first.`,
    );
  }
}

const defaults: Readonly<Record<string, unknown>> = { accessMode: "ReadWriteOnce" };

function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null;
}
