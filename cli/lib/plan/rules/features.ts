import type { Step } from "../compare/step";
import type { FrontEndChange } from "../frontEndChange";
import { type Rule, type Sentence, sentence } from "../planItem";
import { explained } from "./podRestart";
import { because, changedArguments } from "./restartReasons";

/** What happens, and details of it. */
type Words = readonly [head: string, ...details: string[]];

/** A part of the front-end that has objects of its own. */
interface Feature {
  /** Arguments that it depends on. */
  readonly groups: readonly string[];
  /** Those that explain it, if others among them don't. */
  readonly reasons?: readonly string[];
  /** The objects, by the end of their names. */
  readonly objects: RegExp;
  readonly begins: Words;
  readonly ends: Words;
  /** By a changed argument, with "+" if only objects are created for it, and "-" if some are deleted; "" is for all others. */
  readonly changes: Readonly<Record<string, Words>>;
  /** Users lose something when it begins or ends. */
  readonly loss?: "begins" | "ends";
}

const features: readonly Feature[] = [
  {
    groups: ["backup"],
    objects: /^-(backup(-(copy|verify|datastores|watchdog|result|password.*))?|copy-result)$/,
    begins: ["the front-end is backed up from now on"],
    ends: ["the front-end is no longer backed up", "its backups stay"],
    changes: {
      "backup.include+": ["images and files are backed up from now on"],
      "backup.include-": ["images and files are no longer backed up", "their backups stay"],
      "backup.copy+": ["backups are copied to a second place from now on"],
      "backup.copy-": ["backups are no longer copied to a second place", "copies stay"],
      "backup.repository": ["the next backups go to another place", "older ones stay"],
      "backup.schedule": ["the front-end is backed up at other times"],
      "": ["the next backups follow the new settings"],
    },
    loss: "ends",
  },
  {
    groups: ["vmBackup"],
    objects: /^-(vm-(backup|trial).*|copy-result)$/,
    begins: ["virtual machines are backed up from now on"],
    ends: ["virtual machines are no longer backed up", "their backups stay"],
    changes: {
      "vmBackup.copy+": ["backups of machines are copied to a second place from now on"],
      "vmBackup.copy-": ["backups of machines are no longer copied", "copies stay"],
      "vmBackup.trial+": ["backups of virtual machines are tried out from now on"],
      "vmBackup.trial-": ["backups of virtual machines are no longer tried out"],
      "vmBackup.repository": [
        "the next backups of virtual machines go to another place",
        "older ones stay",
      ],
      "": ["the next backups of virtual machines follow the new settings"],
    },
    loss: "ends",
  },
  {
    groups: ["restore"],
    objects: /^-restore/,
    begins: ["the front-end starts from the backup, with its users, password and keys"],
    ends: ["the front-end no longer names the backup that it came from"],
    changes: {
      "": ["the front-end starts from another backup, with its users, password and keys"],
    },
    loss: "begins",
  },
  {
    groups: ["metrics"],
    objects: /^-(metrics|alerts|dashboard)$/,
    begins: ["Prometheus gets metrics, alerts and a dashboard"],
    ends: ["Prometheus gets no more metrics"],
    changes: { "": ["Prometheus gets other alerts or dashboards"] },
  },
  {
    groups: ["showback"],
    reasons: ["showback.enabled", "showback.schedule"],
    objects: /^-showback$/,
    begins: ["the costs of virtual machines are calculated from now on"],
    ends: ["the costs of virtual machines are no longer calculated"],
    changes: {
      "showback.schedule": ["the costs of virtual machines are calculated at other times"],
    },
  },
  {
    groups: ["publicUrl", "ingress", "gateway"],
    objects: /^(-fireedge|-ingress-tls)?$/,
    begins: ["people can open Sunstone at `publicUrl`"],
    ends: ["people can no longer open Sunstone at `publicUrl`"],
    changes: { "": ["the way from `publicUrl` to Sunstone changes"] },
    loss: "ends",
  },
  {
    groups: ["startTimeoutSeconds"],
    objects: /^-(start|trial)$/,
    begins: ["`up` waits for the pods"],
    ends: ["`up` no longer waits for the pods"],
    changes: { "": ["the time limit for the start of the pods changes"] },
  },
];

const ownKinds = ["OpenNebula", "StatefulSet", "Service", "NetworkPolicy", "PersistentVolumeClaim"];

/** Sentences about parts of the front-end that are switched on or off, or get other settings. */
export const featuresRule: Rule = (change) => features.map((one) => featureSentence(change, one));

function featureSentence(change: FrontEndChange, feature: Feature): Sentence | undefined {
  const about = stepsOf(change, feature);
  if (about.length === 0 || because(change, ...feature.groups) === "") return undefined;
  // A feature that stays may get further objects, and lose them.
  const isWhole = changedArguments(change).some((name) =>
    feature.groups.some((group) => name === group || name === `${group}.enabled`),
  );
  const isAll = (phase: Step["operation"]): boolean =>
    isWhole && about.every(({ operation }) => operation === phase);
  const words = isAll("create")
    ? feature.begins
    : isAll("delete")
      ? feature.ends
      : changesOf(change, feature, about);
  if (words === undefined) return undefined;
  const [head, ...details] = words;
  const isEnd = Object.entries(feature.changes).some(
    ([name, some]) => some === words && name.endsWith("-"),
  );
  const isLoss = (feature.loss !== undefined && words === feature[feature.loss]) || isEnd;
  const whole = explained(change, head, details, ...(feature.reasons ?? feature.groups));
  return { ...sentence(isLoss ? "loss" : "object", whole, about, isLoss), clause: head };
}

function changesOf(
  change: FrontEndChange,
  { changes }: Feature,
  about: readonly Step[],
): Words | undefined {
  const has = (phase: Step["operation"]): boolean =>
    about.some(({ operation }) => operation === phase);
  const sign = has("delete") ? "-" : has("create") ? "+" : "";
  const names = changedArguments(change).flatMap((name) => [name, name + sign]);
  return changes[Object.keys(changes).find((name) => names.includes(name)) ?? ""];
}

function stepsOf({ name, steps }: FrontEndChange, { objects }: Feature): Step[] {
  return steps.filter((step) => {
    const end = step.name.slice(name.length);
    // The front-end's own objects have sentences about addresses and data.
    const isOwn = end === "" && ownKinds.includes(step.kind);
    const isVolume = step.kind === "PersistentVolumeClaim" && step.operation !== "create";
    return !isOwn && !isVolume && step.name.startsWith(name) && objects.test(end);
  });
}
