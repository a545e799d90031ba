import * as pulumi from "@pulumi/pulumi";
import {
  checkFields,
  getIfKnown,
  mapInput,
  type Problems,
  wholeNumberRule,
} from "../../validation";
import type { KnownHypervisor } from "../hypervisors";
import { lineRule } from "./deviceSettings";

/**
 * Recovery from a dead hypervisor: its virtual machines start on others when it is proven to be off, by its `powerControl`
 * or by a lease. Machines whose disks are only on that host can't.
 */
export interface Recovery {
  /**
   * Seconds without an answer after which a hypervisor is switched off, from 3 to 3600. Other hypervisors are asked first.
   * Default: 5.
   */
  silenceSeconds?: number;
  /**
   * Have each hypervisor hold a lease on shared storage with files, such as NFS. A lease that runs out proves within three
   * minutes that the hypervisor is dead, also without `powerControl`. A hypervisor that can't write to this storage for
   * 80 seconds is reset by its own watchdog, with all its virtual machines. Default: false.
   */
  lease?: boolean;
  /** User of each `powerControl` that names none. Default: none. */
  user?: pulumi.Input<string>;
  /** Password of that user, a secret. Default: none. */
  password?: pulumi.Input<string>;
}

export type RecoverySettings = Recovery & Required<Pick<Recovery, "silenceSeconds" | "lease">>;

/** Checks `recovery` and fills in what was left out. Without `recovery`, no hypervisor is switched off. */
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
      silenceSeconds: wholeNumberRule("a time of silence", 3, 3600, "seconds"),
      user: lineRule,
      password: lineRule,
    },
  );
}

/** The settings that decide which virtual machines start elsewhere by themselves. */
export interface RecoveredSettings {
  readonly recovery?: RecoverySettings;
  readonly hypervisors?: pulumi.Input<readonly KnownHypervisor[]>;
}

/** Names the hypervisors that can't be switched off, and power controls that nothing uses. */
export function recoveryWarnings({ recovery, hypervisors = [] }: RecoveredSettings): string[] {
  const [controlled, others] = [true, false].map((has) =>
    (getIfKnown(hypervisors) ?? [])
      .filter(({ powerControl }) => (powerControl !== undefined) === has)
      .map(({ name }) => name)
      .join(", "),
  );
  if (recovery === undefined) {
    return controlled === ""
      ? []
      : [
          `${controlled} can be switched off by \`powerControl\`, but nothing does; add \`recovery: {}\`.`,
        ];
  }
  return others === "" || recovery.lease
    ? []
    : [
        `${others}: without \`powerControl\` or \`recovery.lease: true\`, virtual machines start elsewhere only after somebody has seen that the host is off, and typed \`npx opennebula-kubernetes hypervisors dead\` with its name.`,
      ];
}

/** Role whose packages are only in the image if a hypervisor is switched off by IPMI or an agent. */
export function powerRoles({ recovery, hypervisors = [] }: RecoveredSettings): string[] {
  // The image must not depend on unresolved hosts: adding one would make the preview restart the front-end.
  const isNeeded =
    getIfKnown(hypervisors)?.some(
      ({ powerControl: { ipmi, agent } = {} }) => ipmi !== undefined || agent !== undefined,
    ) ?? true;
  return recovery !== undefined && isNeeded ? ["power"] : [];
}

/** Plan of the recovery, as docker/caretaker/recovery/plan.rb reads it. */
export function recoveryPlan(
  { silenceSeconds, lease, ...login }: RecoverySettings,
  hypervisors: pulumi.Input<readonly KnownHypervisor[]> = [],
): pulumi.Output<string> {
  const hosts = mapInput(hypervisors, (list) =>
    list.map(({ name, address, sshPort, powerControl }) => ({
      name,
      address,
      sshPort,
      ...(powerControl && { powerControl: { ...login, ...powerControl } }),
    })),
  );
  // Without leases, the pod stays as earlier releases made it.
  const plan = { afterSeconds: silenceSeconds, ...(lease && { lease }), hosts };
  return pulumi.secret(pulumi.jsonStringify(plan));
}
