// Showback (VM cost reports): default prices, and the CronJob that calculates costs and then purges old records.

import { rejectConflictingSettings, type ResolvedSetting, SettingAction } from "../configuration";
import { scheduleRule, type Scope } from "../kubernetes";
import { buildSshClient, type SshServer } from "../pod";
import {
  checkFields,
  type Problems,
  retentionRule,
  type Rule,
  type WithDefaults,
} from "../validation";
import { createCronJob, type Runtime } from "../workload";

/** Monthly VM cost reports, shown by `oneshowback list` and Sunstone. Costs are 0 until you set prices. */
export interface Showback {
  /** Enables the scheduled cost calculation. Default: true. Pod restart: sometimes. */
  enabled?: boolean;
  /**
   * Schedule of the calculation, as a five-field cron expression in `timeZone`. Default: daily at midnight, as in
   * OpenNebula's packages. Pod restart: sometimes.
   */
  schedule?: string;
  /** Default hourly prices. The first run after a change also applies them to past months. Default: none. */
  costs?: ShowbackCosts;
}

export type ShowbackSettings = WithDefaults<Showback, "enabled" | "schedule">;

export function resolveShowback(problems: Problems, showback: Showback = {}): ShowbackSettings {
  const settings = { enabled: true, schedule: "0 0 * * *", ...showback };
  const rules = { cpu: costRule, memory: costRule, disk: costRule };
  checkFields(problems, "showback.costs", settings.costs ?? {}, rules);
  return checkFields(problems, "showback", settings, { schedule: scheduleRule });
}

/** Validates `terminatedVmRetentionDays`. */
export function resolveRetention(
  problems: Problems,
  { terminatedVmRetentionDays }: { readonly terminatedVmRetentionDays?: number },
): number | undefined {
  const rules = { terminatedVmRetentionDays: retentionRule };
  return checkFields(problems, "", { terminatedVmRetentionDays }, rules).terminatedVmRetentionDays;
}

const component = "showback";

/** Deadline of the showback Job. It is long, because a large cloud can have many months of costs to calculate. */
const deadlineSeconds = 6 * 3600;

/** Creates the CronJob that calculates costs and purges terminated VMs, on the leader pod over SSH. */
export function createShowback(
  scope: Scope,
  runtime: Runtime,
  settings: { readonly showback: ShowbackSettings; readonly terminatedVmRetentionDays?: number },
  frontEnd: SshServer,
): void {
  const { enabled, schedule } = settings.showback;
  const days = settings.terminatedVmRetentionDays;
  if (!enabled && days === undefined) return;
  const env =
    days === undefined
      ? []
      : [
          { name: "OPENNEBULA_SHOWBACK", value: String(enabled) },
          { name: "OPENNEBULA_PURGE_DAYS", value: String(days) },
        ];
  const job = {
    role: "showback",
    component,
    deadline: deadlineSeconds,
    requests: { cpu: "10m", memory: "32Mi" },
    ...buildSshClient(scope, frontEnd, { env }),
  };
  createCronJob(scope, runtime, job, { suffix: "showback", schedule, failedJobsHistoryLimit: 1 });
}

/** Hourly prices, in any currency, for VMs whose template and disks set none. Sets DEFAULT_COST in oned.conf. */
export interface ShowbackCosts {
  /** Hourly price of one CPU. Default: none. */
  cpu?: number;
  /** Hourly price of 1 GB (1024 MB) of memory. Default: none. */
  memory?: number;
  /** Hourly price of 1 GB (1024 MB) of disk. Default: none. */
  disk?: number;
}

const costRule: Rule<number> = (value) =>
  Number.isFinite(value) && value >= 0 && value <= 1e9
    ? undefined
    : "is not a valid hourly price. Use a number from 0 to 1000000000.";

/** Input name, DEFAULT_COST key and divisor. OpenNebula prices memory and disk per MB. */
const costKeys = [
  ["cpu", "CPU_COST", 1],
  ["memory", "MEMORY_COST", 1024],
  ["disk", "DISK_COST", 1024],
] as const;

const onedFile = "/etc/one/oned.conf";

/** Returns the oned.conf changes for the configured prices. */
export function buildCostChanges(costs: ShowbackCosts = {}): ResolvedSetting[] {
  return costKeys.flatMap(([name, key, divisor]) => {
    const cost = costs[name];
    if (cost === undefined) return [];
    const value = formatDecimal(cost / divisor);
    const path = `DEFAULT_COST/${key}`;
    const input = `showback.costs.${name}`;
    return [{ file: onedFile, path, value, action: SettingAction.Set, secret: false, input }];
  });
}

/** Rejects `settings` entries for a price that `showback.costs` also sets. */
export function checkShowbackCosts(
  problems: Problems,
  settings: {
    readonly showback: ShowbackSettings;
    readonly configurationChanges: readonly ResolvedSetting[];
  },
): void {
  const { costs = {} } = settings.showback;
  const configured = costKeys
    .filter(([name]) => costs[name] !== undefined)
    .map(([name, key]) => ({
      file: onedFile,
      path: `DEFAULT_COST/${key}`,
      argument: `showback.costs.${name}`,
    }));
  rejectConflictingSettings(problems, settings.configurationChanges, configured);
}

// Avoids exponent notation, which some parsers of oned.conf do not support.
function formatDecimal(value: number): string {
  return value.toFixed(15).replace(/\.?0+$/, "");
}
