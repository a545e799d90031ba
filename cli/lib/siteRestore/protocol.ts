// The JSON that the `site-restore` entrypoint command reads and prints. See docker/caretaker/site-restore.
import * as v from "valibot";
import { type JsonObject, tryParseJson } from "../util/json";
import { assertShape } from "../util/shape";

export interface SiteRestoreRequest {
  /** Location and passwords of a secondary repository. Undefined for the primary repository. */
  readonly source?: JsonObject;
  readonly asOf?: string;
  readonly before?: string;
  readonly cloud?: string;
  /** IDs at the first site, or names. */
  readonly vms?: readonly string[];
  /** VMs, by ID or name, that may be blocked or lack something without failing the restore. */
  readonly acceptMissing?: readonly string[];
  readonly labels?: readonly string[];
  readonly owners?: readonly string[];
  readonly hosts?: readonly string[];
  readonly networks?: Readonly<Record<string, string>>;
  readonly datastores?: Readonly<Record<string, string>>;
  readonly targetHosts?: readonly string[];
  readonly newAddresses?: boolean;
  readonly ignoreRequirements?: boolean;
  readonly siteLost?: boolean;
  readonly isolated?: string;
  readonly parallel?: number;
  readonly tierTimeoutSeconds?: number;
  /** The time from which the recovery time (RTO) is measured. */
  readonly startedAt?: string;
  /** Limits the restore to the VMs of the plan that the user has confirmed. */
  readonly confirmedVms?: readonly number[];
  readonly confirmedLostHosts?: readonly string[];
}

const vmShape = v.object({
  /** The VM's ID at the first site. */
  id: v.number(),
  name: v.string(),
  priority: v.number(),
  reason: v.nullish(v.string()),
  host: v.nullish(v.string()),
  bytes: v.number(),
  backupTime: v.nullish(v.string()),
  backupAgeSeconds: v.nullable(v.number()),
  /** Everything in which the restored VM differs from its original, including `missing`. */
  differences: v.array(v.string()),
  /** What the restored VM lacks, such as a disk. */
  missing: v.array(v.string()),
  accepted: v.boolean(),
  /** True if the VM is skipped because it was excluded from backups or from a planned failover. */
  optedOut: v.boolean(),
});

const plannedVmShape = v.object({
  ...vmShape.entries,
  owner: v.nullish(v.string()),
  /** "resume" continues an interrupted restore, and "none" means that the VM is already restored. */
  action: v.picklist(["restore", "resume", "none", "skip", "blocked"]),
  /** False for a VM that was powered off, which stays on hold. */
  start: v.nullable(v.boolean()),
  datastores: v.array(v.string()),
  networks: v.array(v.string()),
});

const plannedTierShape = v.object({
  priority: v.number(),
  vms: v.number(),
  bytes: v.number(),
  oldestBackupAgeSeconds: v.nullable(v.number()),
});

export const planShape = v.object({
  time: v.string(),
  source: v.string(),
  sameCloud: v.boolean(),
  isolated: v.nullable(v.string()),
  warnings: v.array(v.string()),
  /** False if a VM is blocked or lacks something that wasn't accepted. */
  ok: v.boolean(),
  bytes: v.number(),
  bytesPerSecond: v.number(),
  estimatedSeconds: v.number(),
  lostHosts: v.array(v.string()),
  tiers: v.array(plannedTierShape),
  vms: v.array(plannedVmShape),
});

const recoveryTimes = {
  startedAt: v.nullish(v.string()),
  readyAt: v.nullish(v.string()),
  rtoSeconds: v.nullable(v.number()),
};

const restoredVmShape = v.object({
  ...vmShape.entries,
  ...recoveryTimes,
  status: v.picklist([
    "responding",
    "running",
    "unresponsive",
    "held",
    "failed",
    "blocked",
    "skipped",
  ]),
  newId: v.nullish(v.number()),
  copiedAt: v.nullish(v.string()),
});

const restoredTierShape = v.object({
  ...recoveryTimes,
  priority: v.number(),
  vms: v.number(),
  failed: v.number(),
  unresponsive: v.number(),
  rpoSeconds: v.nullable(v.number()),
});

const resultShape = v.object({
  event: v.literal("result"),
  /** False if a VM has failed, was blocked, or lacks something that wasn't accepted. */
  ok: v.boolean(),
  /** True if the notice that makes a returning first site lock its VMs was written. */
  firstSiteNotified: v.nullish(v.boolean()),
  startedAt: v.string(),
  finishedAt: v.string(),
  seconds: v.number(),
  tiers: v.array(restoredTierShape),
  vms: v.array(restoredVmShape),
});

const progressShape = v.variant("event", [
  v.object({
    event: v.literal("vm"),
    time: v.string(),
    id: v.number(),
    name: v.string(),
    phase: v.string(),
    message: v.optional(v.string()),
  }),
  v.object({ event: v.literal("tier"), time: v.string(), priority: v.number(), phase: v.string() }),
  v.object({
    event: v.literal("progress"),
    time: v.string(),
    bytes: v.number(),
    totalBytes: v.number(),
    remainingSeconds: v.number(),
  }),
]);

/** Any other line of the Job's log, such as a note about a lost connection. */
interface LogEvent {
  readonly event: "log";
  readonly time: string;
  readonly message: string;
}

export type VmDetails = v.InferOutput<typeof vmShape>;
export type PlannedVm = v.InferOutput<typeof plannedVmShape>;
export type SiteRestorePlan = v.InferOutput<typeof planShape>;
export type RestoredVm = v.InferOutput<typeof restoredVmShape>;
export type SiteRestoreResult = v.InferOutput<typeof resultShape>;
export type ProgressEvent = v.InferOutput<typeof progressShape> | LogEvent;

export function parseLogLine(line: string): ProgressEvent | SiteRestoreResult {
  const value: unknown = tryParseJson(line);
  if (v.is(progressShape, value)) return value;
  if (!v.is(v.pick(resultShape, ["event"]), value)) {
    return { event: "log", time: new Date().toISOString(), message: line };
  }
  assertShape(resultShape, value, "the result in the restore Job's log");
  return value;
}
