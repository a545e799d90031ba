import type { Hypervisor } from "../../../components/hypervisors";
import {
  getRecordedInputs,
  type InputPath,
  type RecordedInputs,
} from "../../lib/pulumi/componentValues";
import type { JsonObject } from "../../lib/util/json";
import { matchShape, maybeString } from "../../lib/util/shape";

const prefix = "opennebula-kubernetes:";

/** Returns the key of an input in the stack configuration. */
export function getConfigKey(path: InputPath): string {
  return prefix + path;
}

/** Returns the key of a field of an entry in `hypervisors`. */
export function getHypervisorKey(index: number, field: keyof Hypervisor): string {
  return `${getConfigKey("hypervisors")}[${index}].${field}`;
}

/** Returns the inputs among the values of a stack configuration file. Secrets are encrypted. */
export function selectInputs(config: JsonObject): RecordedInputs {
  const entries = Object.entries(config)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, value]) => [key.slice(prefix.length), value] as const);
  return getRecordedInputs({ inputs: Object.fromEntries(entries) });
}

/** The stack program's key for the name of the front-end, which isn't an input. */
export const nameKey = `${prefix}name`;

/** The keys under which `quickstart` records its own state. */
export const stateKeys = {
  /** The ID of the cluster for which `quickstart` created the stack. */
  clusterId: "quickstart:cluster",
  /** The name of this host in `hypervisors`. */
  localHost: "quickstart:localHost",
  network: "quickstart:network",
  startsNetwork: "quickstart:startsNetwork",
  /** "yes" while the stack has settings that `up` hasn't deployed yet. */
  pending: "quickstart:pending",
} as const;

/** Returns the value of a key that isn't an input, or undefined unless it is a non-empty string. */
export function getSetting(config: JsonObject, key: string): string | undefined {
  return matchShape(maybeString, config[key]);
}
