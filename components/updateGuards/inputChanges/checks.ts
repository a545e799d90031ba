import * as pulumi from "@pulumi/pulumi";
import { findUnboundClaims, type LiveFrontEnd } from "../../kubernetes";
import { getErrorMessage, GuardError } from "../../util";
import { beforeChange, beforeUpdate, type HookInputs, mergeHooks } from "../../validation";
import { checkBackupExposure, checkBackupPassword } from "./backup";
import { hasLastUpdateFailed } from "./comparison";
import { checkDatabaseChange, checkDatabaseDowngrade } from "./database";
import { checkHostKeys } from "./hostKeys";
import {
  checkKeyRotation,
  checkMonitorKeyGeneration,
  checkPasswordRotation,
  checkSshKeyChange,
} from "./keyRotation";
import { checkDatastoresRemoval, checkFederationRemoval } from "./removedInputs";
import { checkRestoreRemoval, type LastUpdate } from "./restore";
import { checkSharedAddresses } from "./sharedAddresses";
import {
  checkDataRemoval,
  checkImmutableClaimFields,
  listRemovableClaims,
  type RemovalInputs,
} from "./storage";
import { checkHostPackages, checkVersionChange } from "./version";

/** Each check throws to reject an update, or returns a warning. */
const checks: readonly ((inputs: HookInputs) => unknown)[] = [
  checkKeyRotation,
  checkMonitorKeyGeneration,
  checkPasswordRotation,
  checkSshKeyChange,
  checkBackupPassword,
  checkRestoreRemoval,
  checkVersionChange,
  checkHostPackages,
  checkDatabaseDowngrade,
  checkDatabaseChange,
  checkDatastoresRemoval,
  checkDataRemoval,
  checkImmutableClaimFields,
  checkFederationRemoval,
  checkSharedAddresses,
];

/** These also check a first deployment. */
const exposureChecks = [checkBackupExposure, checkHostKeys];

/** Returns the messages with which the checks would reject an update, for the CLI's plan. */
export function listUpdateRejections(inputs: HookInputs): string[] {
  return [...checks, ...exposureChecks].flatMap((check) => runCheck(check, inputs).rejection ?? []);
}

/** Returns the warnings of the checks, for the CLI's plan. */
export function listUpdateWarnings(inputs: HookInputs): string[] {
  return checks
    .map((check) => runCheck(check, inputs).warning)
    .filter((warning) => typeof warning === "string");
}

function runCheck(check: (inputs: HookInputs) => unknown, inputs: HookInputs) {
  try {
    return { warning: check(inputs) };
  } catch (error) {
    return { rejection: getErrorMessage(error) };
  }
}

/** Runs all checks and reports their rejections together, so that the user doesn't find them one update at a time. */
export function runUpdateChecks(inputs: RemovalInputs): void {
  const results = checks.map((check) => runCheck(check, inputs));
  const rejections = results.flatMap(({ rejection }) => rejection ?? []);
  if (rejections.length > 0) throw new GuardError("UpdateRejected", rejections.join("\n"));
  for (const { warning } of results) {
    if (typeof warning === "string") void pulumi.log.warn(warning);
  }
}

/** Returns the component's hooks that compare its old and new inputs. */
export function createUpdateHooks(
  frontEnd: LiveFrontEnd,
  last: LastUpdate,
): pulumi.ResourceHookBinding {
  const { name } = frontEnd;
  return mergeHooks(
    beforeUpdate(`${name}-keeps-what-it-has`, async (inputs) => {
      last.hasFinished = !hasLastUpdateFailed(inputs.oldOutputs);
      const unboundClaims = await findUnboundClaims(frontEnd, listRemovableClaims(name));
      runUpdateChecks({ ...inputs, unboundClaims });
    }),
    beforeChange(`${name}-keeps-its-backups-secret`, (inputs) => {
      for (const check of exposureChecks) check(inputs);
    }),
  );
}
