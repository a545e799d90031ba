import { derivePublicKey, type KeyRotation, listRetainedGenerations } from "../../credentials";
import type { HypervisorState } from "../../hypervisors";
import { getArray, getValue, GuardError } from "../../util";
import { formatViolation, type HookInputs } from "../../validation";
import { hasLastUpdateFailed } from "./comparison";
import { getInput, getOutput, hasBackups, hasInput } from "./inputPath";

const keys = [
  { generations: "sshKeyGenerations", credential: "credentials.sshPrivateKey" },
  { generations: "hostKeyGenerations", credential: "credentials.sshHostKey" },
] as const;

// The rotatable passwords. A new one can be activated at once, but the old one must stay valid for one update.
const passwords = [
  {
    generations: "databasePasswordGenerations",
    isUsed: (inputs: unknown) => hasInput(inputs, "database.bundled"),
  },
  { generations: "backupPasswordGenerations", isUsed: hasBackups },
] as const;

/** Rejects activating a key that hasn't been distributed to the hypervisors yet. */
export function checkKeyRotation({ oldInputs, newInputs }: HookInputs): void {
  for (const { generations, credential } of keys) {
    if ([oldInputs, newInputs].some((inputs) => getInput(inputs, credential) !== undefined)) {
      continue;
    }
    const before = readGenerations(oldInputs, generations);
    const after = readGenerations(newInputs, generations);
    const [active] = after;
    if (active === undefined || before.includes(active)) continue;
    const property = `keyRotation.${generations}`;
    const violation = `activates a key that the hypervisors don't have, because the last deployment had ${JSON.stringify(before)}. Deploy ${JSON.stringify([...before, active])} first.`;
    throw new GuardError("KeyNotDistributed", formatViolation(property, after, violation));
  }
}

/** Rejects a lower generation of the monitoring keys. They are derived from the number, so replaced keys would be valid again. */
export function checkMonitorKeyGeneration({ oldInputs, newInputs }: HookInputs): void {
  const [before, after] = [oldInputs, newInputs].map(
    (inputs) => getInput(inputs, "keyRotation.monitorKeyGeneration") ?? 1,
  );
  if (typeof before !== "number" || typeof after !== "number" || after >= before) return;
  const violation = `is lower than the deployed ${before}, which would make replaced monitoring keys valid again. Set it to ${before}, or to ${before + 1} for new keys.`;
  const message = formatViolation("keyRotation.monitorKeyGeneration", after, violation);
  throw new GuardError("KeyGenerationLowered", message);
}

/** Rejects removing a password that may still be in use. */
export function checkPasswordRotation({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  for (const { generations, isUsed } of passwords) {
    if (![oldInputs, newInputs].every(isUsed)) continue;
    const before = readGenerations(oldInputs, generations);
    const [active] = before;
    const after = readGenerations(newInputs, generations);
    const property = `keyRotation.${generations}`;
    // Don't reject a dropped backup password here, because a separate check does so with a more specific message.
    const isDropped = before.some(
      (generation) => !listRetainedGenerations(after).includes(generation),
    );
    if (generations === "backupPasswordGenerations" && isDropped) continue;
    if (active !== undefined && !after.includes(active)) {
      const violation = `removes password ${active}, which stays in use until the new one is deployed. Deploy ${JSON.stringify([...after, active])} first.`;
      throw new GuardError("PasswordInUse", formatViolation(property, after, violation));
    }
    if (
      hasLastUpdateFailed(oldOutputs) &&
      before.some((generation) => !after.includes(generation))
    ) {
      const violation = `removes a password that may be in use, because the last update didn't finish. Deploy ${JSON.stringify(before)} once more first.`;
      throw new GuardError("PasswordMayBeInUse", formatViolation(property, after, violation));
    }
  }
}

/** Returns the valid generations of a key or password, with the active one first. */
export function readGenerations(inputs: unknown, generations: keyof KeyRotation): number[] {
  const list = getInput(inputs, `keyRotation.${generations}`);
  return Array.isArray(list) ? list.filter((item) => typeof item === "number") : [1];
}

const generations = "sshKeyGenerations";
const property = `keyRotation.${generations}`;

/**
 * Rejects an SSH key change that could lock the front-end out of its hypervisors. `checkKeyRotation` covers generations
 * that the last deployment didn't list.
 */
export function checkSshKeyChange(inputs: HookInputs): void {
  const { oldInputs, newInputs } = inputs;
  const [previousKey, customKey] = [oldInputs, newInputs].map(getCustomKey);
  // Skip the checks for a new restore, because it supplies the SSH key that matches the restored database.
  if (getInput(newInputs, "restore") !== undefined) {
    if (getInput(oldInputs, "restore") !== undefined) rejectIneffectiveRotation(inputs);
  } else if (customKey !== undefined) checkCustomKey(customKey, inputs);
  else if (previousKey === undefined) checkGenerations(inputs);
  else {
    throw new GuardError(
      "SshKeyRemoved",
      "credentials.sshPrivateKey: can't be removed, because the hypervisors wouldn't accept a generated key. Keep it, or distribute the next key with `keyRotation.furtherSshPublicKeys` and then switch to that key.",
    );
  }
}

function getCustomKey(inputs: unknown): unknown {
  return getInput(inputs, "credentials.sshPrivateKey");
}

/** Rejects rotating the SSH key while `restore` is set, because the front-end keeps using the backup's key. */
function rejectIneffectiveRotation({ oldInputs, newInputs }: HookInputs): void {
  const before = readGenerations(oldInputs, generations);
  const after = readGenerations(newInputs, generations);
  if (before[0] === after[0] && after.every((generation) => before.includes(generation))) return;
  const violation =
    "has no effect, because the front-end uses the key from the backup in `restore`. Distribute a custom key with `keyRotation.furtherSshPublicKeys`, and then replace `restore` with `credentials`.";
  throw new GuardError("RotationHasNoEffect", formatViolation(property, after, violation));
}

function checkCustomKey(privateKey: unknown, { oldInputs, oldOutputs }: HookInputs): void {
  const key = typeof privateKey === "string" ? derivePublicKey(privateKey) : undefined;
  // Skip an invalid key, which input validation rejects, and an unknown one, which the update checks again.
  if (key === undefined) return;
  const previous = getCustomKey(oldInputs);
  const active = stripComment(getOutput(oldOutputs, "sshPublicKey"));
  if (key === active || (typeof previous === "string" && key === derivePublicKey(previous))) return;
  const distributed = getArray(getInput(oldInputs, "keyRotation.furtherSshPublicKeys")).map(
    stripComment,
  );
  const reason = distributed.includes(key)
    ? findDistributionGap(oldOutputs)
    : "the last deployment didn't distribute it";
  if (reason === undefined) return;
  throw new GuardError(
    "KeyNotDistributed",
    `credentials.sshPrivateKey: the hypervisors may not accept this key, because ${reason}. Keep the current key, and first deploy the new public key in \`keyRotation.furtherSshPublicKeys\`.`,
  );
}

function checkGenerations({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  const before = readGenerations(oldInputs, generations);
  const after = readGenerations(newInputs, generations);
  const [active] = after;
  if (active === undefined || active === before[0] || !before.includes(active)) return;
  const reason = findDistributionGap(oldOutputs);
  if (reason === undefined) return;
  const violation = `activates a key that the hypervisors may not accept, because ${reason}. Deploy ${JSON.stringify(before)} once more first.`;
  throw new GuardError("KeyNotDistributed", formatViolation(property, after, violation));
}

/** Returns why hypervisors may lack the keys of the last deployment, or undefined if all have them. */
function findDistributionGap(outputs: unknown): string | undefined {
  if (hasLastUpdateFailed(outputs)) return "the last update didn't finish";
  const hosts = getArray(getOutput(outputs, "hypervisorStates")).filter(isMissingKeys);
  if (hosts.length === 0) return undefined;
  const names = hosts.map((host) => String(getHostField(host, "name"))).join(", ");
  return `${names} didn't receive it and must be brought back online or removed from \`hypervisors\``;
}

/** Returns true if an enrolled host lacks a key. New hosts that never authorized the front-end lose nothing. */
function isMissingKeys(host: unknown): boolean {
  const [id, error, hasKeys] = (["id", "error", "hasSshKeys"] as const).map((key) =>
    getHostField(host, key),
  );
  if (id === undefined || (typeof error === "string" && / in yet\b/.test(error))) return false;
  return hasKeys !== true;
}

function getHostField(host: unknown, key: keyof HypervisorState): unknown {
  return getValue(host, key);
}

function stripComment(key: unknown): string | undefined {
  return typeof key === "string" ? key.trim().split(/\s+/, 2).join(" ") : undefined;
}
