import * as pulumi from "@pulumi/pulumi";
import type { EgressServer } from "../../network";
import {
  checkFields,
  getIfKnown,
  mapInput,
  type Problems,
  wholeNumberRule,
} from "../../validation";
import type { KnownHypervisor } from "../settings";
import { listDeviceServers, singleLineRule } from "./device";

/**
 * VM high availability. The VMs of a failed hypervisor restart on other hosts once that hypervisor is fenced, through
 * its `powerControl` or by an expired lease. VMs whose disks exist only on the failed host cannot fail over.
 */
export interface Recovery {
  /**
   * Number of seconds, from 3 to 3600, that a hypervisor can be unresponsive before it is fenced. The other hypervisors
   * are first asked whether they can reach it. Default: 5.
   */
  silenceSeconds?: number;
  /**
   * Enables self-fencing: each hypervisor holds a sanlock lease on shared file storage, such as NFS. An expired lease
   * confirms within 4 minutes that the host has failed, even without `powerControl`. A hypervisor that cannot write to
   * this storage for 80 seconds is reset by its watchdog, along with all its VMs. Default: false.
   */
  lease?: boolean;
  /** Fencing device user for each `powerControl` that does not set `user`. Default: none. */
  user?: pulumi.Input<string>;
  /** Secret fencing device password for each `powerControl` that does not set `password`. Default: none. */
  password?: pulumi.Input<string>;
}

export type RecoverySettings = Recovery & Required<Pick<Recovery, "silenceSeconds" | "lease">>;

/** Validates `recovery` and applies its defaults. Without `recovery`, no hypervisor is fenced. */
export function resolveRecovery(
  problems: Problems,
  recovery: Recovery | undefined,
): RecoverySettings | undefined {
  if (recovery === undefined) return undefined;
  return checkFields(
    problems,
    "recovery",
    { silenceSeconds: 5, lease: false, ...recovery },
    {
      silenceSeconds: wholeNumberRule("a timeout", 3, 3600, "seconds"),
      user: singleLineRule,
      password: singleLineRule,
    },
  );
}

/** Settings that determine which VMs fail over automatically. */
export interface FailoverSettings {
  readonly recovery?: RecoverySettings;
  readonly hypervisors?: pulumi.Input<readonly KnownHypervisor[]>;
}

/** Returns warnings about hypervisors that cannot be fenced, and about fencing devices that are never used. */
export function getRecoveryWarnings({ recovery, hypervisors = [] }: FailoverSettings): string[] {
  const [withDevice, withoutDevice] = [true, false].map((hasDevice) =>
    (getIfKnown(hypervisors) ?? [])
      .filter(({ powerControl }) => (powerControl !== undefined) === hasDevice)
      .map(({ name }) => name)
      .join(", "),
  );
  if (recovery === undefined) {
    return withDevice === ""
      ? []
      : [
          `${withDevice}: \`powerControl\` is set, but fencing is disabled. Add \`recovery: {}\` to enable it.`,
        ];
  }
  return withoutDevice === "" || recovery.lease
    ? []
    : [
        `${withoutDevice}: Without \`powerControl\` or \`recovery.lease: true\`, VMs do not fail over automatically. After a failure, confirm that the host is off and run \`npx opennebula-kubernetes hypervisors dead\` with its name.`,
      ];
}

/** Lists the optional image packages that fencing needs, if any hypervisor uses IPMI or a fence agent. */
export function listFencingRoles({ recovery, hypervisors = [] }: FailoverSettings): string[] {
  // If `hypervisors` is an Output, always install the fencing packages, so that adding a host doesn't change the image.
  const isNeeded =
    getIfKnown(hypervisors)?.some(
      ({ powerControl: { ipmi, agent } = {} }) => ipmi !== undefined || agent !== undefined,
    ) ?? true;
  return recovery !== undefined && isNeeded ? ["power"] : [];
}

/** Builds the JSON plan that docker/caretaker/recovery/plan.rb reads. */
export function buildRecoveryPlan(
  { silenceSeconds, lease, ...credentials }: RecoverySettings,
  hypervisors: pulumi.Input<readonly KnownHypervisor[]> = [],
): pulumi.Output<string> {
  const hosts = mapInput(hypervisors, (list) =>
    list.map(({ name, address, sshPort, powerControl }) => ({
      name,
      address,
      sshPort,
      ...(powerControl && { powerControl: { ...credentials, ...powerControl } }),
    })),
  );
  const plan = { afterSeconds: silenceSeconds, lease, hosts };
  return pulumi.secret(pulumi.jsonStringify(plan));
}

/** Lists the BMCs and PDUs that the front-end connects to in order to fence a failed hypervisor. */
export function listFencingServers({
  recovery,
  hypervisors = [],
}: FailoverSettings): pulumi.Input<pulumi.Input<EgressServer>[]> {
  if (recovery === undefined) return [];
  return mapInput(hypervisors, (hosts) =>
    hosts.flatMap(({ powerControl }) =>
      powerControl === undefined ? [] : listDeviceServers(powerControl),
    ),
  );
}
