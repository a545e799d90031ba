import { componentType } from "../../../components/util";
import { enumerated } from "../util/text";
import { stepsBetween } from "./compare/computeSteps";
import type { Side } from "./compare/snapshot";
import type { Step } from "./compare/step";
import { byFrontEnd, type FrontEndChange } from "./frontEndChange";
import { mergeRestartItems, type Rule, type Sentence, sentence, sortItems } from "./planItem";
import { addressRule } from "./rules/addresses";
import { imageRule, placeholderRule, plainSentence, testPodRule } from "./rules/auxiliaryResources";
import { keysRule } from "./rules/credentials";
import { rolesRule } from "./rules/daemons";
import { idleSentence, restSentences } from "./rules/fallback";
import { featuresRule } from "./rules/features";
import { hypervisorsRule } from "./rules/hypervisors";
import {
  lifeRule,
  namespaceSentence,
  protectionSentence,
  refusalSentences,
} from "./rules/lifecycle";
import { networkRule } from "./rules/network";
import { recoveryRule } from "./rules/recovery";
import { renameSentence, retentionSentence } from "./rules/renames";
import { restartRule, versionRule } from "./rules/restart";
import { dataRule } from "./rules/storage";
import { edgeRule } from "./rules/tls";

/** The plan items for one front-end, or for the program's other resources. */
export interface Chapter {
  /** The front-end's name; undefined for the other resources. */
  readonly frontEnd: string | undefined;
  readonly sentences: readonly Sentence[];
}

/** The effect of a change on one stack. */
export interface Plan {
  readonly stack: string;
  readonly chapters: readonly Chapter[];
  readonly steps: readonly Step[];
  /** Pulumi's preview of the same change; undefined if no preview was run. */
  readonly engine?: EngineView;
  /** The result of testing the upgrade on a clone; undefined if it wasn't tested. */
  readonly twin?: string;
  /** How removing hypervisors changes the VM failover forecast; undefined if the cluster wasn't queried. */
  readonly outlook?: readonly string[];
  /** Critical findings about VMs before the change; undefined if there are none, or the cluster wasn't queried. */
  readonly dangers?: readonly string[];
}

/** Pulumi's preview of the head revision, or the reason why the preview failed. */
export type EngineView =
  | { readonly missing: string }
  | {
      readonly chapters: readonly Chapter[];
      readonly steps: readonly Step[];
      /** One message for each difference between the preview and the comparison of the commits. */
      readonly disagreements: readonly string[];
    };

/** Rules for a front-end that is created or deleted. */
const lifecycleRules: readonly Rule[] = [lifeRule, dataRule, hypervisorsRule, imageRule];

/** Rules for a front-end that exists before and after the change. */
const updateRules: readonly Rule[] = [
  lifeRule,
  dataRule,
  versionRule,
  restartRule,
  rolesRule,
  hypervisorsRule,
  addressRule,
  networkRule,
  edgeRule,
  keysRule,
  imageRule,
  testPodRule,
  placeholderRule,
  recoveryRule,
  featuresRule,
];

/** Computes the plan for changing a stack from one snapshot to another. */
export function planBetween(before: Side, after: Side): Plan {
  const steps = stepsBetween(before, after);
  return {
    stack: after.stack,
    chapters: chaptersOf(before, after, steps, refusalSentences),
    steps,
  };
}

/** Describes the steps between two snapshots. If a guard rejects a front-end's update, only the rejection is listed. */
export function chaptersOf(
  before: Side,
  after: Side,
  steps: readonly Step[],
  findRejections: (change: FrontEndChange) => Sentence[] = () => [],
): Chapter[] {
  const { frontEnds, others } = byFrontEnd(before, after, steps);
  const sections = frontEnds.map((change) => {
    const rejections = findRejections(change);
    const items = rejections.length > 0 ? rejections : describeFrontEnd(change);
    return { frontEnd: change.name, sentences: sortItems(items) };
  });
  const rest = sortItems([
    protectionSentence(others),
    ...others.filter(({ operation }) => operation !== "rename").map(plainSentence),
    renameSentence(others),
    describeEncryptedConfig(before, after),
  ]);
  return rest.length === 0 ? sections : [...sections, { frontEnd: undefined, sentences: rest }];
}

function describeFrontEnd(change: FrontEndChange): ReturnType<Rule> {
  // The rules ignore renames, which get an item of their own.
  const steps = change.steps.filter(({ operation }) => operation !== "rename");
  const moved = namespaceSentence({ ...change, steps });
  if (moved !== undefined) return [protectionSentence(steps), moved];
  const rules = change.existed && change.exists ? updateRules : lifecycleRules;
  const ruleItems = rules.flatMap((rule) => rule({ ...change, steps }));
  const items = [...ruleItems, retentionSentence(change), renameSentence(change.steps)].filter(
    (item) => item instanceof Object,
  );
  const explained = new Set(items.flatMap(({ about }) => about));
  const rest = change.steps.filter((step) => !explained.has(step) && step.type !== componentType);
  const merged = mergeRestartItems(items);
  const all = [protectionSentence(steps), ...merged, ...restSentences(change, rest)];
  return all.some((item) => item instanceof Object) ? all : [idleSentence(change)];
}

/** Reports changed ciphertexts in the stack configuration. Only Pulumi can decrypt them, so their effect is unknown. */
function describeEncryptedConfig(before: Side, after: Side): Sentence | undefined {
  const paths = Object.keys({ ...before.encrypted, ...after.encrypted }).sort();
  const changed = paths.filter((path) => before.encrypted[path] !== after.encrypted[path]);
  if (changed.length === 0) return undefined;
  const text = `The ciphertext of ${enumerated(changed)} differs. Whether the value has changed is unknown until the update decrypts it.`;
  return sentence("UnknownValue", text, []);
}

export type Verdict = "nothing" | "changes" | "grave";

/** Returns the most severe verdict of the plans and their previews. */
export function verdictOf(plans: readonly Plan[]): Verdict {
  const previews = plans.flatMap(({ engine }) =>
    engine === undefined || "missing" in engine ? [] : [engine],
  );
  const all = [...plans, ...previews];
  const items = all.flatMap((plan) => plan.chapters.flatMap((section) => section.sentences));
  if (items.some((item) => item.grave)) return "grave";
  const isEmpty = items.length === 0 && all.every(({ steps }) => steps.length === 0);
  return isEmpty ? "nothing" : "changes";
}
