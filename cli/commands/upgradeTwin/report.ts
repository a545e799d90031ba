import { formatList, formatShortList, formatCount } from "../../lib/util/format";
import type { CloneBackup } from "./backupReader";
import type { DatabaseUpgrade } from "./migration";

/** Comparison of the OpenNebula objects of one kind before and after an upgrade. */
export interface ObjectComparison {
  /** Number of unchanged objects. */
  readonly same: number;
  /** The changed objects, each with a description of the change. */
  readonly others: readonly string[];
}

/** How a clone is isolated from the network. */
export interface CloneIsolation {
  /** True if the pod disabled its network interfaces. */
  readonly isCutOff: boolean;
  /** True if a probe confirmed that the cluster enforces NetworkPolicies. Set only if the pod's network stays up. */
  readonly isClosed?: boolean;
}

/** State of the clone before the upgrade. */
export interface UpgradeBaseline extends CloneIsolation {
  /** The current OpenNebula version. */
  readonly version: string;
  readonly backup: CloneBackup;
}

export interface UpgradeSuccess extends UpgradeBaseline {
  readonly next: string;
  /** Expected API downtime in seconds with a single replica. Undefined before the first `up`. */
  readonly outage?: number;
  /** Number of replicas, if the front-end has more than one. A clone always has one. */
  readonly replicas?: number;
  /** Duration of the first start in seconds. */
  readonly firstStart?: number;
  /** Result of the database upgrade. Undefined if the database needed none. */
  readonly database: DatabaseUpgrade | undefined;
  readonly compared: Readonly<Record<string, ObjectComparison>>;
  /** Messages about custom driver files. */
  readonly drivers: readonly string[];
  /** Duration of the rollback in seconds, or the reason why the rollback failed. */
  readonly wayBack?: number | string;
}

/** Result of an upgrade test that failed, with messages that explain the failure. */
export interface UpgradeFailure extends UpgradeBaseline {
  readonly failure: readonly string[];
}

export type UpgradeTestResult = UpgradeSuccess | UpgradeFailure;

/** Display names of the kinds whose key isn't their name. */
const nouns: Readonly<Record<string, string>> = { vm: "VM", vn: "network" };

// Kinds that the report always lists. Other kinds appear only if their objects changed.
const alwaysReported = ["vm", "vn", "user"];

/** Formats the result of an upgrade test as one paragraph. */
export function formatUpgradeTest(result: UpgradeTestResult, now = new Date()): string {
  const { version, backup } = result;
  const time = formatTime(backup.time, now);
  if ("failure" in result) {
    return [
      `The upgrade from ${version} failed on the backup from ${time}.`,
      ...result.failure,
      "Your front-end is still running and wasn't modified.",
      ...describeIsolation(result),
    ].join(" ");
  }
  const { next, database, compared, drivers } = result;
  const step = version === next ? `${version} with the new settings` : `${version} → ${next}`;
  return [
    `${step}, tested on the backup from ${time}: ${formatDatabase(database)}.`,
    ...describeComparison(compared),
    ...drivers,
    ...describeDurations(result),
    ...describeIsolation(result),
  ].join(" ");
}

function describeDurations(result: UpgradeSuccess): string[] {
  const { outage, replicas, firstStart, wayBack: rollback } = result;
  const formatSeconds = (time: number): string => `${Math.max(1, Math.round(time))} s`;
  const more = replicas === undefined ? "" : `, or longer with ${replicas} replicas`;
  return [
    outage === undefined ? [] : [`Expected API downtime: about ${formatSeconds(outage)}${more}.`],
    firstStart === undefined ? [] : [`The first start takes about ${formatSeconds(firstStart)}.`],
    typeof rollback === "number" ? [`Rollback tested: ${formatSeconds(rollback)}.`] : [],
    typeof rollback === "string" ? [`Rollback failed: ${rollback}`] : [],
  ].flat();
}

/** Formats the time of day, preceded by the date unless it is today. */
function formatTime(time: string, now: Date): string {
  const [day = "", clock = ""] = time.split("T");
  const today = now.toISOString().startsWith(day);
  return `${today ? "" : `${day} `}${clock.slice(0, 5)} UTC`;
}

function formatDatabase(database: DatabaseUpgrade | undefined): string {
  if (database === undefined) return "no database upgrade needed";
  const { seconds, repaired, left } = database;
  const repairs =
    repaired.length === 0 ? "nothing repaired" : `repaired: ${formatShortList(repaired)}`;
  const rest = left.length === 0 ? "" : `; not repaired: ${formatShortList(left)}`;
  return `database ${Math.max(1, Math.round(seconds))} s, ${repairs}${rest}`;
}

function describeComparison(compared: UpgradeSuccess["compared"]): string[] {
  const count = (amount: number, kind: string) => formatCount(amount, nouns[kind] ?? kind);
  const counts = alwaysReported.map((kind) => count(compared[kind]?.same ?? 0, kind));
  const changes = Object.entries(compared)
    .filter(([, { others }]) => others.length > 0)
    .map(
      ([kind, { others }]) => `${count(others.length, kind)} changed: ${formatShortList(others)}.`,
    );
  return [`${formatList(counts)} are unchanged.`, ...changes];
}

function describeIsolation({ isCutOff, isClosed = false }: UpgradeBaseline): string[] {
  if (isCutOff) return [];
  const caveat = isClosed ? "" : ", provided that the cluster enforces NetworkPolicies";
  return [
    `The cluster didn't allow the clone to disable its network, so a NetworkPolicy isolated it${caveat}. The clone had no keys and no real drivers.`,
  ];
}
