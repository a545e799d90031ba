import type * as pulumi from "@pulumi/pulumi";
import { createBackups, withRetainedPasswords } from "../backup";
import { createRecovery, enrollHypervisors, type HypervisorState } from "../hypervisors";
import { createShowback } from "../showback";
import { createVmBackup } from "../vmBackup";
import type { StepContext } from "./context";
import type { RunningFrontEnd } from "./frontEnd";

/** Adds the KVM hosts to OpenNebula, sends them the front-end's addresses, and sets up VM failover. Returns their states. */
export function enrollHosts(
  { runtime, settings }: StepContext,
  frontEnd: RunningFrontEnd,
): pulumi.Output<HypervisorState[]> {
  const states = enrollHypervisors(frontEnd.afterStart, runtime, settings, frontEnd);
  createRecovery(frontEnd.afterStart, runtime, settings, frontEnd);
  return states;
}

/** Creates the CronJobs for backups of the front-end and its VMs, and for showback. Returns the backups' outputs. */
export function scheduleJobs({ runtime, settings }: StepContext, frontEnd: RunningFrontEnd) {
  const { afterStart } = frontEnd;
  const backups = createBackups(afterStart, runtime, settings.backup, frontEnd);
  const backupPassword = createVmBackup(afterStart, runtime, settings, {
    ...frontEnd,
    backups,
    keptPasswords: withRetainedPasswords(afterStart),
  });
  createShowback(afterStart, runtime, settings, frontEnd);
  return { lastBackup: backups.last, backupPassword };
}
