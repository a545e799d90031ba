import { componentType } from "../../../components/util";
import { formatList } from "../util/format";
import type { StackSnapshot } from "./compare/snapshot";
import type { PlanStep } from "./compare/step";
import { computeSteps } from "./compare/steps";
import { groupByFrontEnd, type FrontEndChange } from "./frontEnd";
import { mergeRestartItems, type PlanRule, type PlanItem, createItem, sortItems } from "./item";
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
import { imageBuildRule, placeholderRule, describeStep, preflightPodRule } from "./rules/resources";
import { restartRule, versionChangeRule } from "./rules/restart";
import { storageRule } from "./rules/storage";
import { tlsRule } from "./rules/tls";
import {
  describeOriginChanges,
  describeSourceChanges,
  findUncompared,
  type Uncompared,
} from "./unknowns";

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
  /** What the comparison couldn't know; undefined if it knew everything. */
  readonly uncompared?: Uncompared;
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
  | { readonly missing: string }
  | {
      readonly sections: readonly PlanSection[];
      readonly steps: readonly PlanStep[];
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
  featuresRule,
];

export function computePlan(before: StackSnapshot, after: StackSnapshot): StackPlan {
  const steps = computeSteps(before, after);
  const sections = buildPlanSections(before, after, steps, (change) => {
    // If a guard rejects a front-end's update, only the rejection is listed.
    const rejections = describeRejections(change);
    if (rejections.length > 0) return rejections;
    return describeFrontEnd(change, describeOriginChanges(before, after, change.steps));
  });
  const uncompared = findUncompared(after);
  return { stack: after.stack, sections, steps, ...(uncompared && { uncompared }) };
}

/** Describes the steps between two snapshots. */
export function buildPlanSections(
  before: StackSnapshot,
  after: StackSnapshot,
  steps: readonly PlanStep[],
  describe: PlanRule = describeFrontEnd,
): PlanSection[] {
  const { frontEnds, others } = groupByFrontEnd(before, after, steps);
  const sections = frontEnds.map((change) => ({
    frontEnd: change.name,
    items: sortItems(describe(change)),
  }));
  const rest = sortItems([
    describeProtected(others),
    ...others.filter(({ operation }) => operation !== "rename").map(describeStep),
    describeRenames(others),
    describeEncryptedConfig(before, after),
    describeSourceChanges(before, after),
  ]);
  return rest.length === 0 ? sections : [...sections, { frontEnd: undefined, items: rest }];
}

function describeFrontEnd(
  change: FrontEndChange,
  caveats: readonly PlanItem[] = [],
): ReturnType<PlanRule> {
  // Leave out renamed resources here, because the plan lists them separately.
  const steps = change.steps.filter(({ operation }) => operation !== "rename");
  const moved = describeNamespaceMove({ ...change, steps });
  if (moved !== undefined) return [describeProtected(steps), moved, ...caveats];
  const rules = change.existed && change.exists ? updateRules : lifecycleRules;
  const ruleItems = rules.flatMap((rule) => rule({ ...change, steps }));
  const items = [...ruleItems, describeRetention(change), describeRenames(change.steps)].filter(
    (item) => item instanceof Object,
  );
  const explained = new Set(items.flatMap(({ steps }) => steps));
  const rest = change.steps.filter((step) => !explained.has(step) && step.type !== componentType);
  const merged = mergeRestartItems(items);
  const all = [
    describeProtected(steps),
    ...merged,
    ...describeRemainingSteps(change, rest),
    ...caveats,
  ];
  return all.some((item) => item instanceof Object) ? all : [describeNoEffect(change)];
}

/** Reports changed ciphertexts in the stack configuration. Only Pulumi can decrypt them, so their effect is unknown. */
function describeEncryptedConfig(
  before: StackSnapshot,
  after: StackSnapshot,
): PlanItem | undefined {
  const paths = Object.keys({ ...before.encrypted, ...after.encrypted }).sort();
  const changed = paths.filter((path) => before.encrypted[path] !== after.encrypted[path]);
  if (changed.length === 0) return undefined;
  const text = `The ciphertext of ${formatList(changed)} differs. Whether the value has changed is unknown until the update decrypts it.`;
  return createItem("UnknownValue", text, []);
}

export type PlanVerdict = "nothing" | "changes" | "grave";

/** Returns the most severe verdict of the plans and their previews. */
export function getVerdict(plans: readonly StackPlan[]): PlanVerdict {
  const previews = plans.flatMap(({ engine }) =>
    engine === undefined || "missing" in engine ? [] : [engine],
  );
  const all = [...plans, ...previews];
  const items = all.flatMap((plan) => plan.sections.flatMap((section) => section.items));
  if (items.some((item) => item.destructive)) return "grave";
  const isEmpty = items.length === 0 && all.every(({ steps }) => steps.length === 0);
  return isEmpty ? "nothing" : "changes";
}
