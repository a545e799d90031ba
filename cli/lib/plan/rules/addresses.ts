import { isIPv4 } from "node:net";
import { type PlanRule, createItem } from "../planItem";
import { listChangedInputs } from "./restartReasons";

// Inputs that are expected to change the address.
const addressInputs = /^(expose|hostname|hypervisors|monitorAddress)\b/;

/** Reports a new front-end address that no input causes. Earlier releases defaulted to a DNS name. */
export const addressRule: PlanRule = (change) =>
  change.steps.flatMap((step) => {
    const address = step.changes.find(({ path }) =>
      path.includes("env[OPENNEBULA_HOSTNAME]"),
    )?.after;
    if (step.kind !== "StatefulSet" || typeof address !== "string" || !isIPv4(address)) return [];
    if (listChangedInputs(change).some((name) => addressInputs.test(name))) return [];
    const text = `Hypervisors now reach the front-end at its cluster IP ${address}, which is the new default. Set \`hostname\` and \`monitorAddress\` to use another address.`;
    return [createItem("AddressChanged", text, [step])];
  });
