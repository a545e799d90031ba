import { claimName } from "../kubernetes";
import { type Inputs, isSameAt, valueAt } from "../validation";
import { hasFailed } from "./lastDeployment";

/** The arguments of a hook, and the PVCs that may be removed because they were never bound. */
export interface RemovalInputs extends Inputs {
  readonly unboundClaims?: readonly string[];
}

/** Returns the names of the PVCs whose removal `checkDataRemoval` may reject. */
export function listRemovableClaims(frontEnd: string): string[] {
  return volumes.map(({ getClaimName }) => getClaimName(frontEnd));
}

/**
 * Fails an update by which a front-end could lose its namespace or a volume, at preview already: Pulumi deletes what leaves the
 * program as `destroy` does. After an update that failed, nobody knows which of them `storage.retain` protects.
 */
export function checkDataRemoval(inputs: RemovalInputs): void {
  const { oldInputs, oldOutputs } = inputs;
  const isToGo = valueAt(oldInputs, ["storage", "retain"]) === false;
  if (!isToGo && !hasFailed(oldOutputs)) return;
  const [property, what] = leftIn(inputs) ?? [];
  if (property === undefined || what === undefined) return;
  throw new Error(
    isToGo
      ? `${property}: this change would delete ${what}, since the last deployment had \`storage.retain: false\`, and only \`destroy\` deletes data. To keep it, deploy \`storage.retain: true\` first, with nothing else changed, and this change afterwards; to begin anew, run \`destroy\` first.`
      : `${property}: this change could delete ${what}, since the last update didn't finish. Deploy that once more without this change; if this front-end has never run, run \`destroy\` first.`,
  );
}

/** The first argument by which something with data leaves the program, and what that is. */
function leftIn({
  name = "",
  oldInputs,
  newInputs,
  oldOutputs,
  unboundClaims = [],
}: RemovalInputs): readonly string[] | undefined {
  // A front-end that is renamed by an alias had its namespace from the former name.
  const former = valueAt(oldInputs, ["namespace"]) ?? valueAt(oldOutputs, ["namespace"]) ?? name;
  const next = valueAt(newInputs, ["namespace"]) ?? name;
  const isManaged = makesNamespace(oldInputs);
  const all = isManaged ? "the data volume, and the namespace around it" : "the data volume";
  if (isSameAt([], former, next) === false) return ["namespace", all];
  if (isManaged && !makesNamespace(newInputs)) return ["createNamespace", all];
  const lost = volumes.find(
    ({ isOwn, getClaimName }) =>
      isOwn(oldInputs) && !isOwn(newInputs) && !unboundClaims.includes(getClaimName(name)),
  );
  return lost && [lost.property, lost.what];
}

function makesNamespace(inputs: unknown): boolean {
  return valueAt(inputs, ["createNamespace"]) !== false;
}

/** Volumes whose claims the component makes, unless the user names one. */
const volumes = [
  {
    property: "storage.existingClaim",
    getClaimName: (name: string) => claimName(name),
    what: "the data volume",
    isOwn: (inputs: unknown) => !isGiven(inputs, "storage", "existingClaim"),
  },
  {
    property: "storage.datastores.existingClaim",
    getClaimName: (name: string) => `${name}-datastores`,
    what: "the volume with images and disks",
    isOwn: (inputs: unknown) =>
      isGiven(inputs, "storage", "datastores") &&
      !isGiven(inputs, "storage", "datastores", "existingClaim"),
  },
  {
    property: "database",
    getClaimName: (name: string) => claimName(`${name}-database`),
    what: "the volume of `database.bundled`",
    isOwn: (inputs: unknown) => isGiven(inputs, "database", "bundled"),
  },
];

function isGiven(inputs: unknown, ...path: readonly string[]): boolean {
  const value = valueAt(inputs, path);
  return value !== undefined && value !== null;
}
