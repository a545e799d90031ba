import { componentType } from "../../../components/util";
import { formatList } from "../util/format";
import type { StackSnapshot } from "./compare/snapshot";
import type { PlanStep } from "./compare/step";
import { compareSnapshots } from "./compare/steps";
import { groupByFrontEnd, type FrontEndChange } from "./frontEnd";
import {
  createCaveat,
  mergeRestartItems,
  type PlanItem,
  type PlanItems,
  type PlanRule,
  sortItems,
} from "./item";
import { describeCollisions } from "./rules/collisions";
import { credentialsRule } from "./rules/credentials";
import { daemonsRule, featuresRule } from "./rules/features";
import { hypervisorsRule, recoveryRule } from "./rules/hypervisors";
import {
  describeNamespaceMove,
  describeProtected,
  describeRejections,
  describeRenames,
  describeRetention,
  lifecycleRule,
} from "./rules/lifecycle";
import { addressRule, networkRule } from "./rules/network";
import { describeNoEffect, describeRemainingSteps } from "./rules/remainder";
import {
  imageBuildRule,
  placeholderRule,
  describeOfflineStep,
  describeStep,
  isLeftToProvider,
  preflightPodRule,
} from "./rules/resources";
import { restartRule, versionChangeRule } from "./rules/restart";
import { historyRule } from "./rules/retention";
import { storageRule } from "./rules/storage";
import { tlsRule } from "./rules/tls";
import { describeBranches, findAssumedSteps, qualifyItems } from "./uncertainty/assumptions";
import {
  describeCluster,
  describeDependentInputs,
  describeProviderChanges,
} from "./uncertainty/dependencies";
import {
  describeEdits,
  listChangeCaveats,
  listStandingCaveats,
  noEdits,
} from "./uncertainty/edits";
import {
  describeSourceChanges,
  findUncompared,
  listChangedKeys,
  type Uncompared,
} from "./unknowns";
import { listNewWarnings } from "./warnings";

/** The planned changes of one front-end, or of the program's other resources. */
export interface PlanSection {
  /** The front-end's name; undefined for the other resources. */
  readonly frontEnd: string | undefined;
  readonly items: readonly PlanItem[];
}

/** The effect of a change on one stack. */
export interface StackPlan {
  readonly stack: string;
  readonly sections: readonly PlanSection[];
  readonly steps: readonly PlanStep[];
  /** The warnings that the change introduces. They don't affect the verdict. */
  readonly warnings?: readonly string[];
  /** The warnings that the base revision has too. */
  readonly knownWarnings?: readonly string[];
  /** What the comparison couldn't know; undefined if it knew everything. */
  readonly uncompared?: Uncompared;
  /** The caveats of `uncompared` that a reviewer of this change must see. The rest of it holds for every run. */
  readonly changeCaveats?: readonly string[];
  /** Why the offline comparison failed. Such a plan has only Pulumi's preview. */
  readonly offlineError?: string;
  /** Pulumi's preview of the same change; undefined if no preview was run. */
  readonly engine?: EnginePreview;
  /** The result of testing the upgrade on a clone; undefined if it wasn't tested. */
  readonly twin?: string;
  /** How removing hypervisors changes the VM failover forecast; undefined if the cluster wasn't queried. */
  readonly outlook?: readonly string[];
  /** Critical findings about VMs before the change; undefined if there are none, or the cluster wasn't queried. */
  readonly dangers?: readonly string[];
}

/** Pulumi's preview of the head revision, or the reason why the preview failed. */
export type EnginePreview =
  | {
      readonly missing: string;
      /** True if the preview failed after it had started the program, so that an update would fail too. */
      readonly started?: true;
    }
  | {
      readonly sections: readonly PlanSection[];
      readonly steps: readonly PlanStep[];
      /** The new warnings of the offline plan, and those of the preview that the base revision lacks offline. */
      readonly warnings?: readonly string[];
      /** One message for each difference between the preview and the comparison of the commits. */
      readonly disagreements: readonly string[];
    };

/** Functions that describe the plan for a front-end that is created or deleted. */
const lifecycleRules: readonly PlanRule[] = [
  lifecycleRule,
  storageRule,
  hypervisorsRule,
  imageBuildRule,
];

/** Functions that describe the plan for a front-end that is updated. */
const updateRules: readonly PlanRule[] = [
  lifecycleRule,
  storageRule,
  versionChangeRule,
  restartRule,
  daemonsRule,
  hypervisorsRule,
  addressRule,
  networkRule,
  tlsRule,
  credentialsRule,
  imageBuildRule,
  preflightPodRule,
  placeholderRule,
  recoveryRule,
  historyRule,
  featuresRule,
];

/** Compares two offline evaluations. Each item is either known, or marked as uncertain. */
export function computePlan(
  before: StackSnapshot,
  after: StackSnapshot,
  edits = noEdits,
): StackPlan {
  const comparison = compareSnapshots(before, after);
  const assumed = findAssumedSteps(comparison);
  const described = buildPlanSections(
    before,
    after,
    comparison.steps,
    describeGuarded,
    describeOfflineStep,
  );
  const names = new Set(
    [...described, ...after.resources].flatMap(({ frontEnd }) => frontEnd ?? []),
  );
  const sections = [...[...names].sort(), undefined].flatMap((frontEnd) => {
    const { items: own = [] } = described.find((section) => section.frontEnd === frontEnd) ?? {};
    const items = [
      ...describeCluster(comparison, frontEnd),
      ...describeDependentInputs(comparison, frontEnd),
      ...(frontEnd === described[0]?.frontEnd ? describeBranches(comparison) : []),
      ...qualifyItems(comparison, assumed, frontEnd, own),
    ];
    if (frontEnd === undefined) {
      items.push(...describeProviderChanges(comparison), ...describeEdits(comparison, edits));
    }
    return items.length === 0 ? [] : [{ frontEnd, items }];
  });
  const steps = comparison.steps.map((step) =>
    assumed.has(step) || isLeftToProvider(step) ? { ...step, isUncertain: true } : step,
  );
  const changeCaveats = listChangeCaveats(comparison, edits, sections.length === 0);
  const caveats = [...changeCaveats, ...listStandingCaveats(comparison, edits)];
  const uncompared = findUncompared(after, caveats);
  return {
    stack: after.stack,
    sections,
    steps,
    warnings: listNewWarnings(before, after, steps),
    knownWarnings: before.warnings ?? [],
    ...(uncompared && { uncompared, changeCaveats }),
  };
}

/** If a guard rejects a front-end's update, only the rejection is listed. */
function describeGuarded(change: FrontEndChange): PlanItems {
  const rejections = describeRejections(change);
  return rejections.length > 0 ? rejections : describeFrontEnd(change);
}

/** Describes the steps between two snapshots. */
export function buildPlanSections(
  before: StackSnapshot,
  after: StackSnapshot,
  steps: readonly PlanStep[],
  describe: PlanRule = describeFrontEnd,
  describeOther = describeStep,
): PlanSection[] {
  const { frontEnds, others } = groupByFrontEnd(before, after, steps);
  const sections = frontEnds.map((change) => ({
    frontEnd: change.name,
    items: sortItems(describe(change)),
  }));
  const rest = sortItems([
    describeProtected(others),
    ...describeCollisions(others, after),
    ...others.filter(({ operation }) => operation !== "rename").map(describeOther),
    describeRenames(others),
    describeEncryptedConfig(before, after),
    describeSourceChanges(before, after),
  ]);
  return rest.length === 0 ? sections : [...sections, { frontEnd: undefined, items: rest }];
}

function describeFrontEnd(change: FrontEndChange): PlanItems {
  // Leave out renamed resources here, because the plan lists them separately.
  const steps = change.steps.filter(({ operation }) => operation !== "rename");
  const moved = describeNamespaceMove({ ...change, steps });
  if (moved !== undefined) return [describeProtected(steps), moved];
  const rules = change.existed && change.exists ? updateRules : lifecycleRules;
  const ruleItems = rules.flatMap((rule) => rule({ ...change, steps }));
  const items = [...ruleItems, describeRetention(change), describeRenames(change.steps)].filter(
    (item) => item instanceof Object,
  );
  const explained = new Set(items.flatMap(({ steps }) => steps));
  const rest = change.steps.filter((step) => !explained.has(step) && step.type !== componentType);
  const merged = mergeRestartItems(items);
  const all = [describeProtected(steps), ...merged, ...describeRemainingSteps(change, rest)];
  return all.some((item) => item instanceof Object) ? all : [describeNoEffect(change)];
}

/** Reports changed ciphertexts in the stack configuration. Only Pulumi can decrypt them, so their effect is unknown. */
function describeEncryptedConfig(
  before: StackSnapshot,
  after: StackSnapshot,
): PlanItem | undefined {
  const changed = listChangedKeys(before.encrypted, after.encrypted);
  if (changed.length === 0) return undefined;
  const text = `The ciphertext of ${formatList(changed)} differs. Whether the value has changed is unknown until the update decrypts it.`;
  return createCaveat(text);
}

export type PlanVerdict = "nothing" | "changes" | "grave";

/** Returns the plan that counts: that of Pulumi's preview if it has succeeded, and otherwise the offline plan. */
export function getDecidingPlan(plan: StackPlan): StackPlan {
  const { engine } = plan;
  if (engine === undefined || "missing" in engine) return plan;
  const { sections, steps, warnings = plan.warnings } = engine;
  return { ...plan, sections, steps, warnings, uncompared: undefined, changeCaveats: [] };
}

/** Returns the most severe verdict of the plans. */
export function getVerdict(plans: readonly StackPlan[]): PlanVerdict {
  const all = plans.map(getDecidingPlan);
  const items = all.flatMap((plan) => plan.sections.flatMap((section) => section.items));
  if (items.some((item) => item.destructive)) return "grave";
  const isEmpty = items.length === 0 && all.every(({ steps }) => steps.length === 0);
  return isEmpty ? "nothing" : "changes";
}
