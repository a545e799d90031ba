import { componentType } from "../../../components/util";
import { enumerated } from "../util/text";
import { stepsBetween } from "./compare/computeSteps";
import type { Side } from "./compare/snapshot";
import type { Step } from "./compare/step";
import { byFrontEnd, type FrontEndChange } from "./frontEndChange";
import { joined, type Rule, type Sentence, sentence, type Sentences, weights } from "./planItem";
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

/** The plan for one front-end, or for what else a program declares. */
export interface Chapter {
  /** The front-end's name; undefined for the rest. */
  readonly frontEnd: string | undefined;
  readonly sentences: readonly Sentence[];
}

/** Effect of a change on one stack. */
export interface Plan {
  readonly stack: string;
  readonly chapters: readonly Chapter[];
  readonly steps: readonly Step[];
  /** Answer of Pulumi's engine about the same change; undefined if it wasn't asked. */
  readonly engine?: EngineView;
  /** Forecast of the upgrade, from a copy of the cloud; undefined if it wasn't tried. */
  readonly twin?: string;
  /** What else becomes of virtual machines if a hypervisor dies; undefined if the cluster wasn't asked. */
  readonly outlook?: readonly string[];
  /** Virtual machines that are in danger before the change; undefined if there are none, or the cluster wasn't asked. */
  readonly dangers?: readonly string[];
}

/** Plan of Pulumi's engine for the head, or the reason why it can't be asked. */
export type EngineView =
  | { readonly missing: string }
  | {
      readonly chapters: readonly Chapter[];
      readonly steps: readonly Step[];
      /** One sentence for each difference from the comparison of the commits. */
      readonly disagreements: readonly string[];
    };

/** Rules for a front-end that is created or deleted. */
const lifeRules: readonly Rule[] = [lifeRule, dataRule, hypervisorsRule, imageRule];

/** Rules for one that was there and stays. */
const changeRules: readonly Rule[] = [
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

/** Plan of the change from one side of a stack to the other. */
export function planBetween(before: Side, after: Side): Plan {
  const steps = stepsBetween(before, after);
  const chapters = chaptersOf(before, after, steps, refusalSentences);
  return { stack: after.stack, chapters, steps };
}

/** The words for steps from one side to the other. An update that is refused does nothing else. */
export function chaptersOf(
  before: Side,
  after: Side,
  steps: readonly Step[],
  refused: (change: FrontEndChange) => Sentence[] = () => [],
): Chapter[] {
  const { frontEnds, others } = byFrontEnd(before, after, steps);
  const chapters = frontEnds.map((change) => {
    const refusals = refused(change);
    const sentences = refusals.length > 0 ? refusals : frontEndSentences(change);
    return { frontEnd: change.name, sentences: sorted(sentences) };
  });
  const rest = sorted([
    protectionSentence(others),
    ...others.filter(({ operation }) => operation !== "rename").map(plainSentence),
    renameSentence(others),
    encryptedSentence(before, after),
  ]);
  const last = rest.length === 0 ? [] : [{ frontEnd: undefined, sentences: rest }];
  return [...chapters, ...last];
}

function frontEndSentences(change: FrontEndChange): Sentences {
  // Rules read changes; renames have a sentence of their own.
  const steps = change.steps.filter(({ operation }) => operation !== "rename");
  const moved = namespaceSentence({ ...change, steps });
  if (moved !== undefined) return [protectionSentence(steps), moved];
  const rules = change.existed && change.exists ? changeRules : lifeRules;
  const ruled = rules.flatMap((rule) => rule({ ...change, steps }));
  const sentences = [...ruled, retentionSentence(change), renameSentence(change.steps)].filter(
    (one) => one instanceof Object,
  );
  const explained = new Set(sentences.flatMap(({ about }) => about));
  const rest = change.steps.filter((step) => !explained.has(step) && step.type !== componentType);
  const all = [protectionSentence(steps), ...joined(sentences), ...restSentences(change, rest)];
  return all.some((one) => one instanceof Object) ? all : [idleSentence(change)];
}

/** Only the engine can decrypt the value, so what it changes isn't known. */
function encryptedSentence(before: Side, after: Side): Sentence | undefined {
  const paths = Object.keys({ ...before.encrypted, ...after.encrypted }).sort();
  const changed = paths.filter((path) => before.encrypted[path] !== after.encrypted[path]);
  if (changed.length === 0) return undefined;
  const text = `The encrypted value of ${enumerated(changed)} differs: only the update can decrypt it and see whether the value is another one.`;
  return sentence("unknown", text, []);
}

function sorted(sentences: Sentences): Sentence[] {
  const rank = ({ grave, weight }: Sentence): number => (grave ? 0 : 100) + weights[weight];
  // Two patches of one object say the same.
  const once = new Map(sentences.flatMap((one) => (one ? [[one.text, one] as const] : [])));
  return [...once.values()].sort((a, b) => rank(a) - rank(b) || (a.text < b.text ? -1 : 1));
}

export type Verdict = "nothing" | "changes" | "grave";

/** The gravest verdict of several plans. */
export function verdictOf(plans: readonly Plan[]): Verdict {
  const views = plans.flatMap(({ engine }) =>
    engine === undefined || "missing" in engine ? [] : [engine],
  );
  const all = [...plans, ...views];
  const sentences = all.flatMap(({ chapters }) => chapters.flatMap((one) => one.sentences));
  if (sentences.some(({ grave }) => grave)) return "grave";
  const isQuiet = sentences.length === 0 && all.every(({ steps }) => steps.length === 0);
  return isQuiet ? "nothing" : "changes";
}
