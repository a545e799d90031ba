import { isMade } from "../../evaluate/resources/placeholders";
import { enumerated, enumeratedBriefly } from "../../util/text";
import { isBelow } from "../compare/replacement";
import type { Step } from "../compare/step";
import { type FrontEndChange, objectName } from "../frontEndChange";
import { type Sentence, type Sentences, sentence } from "../planItem";
import { isKept, plainSentence } from "./auxiliaryResources";
import { explained, isDown } from "./podRestart";
import { because, changing, writtenArguments } from "./restartReasons";

// Their users are objects with sentences of their own.
const servants = [
  ...["ConfigMap", "Secret", "Job", "Pod", "Role", "RoleBinding", "ServiceAccount"],
  ...["PodDisruptionBudget", "PrivateKey", "RandomPassword"],
  ...["SelfSignedCert", "CertRequest", "LocallySignedCert"],
];

// More than these share a sentence.
const mostCreated = 2;

/** Sentences for steps that no other sentence explains. */
export function restSentences(change: FrontEndChange, rest: readonly Step[]): Sentences {
  const isQuiet = (step: Step): boolean =>
    servants.includes(step.kind) || ["create", "update"].includes(step.operation);
  // They come with the changed arguments, for which the restart has a sentence.
  const isSaid = because(change) !== "" || change.releases?.[0] !== change.releases?.[1];
  const left =
    isSaid && isDown(change) ? rest.filter((step) => !isQuiet(step) && !isKept(step)) : rest;
  const together = isSaid && !isDown(change) ? left.filter(isQuiet) : [];
  const others = left.filter((step) => !together.includes(step));
  const unknown = unknownSentence(others);
  const plain = others.filter((step) => !unknown?.about.includes(step));
  const isSame = ({ operation, changes }: Step): boolean =>
    operation === "update" && changes.length === 0;
  const created = plain.filter(({ operation }) => operation === "create");
  const missing = created.length > mostCreated ? created : [];
  const different = plain.filter((step) => !isSame(step) && !missing.includes(step));
  return [
    togetherSentence(change, together),
    missingSentence(missing),
    unknown,
    ...plain.filter(isSame).map(againSentence),
    labelSentence(different.filter(isLabelled)),
    ...different.filter((step) => !isLabelled(step)).map(plainSentence),
  ];
}

/** Sentence about arguments that change nothing. */
export function idleSentence(change: FrontEndChange): Sentence | undefined {
  const names = writtenArguments(change);
  const text = `Nothing in the cluster changes, although ${changing(names)}.`;
  return names.length === 0 ? undefined : sentence("object", text, change.steps);
}

function togetherSentence(change: FrontEndChange, steps: readonly Step[]) {
  if (steps.length === 0) return undefined;
  // A patch has the name of its object.
  const names = [...new Set(steps.map((step) => `${step.kind} ${objectName(step)}`))];
  const verb = names.length === 1 ? "changes" : "change";
  const text = explained(change, `only ${enumeratedBriefly(names)} ${verb}`);
  return sentence("object", text, steps);
}

/** One sentence for what the last update didn't get to, or a newer release has. */
function missingSentence(steps: readonly Step[]): Sentence | undefined {
  if (steps.length === 0) return undefined;
  const names = steps.map((step) => `${step.kind} ${objectName(step)}`);
  const text = `${steps.length} objects are missing so far, and are created: ${enumeratedBriefly(names)}.`;
  return sentence("object", text, steps);
}

/** One sentence for all fields whose new value is only known after the update. */
function unknownSentence(steps: readonly Step[]): Sentence | undefined {
  const fieldsOf = ({ changes, kind, name }: Step): string[] =>
    changes
      .filter(({ before, after }) => isMade(after) && !isMade(before))
      .map(({ path }) => `${path} of ${kind} ${name}`);
  const fields = steps.flatMap(fieldsOf);
  if (fields.length === 0) return undefined;
  const about = steps.filter((step) => fieldsOf(step).length > 0);
  return sentence("unknown", `Only the update knows the value of ${enumerated(fields)}.`, about);
}

/** Sentence about an object that the provider writes again, though the program declares the same. */
function againSentence(step: Step): Sentence {
  const text = `${step.kind} ${objectName(step)} is written again, with the same settings.`;
  return sentence("object", text, [step]);
}

/** True if only labels and annotations of an object change. */
function isLabelled({ operation, changes }: Step): boolean {
  const fields = ["metadata.labels", "metadata.annotations"];
  return (
    operation === "update" && changes.every(({ path }) => fields.some((one) => isBelow(path, one)))
  );
}

/** One sentence for all objects whose labels and annotations are the only change. */
function labelSentence(steps: readonly Step[]): Sentence | undefined {
  if (steps.length === 0) return undefined;
  const keys = steps.flatMap(({ changes }) =>
    changes.map(({ path }) => path.replace(/^metadata\./, "")),
  );
  const objects = steps.length === 1 ? "one object" : `${steps.length} objects`;
  const text = `Nothing but ${[...new Set(keys)].sort().join(", ")} of ${objects} changes, in place.`;
  return sentence("object", text, steps);
}
