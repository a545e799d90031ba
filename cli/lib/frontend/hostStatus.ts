import { type HypervisorState, statesOf } from "../../../components/hypervisors";
import type { Address, Api } from "../kubernetes/client";
import { errorText } from "../util/errors";
import { type JsonObject, textAt } from "../util/json";
import { program } from "./inlineScript";

/** A hypervisor, with what it reports of its packages. */
export interface HostStatus extends HypervisorState {
  /** "drain" or "patch", where `npm run hypervisors` has taken it out of service. */
  readonly maintenance?: string;
  /** Number of packages of its system that have newer versions. */
  readonly waitingPatches?: number;
  /** The host has patches that need a restart. */
  readonly waitsForRestart?: boolean;
  /** Result for its virtual machines when the host died last. */
  readonly recovered?: string;
  /** Forecast for its virtual machines if the host died now; only with `recovery`. */
  readonly forecast?: string;
}

/** The status of the hypervisors. */
export interface HypervisorStatus {
  readonly hosts: readonly HostStatus[];
  /** Reason why OpenNebula didn't answer; the hosts are then those of the last enrolment. */
  readonly outdated: string | undefined;
}

/** Prints OpenNebula's hosts as JSON, in the container oned. */
export const showHosts = (): string[] =>
  program("library/runtime/states.rb", "caretaker/enrolment/host.rb", "library/status/hosts.rb");

/** Asks OpenNebula in the front-end's pod; without one, reads the result of the last enrolment. */
export async function hypervisorStatus(
  api: Api,
  pod: Address | undefined,
  enrolment: JsonObject | undefined,
): Promise<HypervisorStatus> {
  let outdated = "the pod isn't ready";
  try {
    if (pod !== undefined) {
      const output = await api.exec(pod, "oned", showHosts());
      return { hosts: hostsOf(output), outdated: undefined };
    }
  } catch (error) {
    outdated = errorText(error);
  }
  const hypervisors = textAt(enrolment, "data", "hypervisors");
  return { hosts: hypervisors === undefined ? [] : statesOf({ hypervisors }), outdated };
}

/** Reads the hosts that OpenNebula's pod has printed. */
export function hostsOf(output: string): HostStatus[] {
  return JSON.parse(output) as HostStatus[];
}
