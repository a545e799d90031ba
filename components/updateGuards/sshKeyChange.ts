import { publicKeyOf } from "../credentials";
import { errorMessage, type Inputs, valueAt } from "../validation";
import { generationsIn } from "./keyRotation";
import { hasFailed } from "./lastDeployment";

const generations = "sshKeyGenerations";

/**
 * Fails an update after which hypervisors could lock the front-end out, at preview already. A key that the last deployment
 * didn't list is the matter of `checkKeyRotation`.
 */
export function checkSshKeyChange(inputs: Inputs): void {
  const { oldInputs, newInputs } = inputs;
  const [wasRestored, isRestored] = [oldInputs, newInputs].map(
    (one) => valueAt(one, ["restore"]) !== undefined,
  );
  const [former, own] = [oldInputs, newInputs].map(ownKeyIn);
  // A new restore brings the key that belongs to its database.
  if (isRestored) {
    if (wasRestored) refuseIdle(oldInputs, newInputs);
  } else if (own !== undefined) checkOwnKey(own, inputs);
  else if (former === undefined) checkGenerations(inputs);
  else {
    throw new Error(
      "credentials.sshPrivateKey: is left out, and hypervisors don't know the key that would be made; leave it in, or announce the next one in keyRotation.furtherSshPublicKeys and then give that.",
    );
  }
}

function ownKeyIn(inputs: unknown): unknown {
  return valueAt(inputs, ["credentials", "sshPrivateKey"]);
}

/** A restored front-end has the backup's key, whatever the generations say: people would trust in a new key. */
function refuseIdle(oldInputs: unknown, newInputs: unknown): void {
  const [before, after] = [oldInputs, newInputs].map((one) => generationsIn(one, generations));
  if (before?.[0] === after?.[0] && after?.every((one) => before?.includes(one))) return;
  const violation =
    "changes no key, since the front-end has that of the backup in `restore`; announce a key of your own in keyRotation.furtherSshPublicKeys, and then give `credentials` in the place of `restore`.";
  throw new Error(errorMessage(`keyRotation.${generations}`, after, violation));
}

function checkOwnKey(own: unknown, { oldInputs, oldOutputs }: Inputs): void {
  const key = typeof own === "string" ? publicKeyOf(own) : undefined;
  // The constructor refuses what isn't a key, and an Output is known in the update itself.
  if (key === undefined) return;
  const former = ownKeyIn(oldInputs);
  const inUse = withoutComment(valueAt(oldOutputs, ["sshPublicKey"]));
  if (key === inUse || (typeof former === "string" && key === publicKeyOf(former))) return;
  const further = valueAt(oldInputs, ["keyRotation", "furtherSshPublicKeys"]);
  const isKnown = Array.isArray(further) && further.map(withoutComment).includes(key);
  const reason = isKnown ? doubt(oldOutputs) : "the last deployment didn't announce it";
  if (reason === undefined) return;
  throw new Error(
    `credentials.sshPrivateKey: hypervisors may not know this key, since ${reason}; keep the one in use, deploy keyRotation.furtherSshPublicKeys with the next public key first, and this change afterwards.`,
  );
}

function checkGenerations({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  const [before, after] = [oldInputs, newInputs].map((one) => generationsIn(one, generations));
  const [inUse] = after ?? [];
  if (inUse === undefined || inUse === before?.[0] || !before?.includes(inUse)) return;
  const reason = doubt(oldOutputs);
  if (reason === undefined) return;
  const violation = `puts a key in use that hypervisors may not know, since ${reason}; deploy ${JSON.stringify(before)} once more first.`;
  throw new Error(errorMessage(`keyRotation.${generations}`, after, violation));
}

/** Why hypervisors may lack the keys that the last deployment had for them; undefined if all is well. */
function doubt(outputs: unknown): string | undefined {
  if (hasFailed(outputs)) return "the last update didn't finish";
  const states = valueAt(outputs, ["hypervisorStates"]);
  const names = (Array.isArray(states) ? states : []).filter(hasMissed).map(nameOf);
  return names.length === 0
    ? undefined
    : `${names.join(", ")} couldn't get it and must come back, or leave \`hypervisors\``;
}

/** True if a host that OpenNebula knows lacks a key. New hosts, which never let the front-end in, lose nothing. */
function hasMissed(state: unknown): boolean {
  const [id, error, short, hasKeys] = ["id", "error", "state", "hasSshKeys"].map((key) =>
    valueAt(state, [key]),
  );
  if (id === undefined || (typeof error === "string" && / in yet\b/.test(error))) return false;
  // Images of earlier releases don't say it: one that was off or away may lack it.
  return typeof hasKeys === "boolean" ? !hasKeys : error !== undefined || short === "off";
}

function nameOf(state: unknown): string {
  return String(valueAt(state, ["name"]));
}

function withoutComment(key: unknown): string | undefined {
  return typeof key === "string" ? key.trim().split(/\s+/, 2).join(" ") : undefined;
}
