import { kubernetesProvider } from "../../kubernetes/providerCluster";
import { enumerated } from "../../util/text";
import { fieldChanges } from "./fields";
import { foldedInputs, inputChanges, type Meanings } from "./normalizeGenerated";
import { chosenPaths, replacingPaths } from "./replacement";
import { keyOf, shownKey } from "./resourceKey";
import type { Declared } from "./snapshot";
import type { Step } from "./step";

/**
 * Diffs two versions of a resource. `replacedBy` is empty for an in-place update. Like the Pulumi engine, this reports
 * only the first kind of replacement reason that applies.
 */
export function difference(
  before: Declared,
  after: Declared,
  names: Meanings,
): Pick<Step, "changes" | "replacedBy" | "isMoved"> {
  const [oldInputs, newInputs] = foldedInputs(before, after, names);
  const changes = fieldChanges(oldInputs, newInputs);
  const moved = findProviderReasons(before, after, names);
  const cascaded = names.cascade.get(before.key);
  const reasons = [
    moved,
    findOptionReasons(before, after, names),
    [...replacingPaths(after, changes), ...chosenPaths(after, oldInputs, newInputs)],
    cascaded === undefined ? [] : [cascaded],
  ];
  const replacedBy = reasons.find((candidates) => candidates.length > 0) ?? [];
  return { changes, replacedBy, isMoved: moved.length > 0 };
}

function findOptionReasons(before: Declared, after: Declared, names: Meanings): string[] {
  const { trigger, replacedWith = [], deletedWith = "" } = after.lifecycle ?? {};
  const previous = before.lifecycle?.trigger;
  // Without a previous trigger, there is nothing to compare.
  const isTriggered =
    previous !== undefined &&
    trigger !== undefined &&
    inputChanges({ inputs: { trigger: previous } }, { inputs: { trigger } }, names).length > 0;
  const describeOption = (option: string, urns: readonly string[]): string[] =>
    urns
      .map(keyOf)
      .filter((key) => names.replaced.has(key))
      .map((key) => `${option} ${shownKey(key)}, which is replaced`);
  return [
    ...(isTriggered ? ["replacementTrigger"] : []),
    ...describeOption("replaceWith", replacedWith),
    ...describeOption("deletedWith", [deletedWith]),
  ];
}

function findProviderReasons(before: Declared, after: Declared, names: Meanings): string[] {
  const { provider: oldProvider = defaultProvider } = before;
  const { provider = defaultProvider } = after;
  const isDefault = oldProvider === defaultProvider && provider === defaultProvider;
  if (!after.type.startsWith("kubernetes:") || isDefault) return [];
  const changes = inputChanges(oldProvider, provider, names);
  const paths = replacingPaths({ type: kubernetesProvider, inputs: provider.inputs }, changes);
  const text = `its provider ${provider.name} differs in ${enumerated(paths)}`;
  return paths.length === 0 ? [] : [text];
}

const defaultProvider: Pick<Declared, "name" | "inputs"> = { name: "default", inputs: {} };
