import { describeAdoption, findLive, getHeadlessName, type LiveFrontEnd } from "../kubernetes";
import { GuardError, packageName } from "../util";
import { stringAt } from "../validation";

/** Rejects a component that is new to the state while its front-end runs: the update would give it new keys. */
export async function rejectSecondOwner(frontEnd: LiveFrontEnd): Promise<void> {
  const namespace = await findRunningFrontEnd(frontEnd);
  if (namespace === undefined) return;
  throw new GuardError(
    "FrontEndAlreadyExists",
    `Front-end ${frontEnd.name} already exists in namespace ${namespace}, but not in the state of this stack. ` +
      `An update would replace its passwords and keys, or delete it. ${describeAdoption()}`,
  );
}

/**
 * Rejects creating the headless Service of a running front-end. No input replaces that Service, so Pulumi is about to
 * replace every object, which happens if it concludes that the provider points to another cluster.
 */
export async function rejectRecreation(frontEnd: LiveFrontEnd, inputs: unknown): Promise<void> {
  const service = getHeadlessName(frontEnd.name);
  const isService =
    stringAt(inputs, ["kind"]) === "Service" && stringAt(inputs, ["metadata", "name"]) === service;
  if (!isService || (await findLive(frontEnd, "Service", service)).status !== "found") return;
  const namespace = await findRunningFrontEnd(frontEnd);
  if (namespace === undefined) return;
  throw new GuardError(
    "FrontEndRecreated",
    `Pulumi plans to recreate the objects of front-end ${frontEnd.name}, which is running in namespace ${namespace}. ` +
      "This happens if the address or the CA in the provider's kubeconfig changes. Deploy once with the previous kubeconfig and the provider's `clusterIdentifier` set, then change the kubeconfig. " +
      "For the default provider, `npx opennebula-kubernetes up` updates the state instead.",
  );
}

/** Returns the namespace of the front-end's StatefulSet, if that exists and isn't terminating. */
async function findRunningFrontEnd(frontEnd: LiveFrontEnd): Promise<string | undefined> {
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  const manager = stringAt(object, ["metadata", "labels", "app.kubernetes.io/managed-by"]);
  const isTerminating = stringAt(object, ["metadata", "deletionTimestamp"]) !== undefined;
  return manager === packageName && !isTerminating
    ? stringAt(object, ["metadata", "namespace"])
    : undefined;
}
