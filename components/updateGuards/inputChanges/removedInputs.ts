import { GuardError } from "../../util";
import { type HookInputs } from "../../validation";
import { hasLastUpdateFailed } from "./comparison";
import { getInput, hasInput } from "./inputPath";

/** Rejects removing `storage.datastores`, which would detach the volume with the front-end's images. */
export function checkDatastoresRemoval({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  const [had, has] = [oldInputs, newInputs].map((inputs) => hasInput(inputs, "storage.datastores"));
  // Allow the removal after a failed update, because only the pod knows whether the images were moved.
  if (!had || has || hasLastUpdateFailed(oldOutputs)) return;
  throw new GuardError(
    "DatastoresRemoved",
    "storage.datastores: can't be removed, because the front-end would lose access to the images and disks on that volume. Keep it.",
  );
}

/** Rejects removing `federation` from a slave zone, which would be left without a master or local users. */
export function checkFederationRemoval({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  if (getInput(oldInputs, "federation.mode") !== "slave") return;
  if (getInput(newInputs, "federation") !== undefined || hasLastUpdateFailed(oldOutputs)) return;
  throw new GuardError(
    "FederationRemoved",
    'federation: can\'t be removed, because this zone gets its users from the master. To leave the federation and keep the users, set `federation.mode` to "master".',
  );
}
