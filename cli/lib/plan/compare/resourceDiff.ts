import { kubernetesProvider } from "../../kubernetes/providerCluster";
import { enumerated } from "../../util/text";
import { fieldChanges } from "./fields";
import { foldedInputs, inputChanges, type Meanings } from "./normalizeGenerated";
import { chosenPaths, replacingPaths } from "./replacement";
import { keyOf, shownKey } from "./resourceKey";
import type { Declared } from "./snapshot";
import type { Step } from "./step";

/**
 * Differences of a resource that is on both sides, and the reasons for its replacement; none where it isn't replaced. Only
 * the first kind of reason is given; the engine looks no further either.
 */
export function difference(
  before: Declared,
  after: Declared,
  meanings: Meanings,
): Pick<Step, "changes" | "replacedBy" | "isMoved"> {
  const [old, now] = foldedInputs(before, after, meanings);
  const changes = fieldChanges(old, now);
  const moved = providerReasons(before, after, meanings);
  const cascaded = meanings.cascade.get(before.key);
  const reasons = [
    moved,
    optionReasons(before, after, meanings),
    [...replacingPaths(after, changes), ...chosenPaths(after, old, now)],
    cascaded === undefined ? [] : [cascaded],
  ];
  const replacedBy = reasons.find((some) => some.length > 0) ?? [];
  return { changes, replacedBy, isMoved: moved.length > 0 };
}

function optionReasons(before: Declared, after: Declared, meanings: Meanings): string[] {
  const { trigger, replacedWith = [], deletedWith = "" } = after.lifecycle ?? {};
  const former = before.lifecycle?.trigger;
  // Without a former trigger there is nothing to compare with.
  const triggers = [former, trigger].flatMap((one) => (one === undefined ? [] : [one]));
  const [old, now] = triggers.map((one) => ({ inputs: { trigger: one } }));
  const isTriggered = old && now && inputChanges(old, now, meanings).length;
  const named = (option: string, urns: readonly string[]): string[] =>
    urns
      .map(keyOf)
      .filter((key) => meanings.renewed.has(key))
      .map((key) => `${option} ${shownKey(key)}, which is replaced`);
  return [
    ...(isTriggered ? ["replacementTrigger"] : []),
    ...named("replaceWith", replacedWith),
    ...named("deletedWith", [deletedWith]),
  ];
}

function providerReasons(before: Declared, after: Declared, meanings: Meanings): string[] {
  const { provider: old = unset } = before;
  const { provider: now = unset } = after;
  if (!after.type.startsWith("kubernetes:") || (old === unset && now === unset)) return [];
  const changes = inputChanges(old, now, meanings);
  const paths = replacingPaths({ type: kubernetesProvider, inputs: now.inputs }, changes);
  const text = `its provider ${now.name} differs in ${enumerated(paths)}`;
  return paths.length === 0 ? [] : [text];
}

const unset: Pick<Declared, "name" | "inputs"> = { name: "default", inputs: {} };
