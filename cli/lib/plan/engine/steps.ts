import type { OpType, StepEventMetadata, StepEventStateMetadata } from "@pulumi/pulumi/automation";
import { isRenamed } from "../compare/matchResources";
import { inputChanges, Meanings } from "../compare/normalizeGenerated";
import { replacingPaths } from "../compare/replacement";
import type { Declared, Side } from "../compare/snapshot";
import { type Operation, type Step, subjectOf } from "../compare/step";
import { declaredBy, type End, frontEndOf } from "./state";

// Other operations only read resources or clean up the state.
const operations: Readonly<Partial<Record<OpType, Operation>>> = {
  create: "create",
  import: "create",
  update: "update",
  delete: "delete",
  replace: "replace",
  "create-replacement": "replace",
  "delete-replaced": "replace",
  "import-replacement": "replace",
};

/** Both sides of the engine's plan and the steps in between, as a comparison of two rehearsals has them. */
export function engineSteps(
  project: string,
  stack: string,
  announced: readonly StepEventMetadata[],
): { before: Side; after: Side; steps: Step[] } {
  const own = announced.filter(({ op, type, urn }) => isOwn(type, urn) && op !== "refresh");
  const changed = resourceChanges(own);
  const side = (end: End): Side => ({
    project,
    stack,
    encrypted: {},
    resources: changed.map((change) => change[end]).filter((one) => one !== undefined),
  });
  const [before, after] = [side("before"), side("after")];
  const meanings = new Meanings().add(...changed);
  const replaced = changed.filter(({ operation }) => operation === "replace");
  replaced.forEach(({ after }) => meanings.renewed.add(after?.key ?? ""));
  return { before, after, steps: changed.flatMap((change) => stepOf(change, meanings)) };
}

function isOwn(type: string, urn: string): boolean {
  // A default provider comes and goes with the resources that need it.
  const isDefault = type.startsWith("pulumi:providers:") && /::default(_[^:]*)?$/.test(urn);
  return type !== "pulumi:pulumi:Stack" && !isDefault;
}

interface ResourceChange {
  readonly operation: Operation | undefined;
  readonly before?: Declared;
  readonly after?: Declared;
  /** Inputs that the engine names as the cause of a replacement. */
  readonly keys: readonly string[];
}

/** One for each resource: a replacement is announced in up to three steps. */
function resourceChanges(announced: readonly StepEventMetadata[]): ResourceChange[] {
  const [old, now] = [
    new Map<string, StepEventStateMetadata>(),
    new Map<string, StepEventStateMetadata>(),
  ];
  for (const step of announced) {
    if (step.old) old.set(step.old.urn, step.old);
    if (step.new) now.set(step.new.urn, step.new);
  }
  const changed = new Map<string, ResourceChange>();
  for (const step of announced) {
    if (step.op === "read") continue;
    const known = changed.get(step.urn);
    const before = declaredBy(step, "before", frontEndOf(step.old?.urn ?? "", old));
    const after = declaredBy(step, "after", frontEndOf(step.new?.urn ?? "", now));
    changed.set(step.urn, {
      before: before ?? known?.before,
      after: after ?? known?.after,
      operation: operations[step.op] ?? known?.operation,
      keys: [...new Set([...(known?.keys ?? []), ...(step.keys ?? [])])],
    });
  }
  return [...changed.values()];
}

function stepOf(change: ResourceChange, meanings: Meanings): Step[] {
  const { before, after, keys } = change;
  const operation = change.operation ?? (isRenamed(change) ? "rename" : undefined);
  const declared = after ?? before;
  if (operation === undefined || declared === undefined) return [];
  const about = {
    ...{ ...subjectOf(declared), operation },
    before: operation === "create" ? undefined : before,
    after: operation === "delete" ? undefined : after,
  };
  const isWhole = operation === "create" || operation === "delete" || operation === "rename";
  if (before === undefined || after === undefined || isWhole) {
    return [{ ...about, changes: [], replacedBy: [] }];
  }
  const changes = inputChanges(before, after, meanings);
  const paths = operation === "replace" ? replacingPaths(after, changes) : [];
  return [{ ...about, changes, replacedBy: paths.length > 0 ? paths : keys }];
}
