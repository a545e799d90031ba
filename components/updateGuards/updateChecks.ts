import * as pulumi from "@pulumi/pulumi";
import { findUnboundClaims, type LiveFrontEnd } from "../kubernetes";
import { beforeChange, beforeUpdate, type Inputs, mergeHooks } from "../validation";
import { checkBackupPassword } from "./backupPassword";
import { checkClaimChange } from "./claimChange";
import { checkDatabaseChange } from "./databaseChange";
import { checkDataRemoval, listRemovableClaims, type RemovalInputs } from "./dataRemoval";
import { checkExposure } from "./exposure";
import { checkKeyRotation, checkPasswordRotation } from "./keyRotation";
import { hasFailed } from "./lastDeployment";
import { checkDatastoresRemoval, checkFederationRemoval } from "./removals";
import { checkRestoreRemoval, type LastUpdate } from "./restoreChange";
import { checkServerVersion } from "./serverVersion";
import { checkSshKeyChange } from "./sshKeyChange";
import { checkVersionChange } from "./versionChange";

/** Each throws why an update is refused, or returns a warning. */
const checks: readonly ((inputs: Inputs) => unknown)[] = [
  checkKeyRotation,
  checkPasswordRotation,
  checkSshKeyChange,
  checkBackupPassword,
  checkRestoreRemoval,
  checkVersionChange,
  checkServerVersion,
  checkDatabaseChange,
  checkDatastoresRemoval,
  checkDataRemoval,
  checkClaimChange,
  checkFederationRemoval,
];

/** The sentences by which these checks refuse an update, for those who plan one. */
export function refusalsOf(inputs: Inputs): string[] {
  return [...checks, checkExposure].flatMap((check) => outcomeOf(check, inputs).refusal ?? []);
}

function outcomeOf(check: (inputs: Inputs) => unknown, inputs: Inputs) {
  try {
    return { warning: check(inputs) };
  } catch (error) {
    return { refusal: error instanceof Error ? error.message : String(error) };
  }
}

/** Says everything at once: who takes several changes back would otherwise hear of one after the other. */
export function checkAll(inputs: RemovalInputs): void {
  const outcomes = checks.map((check) => outcomeOf(check, inputs));
  const refusals = outcomes.flatMap(({ refusal }) => refusal ?? []);
  if (refusals.length > 0) throw new Error(refusals.join("\n"));
  for (const { warning } of outcomes) {
    if (typeof warning === "string") void pulumi.log.warn(warning);
  }
}

/** Returns the component's hooks that compare its last arguments with the next ones. */
export function createUpdateHooks(
  frontEnd: LiveFrontEnd,
  last: LastUpdate,
): pulumi.ResourceHookBinding {
  const { name } = frontEnd;
  return mergeHooks(
    beforeUpdate(`${name}-keeps-what-it-has`, async (inputs) => {
      last.hasFinished = !hasFailed(inputs.oldOutputs);
      checkAll({
        ...inputs,
        unboundClaims: await findUnboundClaims(frontEnd, listRemovableClaims(name)),
      });
    }),
    beforeChange(`${name}-keeps-its-backups-secret`, checkExposure),
  );
}
