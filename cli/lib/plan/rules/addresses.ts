import { isIPv4 } from "node:net";
import { type Rule, sentence } from "../planItem";
import { changedArguments } from "./restartReasons";

// Who changes these expects another address.
const chosen = /^(expose|hostname|hypervisors|monitorAddress)\b/;

/** Says that hypervisors reach the front-end by another address, although nobody has chosen one: the default was a name once. */
export const addressRule: Rule = (change) =>
  change.steps.flatMap((step) => {
    const moved = step.changes.find(({ path }) => path.includes("env[OPENNEBULA_HOSTNAME]"));
    const address = typeof moved?.after === "string" ? moved.after : "";
    const isExpected = changedArguments(change).some((name) => chosen.test(name));
    if (step.kind !== "StatefulSet" || !isIPv4(address) || isExpected) return [];
    const text =
      `Hypervisors reach the front-end at ${address} from now on, the address of its Service in the cluster, which is the new default; ` +
      "`hostname` and `monitorAddress` keep another.";
    return [sentence("address", text, [step])];
  });
