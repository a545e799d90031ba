import { formatList, capitalize } from "../util/format";
import type { PlanStep } from "./compare/step";
import type { FrontEndChange } from "./frontEnd";

/** Plan item codes by category, in display order. The JSON output of `diff` reports the category as `topic`. */
const codesByCategory = {
  data: [
    "UpdateRejected",
    "RetentionChanged",
    "VolumeChanged",
    "DatastoresMoved",
    "DatabaseChanged",
    "PvcCreated",
    "PvcExpanded",
    "PvcReplaced",
    "PvcReleased",
    "PvcDeleted",
    "HistoryDeleted",
  ],
  loss: [
    "FrontEndDeleted",
    "FrontEndMoved",
    "StatefulSetReplaced",
    "ServiceReplaced",
    "ServiceDeleted",
    "ResourceDestroyed",
    "FeatureDisabled",
    "BackupRestored",
    "HostsRemoved",
  ],
  upgrade: ["FrontEndUpgrade", "DeferredUpgrade"],
  restart: ["FrontEndCreated", "FrontEndRestart", "ReplicaRestart", "DatabaseRestart"],
  hypervisors: ["EnrollmentChanged", "HostsChanged", "HypervisorsUpdated", "FailoverChanged"],
  address: ["AddressChanged", "ServiceChanged", "NetworkPolicyChanged", "ClientTlsChanged"],
  keys: ["CredentialChanged", "KeyChanged", "PasswordChanged", "CertificateChanged"],
  image: ["ImageChanged", "ImagePullCheck"],
  object: ["ResourceChanged", "ResourcesChanged", "ResourcesRenamed", "FeatureChanged", "NoEffect"],
  unknown: ["UnknownValue", "ClusterMayChange"],
} as const;

type Category = keyof typeof codesByCategory;

/** Identifies the kind of change that a plan item describes. Code must match this instead of the item's text. */
export type PlanItemCode = (typeof codesByCategory)[Category][number];

const categories = Object.keys(codesByCategory) as readonly Category[];

/** The text of a plan item, and the changed inputs that the text names as the reason. */
export interface Explanation {
  readonly text: string;
  readonly inputs?: readonly string[];
}

export interface PlanItem extends Explanation {
  readonly code: PlanItemCode;
  readonly category: Category;
  /** True if something is deleted or replaced, or data is affected. */
  readonly destructive: boolean;
  /** True if the item describes a possibility, or a change whose effect is unknown. */
  readonly isUncertain?: boolean;
  /** True if the change itself rests on an assumption, which its text says. */
  readonly isAssumed?: boolean;
  /** True for a caveat that holds for every change of the program. */
  readonly isStanding?: boolean;
  /** The steps that the item explains, the main step first. */
  readonly steps: readonly PlanStep[];
  /** Short text with which the change is mentioned in the plan's line about the restart, instead of on its own line. */
  readonly restartNote?: string;
  /** Extra work that the change causes during the restart, such as a database upgrade. */
  readonly work?: string;
  /** The reason and downtime of the pod restart. Set only on the plan item that announces the restart. */
  readonly restart?: RestartForecast;
}

/** The reason for a front-end restart, and its expected downtime. */
export interface RestartForecast {
  /** What happens to the operations that are running. */
  readonly drain: string;
  readonly code: PlanItemCode;
  /** What restarts, and why. */
  readonly summary: string;
  /** The changed inputs that cause the restart. */
  readonly inputs: readonly string[];
  /** The services that are unavailable during the restart. */
  readonly services: readonly string[];
  /** The expected downtime, as text and in seconds. */
  readonly time: string;
  readonly seconds: number;
  /** Work that prolongs the downtime by an unknown time, such as "the database upgrade". */
  readonly work: readonly string[];
  readonly notes: readonly string[];
}

export function createItem(
  code: PlanItemCode,
  text: string | Explanation,
  steps: readonly PlanStep[],
  destructive = false,
): PlanItem {
  const category = categories.find((name) => codesByCategory[name].some((c) => c === code));
  const explanation = typeof text === "string" ? { text } : text;
  return { ...explanation, code, category: category ?? "unknown", steps, destructive };
}

/** Creates an item for something whose effect an offline comparison can't know. */
export function createCaveat(text: string, code: PlanItemCode = "UnknownValue"): PlanItem {
  return { ...createItem(code, text, []), isUncertain: true };
}

/**
 * Returns the steps that the update must perform for an item to be accurate. Its other steps may turn out to be no-ops,
 * because a preview treats an unknown value as changed.
 */
export function getExpectedSteps({ code, steps }: PlanItem): readonly PlanStep[] {
  if (code === "UnknownValue") return [];
  // These kinds of plan items name at most five objects, so only that many steps can be checked.
  const isList = ["ResourcesChanged", "ResourcesRenamed", "RetentionChanged"].includes(code);
  return steps.slice(0, isList ? 5 : 1);
}

/** Capitalizes each clause and ends it with a period. */
export function formatSentences(...clauses: readonly string[]): string {
  return clauses.map((text) => `${capitalize(text)}.`).join(" ");
}

export function createRestartItem(
  restart: RestartForecast,
  steps: readonly PlanStep[],
  destructive: boolean,
): PlanItem {
  const { code, services, time, work, notes } = restart;
  const extra = work.length === 0 ? "" : `, plus the time for ${formatList(work)}`;
  const outage = `${formatList(services)} are down for about ${time}${extra}`;
  const text = formatSentences(
    restart.summary,
    outage,
    "VMs keep running",
    restart.drain,
    ...notes,
  );
  const item = createItem(code, text, steps, destructive);
  return { ...item, category: destructive ? "upgrade" : "restart", restart };
}

// Maximum number of side effects that the plan lists in its line about a pod restart.
const maxRestartNotes = 3;

/** Folds the plan items that describe side effects of a pod restart into the item that announces the restart. */
export function mergeRestartItems(items: readonly PlanItem[]): readonly PlanItem[] {
  const main = items.find((item) => item.restart !== undefined);
  if (main?.restart === undefined) return items;
  const { inputs, notes, work } = main.restart;
  // Fold in an item only if the restart's description names all of its inputs, so that no input is hidden.
  const effects = items.filter(
    (item) => item.restartNote && (item.inputs ?? []).every((name) => inputs.includes(name)),
  );
  if (effects.length === 0 || effects.length > maxRestartNotes) return items;
  const restart: RestartForecast = {
    ...main.restart,
    notes: [...notes, ...new Set(effects.flatMap((item) => item.restartNote ?? []))],
    work: [...work, ...effects.flatMap((item) => item.work ?? [])],
  };
  const merged = [main, ...effects];
  const steps = [...new Set(merged.flatMap((item) => item.steps))];
  const destructive = merged.some((item) => item.destructive);
  const others = items.filter((item) => !merged.includes(item));
  return [createRestartItem(restart, steps, destructive), ...others];
}

/** Removes duplicates, such as those from two patches of one object, and sorts destructive items first. */
export function sortItems(items: PlanItems): PlanItem[] {
  const rank = (item: PlanItem): number =>
    (item.destructive ? 0 : 100) + categories.indexOf(item.category);
  const unique = new Map(items.flatMap((item) => (item ? [[item.text, item] as const] : [])));
  return [...unique.values()].sort((a, b) => rank(a) - rank(b) || (a.text < b.text ? -1 : 1));
}

/** Plan items, with false or undefined in place of those that don't apply. */
export type PlanItems = readonly (PlanItem | false | undefined)[];

/** A function that turns one aspect of a front-end's change, such as storage or TLS, into plan items. */
export type PlanRule = (change: FrontEndChange) => PlanItems;
