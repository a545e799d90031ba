import { isIPv4 } from "node:net";
import { type Rule, sentence } from "../planItem";
import { changedArguments } from "./restartReasons";

// Inputs that are expected to change the address.
const addressInputs = /^(expose|hostname|hypervisors|monitorAddress)\b/;

/**
 * Reports that hypervisors get a new front-end address without an input change. Earlier releases defaulted to a DNS
 * name.
 */
export const addressRule: Rule = (change) =>
  change.steps.flatMap((step) => {
    const hostnameChange = step.changes.find(({ path }) =>
      path.includes("env[OPENNEBULA_HOSTNAME]"),
    );
    const address = typeof hostnameChange?.after === "string" ? hostnameChange.after : "";
    const isExpected = changedArguments(change).some((name) => addressInputs.test(name));
    if (step.kind !== "StatefulSet" || !isIPv4(address) || isExpected) return [];
    const text =
      `Hypervisors now reach the front-end at its cluster IP ${address}, which is the new default. ` +
      "Set `hostname` and `monitorAddress` to use another address.";
    return [sentence("AddressChanged", text, [step])];
  });
