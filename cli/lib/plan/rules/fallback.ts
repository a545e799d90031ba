import { isMade } from "../../evaluate/resources/placeholders";
import { enumerated, enumeratedBriefly } from "../../util/text";
import type { Step } from "../compare/step";
import { type FrontEndChange, objectName } from "../frontEndChange";
import { type Sentence, type Sentences, sentence } from "../planItem";
import { isKept, plainSentence } from "./auxiliaryResources";
import { explained, isDown } from "./podRestart";
import { changing, hasChangedInputs, writtenArguments } from "./restartReasons";

// Kinds that only support other objects, which have plan items of their own.
const supportingKinds = [
  ...["ConfigMap", "Secret", "Job", "Pod", "Role", "RoleBinding", "ServiceAccount"],
  ...["PodDisruptionBudget", "PrivateKey", "RandomPassword"],
  ...["SelfSignedCert", "CertRequest", "LocallySignedCert"],
];

// If more objects than this are created, they share one item.
const maxCreatedItems = 2;

/** Describes the steps that no rule explains. */
export function restSentences(change: FrontEndChange, rest: readonly Step[]): Sentences {
  const isRoutine = (step: Step): boolean =>
    supportingKinds.includes(step.kind) || ["create", "update"].includes(step.operation);
  // Routine steps follow from a changed input or release, which the restart item already names.
  const hasReason = hasChangedInputs(change) || change.releases?.[0] !== change.releases?.[1];
  const remaining =
    hasReason && isDown(change) ? rest.filter((step) => !isRoutine(step) && !isKept(step)) : rest;
  const grouped = hasReason && !isDown(change) ? remaining.filter(isRoutine) : [];
  const others = remaining.filter((step) => !grouped.includes(step));
  const unknown = describeUnknownValues(others);
  const plain = others.filter((step) => !unknown?.about.includes(step));
  const isUnchanged = ({ operation, changes }: Step): boolean =>
    operation === "update" && changes.length === 0;
  const created = plain.filter(({ operation }) => operation === "create");
  const missing = created.length > maxCreatedItems ? created : [];
  const changed = plain.filter((step) => !isUnchanged(step) && !missing.includes(step));
  return [
    describeGroup(change, grouped),
    describeMissing(missing),
    unknown,
    ...plain.filter(isUnchanged).map(describeReapplied),
    describeMetadata(changed.filter(isMetadataOnly)),
    ...changed.filter((step) => !isMetadataOnly(step)).map(plainSentence),
  ];
}

/** Describes input changes that have no effect on the cluster. */
export function idleSentence(change: FrontEndChange): Sentence | undefined {
  const names = writtenArguments(change);
  const text = `Nothing in the cluster changes, although ${changing(names)}.`;
  return names.length === 0 ? undefined : sentence("NoEffect", text, change.steps);
}

function describeGroup(change: FrontEndChange, steps: readonly Step[]) {
  if (steps.length === 0) return undefined;
  // A patch has the same name as its object.
  const names = [...new Set(steps.map((step) => `${step.kind} ${objectName(step)}`))];
  const verb = names.length === 1 ? "changes" : "change";
  const text = explained(change, `only ${enumeratedBriefly(names)} ${verb}`);
  return sentence("ResourcesChanged", text, steps);
}

/** Describes objects that an interrupted update didn't create, or that a newer release adds. */
function describeMissing(steps: readonly Step[]): Sentence | undefined {
  if (steps.length === 0) return undefined;
  const names = steps.map((step) => `${step.kind} ${objectName(step)}`);
  const text = `${steps.length} missing objects are created: ${enumeratedBriefly(names)}.`;
  return sentence("ResourcesChanged", text, steps);
}

/** Describes the fields whose new value is unknown until the update runs. */
function describeUnknownValues(steps: readonly Step[]): Sentence | undefined {
  const listUnknownFields = ({ changes, kind, name }: Step): string[] =>
    changes
      .filter(({ before, after }) => isMade(after) && !isMade(before))
      .map(({ path }) => `${path} of ${kind} ${name}`);
  const fields = steps.flatMap(listUnknownFields);
  if (fields.length === 0) return undefined;
  const affected = steps.filter((step) => listUnknownFields(step).length > 0);
  const text = `The value of ${enumerated(fields)} is unknown until the update runs.`;
  return sentence("UnknownValue", text, affected);
}

/** Describes an object that the provider updates although its inputs are unchanged. */
function describeReapplied(step: Step): Sentence {
  const text = `${step.kind} ${objectName(step)} is reapplied with unchanged settings.`;
  return sentence("ResourceChanged", text, [step]);
}

function isMetadataOnly({ operation, changes }: Step): boolean {
  const isMetadata = (path: string) => /^metadata\.(labels|annotations)($|[.[ ])/.test(path);
  return operation === "update" && changes.every(({ path }) => isMetadata(path));
}

/** Describes the objects in which only labels and annotations change. */
function describeMetadata(steps: readonly Step[]): Sentence | undefined {
  if (steps.length === 0) return undefined;
  const keys = steps.flatMap(({ changes }) =>
    changes.map(({ path }) => path.replace(/^metadata\./, "")),
  );
  const objects = steps.length === 1 ? "1 object" : `${steps.length} objects`;
  const text = `Only metadata of ${objects} is updated in place (${[...new Set(keys)].sort().join(", ")}).`;
  return sentence("ResourceChanged", text, steps);
}
