import type { Step } from "../compare/step";
import type { FrontEndChange } from "../frontEndChange";
import { type Rule, type Sentence, sentence } from "../planItem";
import { explained } from "./podRestart";
import { changedArguments, hasChangedInputs } from "./restartReasons";

type Description = readonly [summary: string, ...details: string[]];

/** An optional part of the front-end that has dedicated objects. */
interface Feature {
  /** The input groups that configure the feature. */
  readonly groups: readonly string[];
  /** The inputs to name as the reason for a change. Default: `groups`. */
  readonly reasons?: readonly string[];
  /** Matches the name suffixes of the feature's objects. */
  readonly objects: RegExp;
  readonly enabled: Description;
  readonly disabled: Description;
  /** By changed input. A key ending in "+" applies if objects are only created, "-" if any are deleted; "" is the fallback. */
  readonly changes: Readonly<Record<string, Description>>;
  /** The transition that is destructive, if any. */
  readonly loss?: "enabled" | "disabled";
}

const backupsKept = "existing backups are kept";
const copiesKept = "existing copies are kept";

const features: readonly Feature[] = [
  {
    groups: ["backup"],
    objects: /^-(backup(-(copy|verify|datastores|watchdog|result|password.*))?|copy-result)$/,
    enabled: ["front-end backups are enabled"],
    disabled: ["front-end backups are disabled", backupsKept],
    changes: {
      "backup.include+": ["backups now include images and files"],
      "backup.include-": ["backups no longer include images and files", backupsKept],
      "backup.copy+": ["backups are now copied to a secondary repository"],
      "backup.copy-": ["backups are no longer copied to a secondary repository", copiesKept],
      "backup.repository": ["new backups go to a different repository", backupsKept],
      "backup.schedule": ["front-end backups run on a new schedule"],
      "": ["future backups use the new settings"],
    },
    loss: "disabled",
  },
  {
    groups: ["vmBackup"],
    objects: /^-(vm-(backup|trial).*|copy-result)$/,
    enabled: ["VM backups are enabled"],
    disabled: ["VM backups are disabled", backupsKept],
    changes: {
      "vmBackup.copy+": ["VM backups are now copied to a secondary repository"],
      "vmBackup.copy-": ["VM backups are no longer copied to a secondary repository", copiesKept],
      "vmBackup.trial+": ["restore tests of VM backups are enabled"],
      "vmBackup.trial-": ["restore tests of VM backups are disabled"],
      "vmBackup.repository": ["new VM backups go to a different repository", backupsKept],
      "": ["future VM backups use the new settings"],
    },
    loss: "disabled",
  },
  {
    groups: ["restore"],
    objects: /^-restore/,
    enabled: ["the front-end is restored from the backup, including users, password and keys"],
    disabled: ["the front-end no longer references the backup that it was restored from"],
    changes: {
      "": ["the front-end is restored from another backup, including users, password and keys"],
    },
    loss: "enabled",
  },
  {
    groups: ["metrics"],
    objects: /^-(metrics|alerts|dashboard)$/,
    enabled: ["Prometheus metrics, alerts and a dashboard are enabled"],
    disabled: ["Prometheus metrics are disabled"],
    changes: { "": ["Prometheus alerts or dashboards are updated"] },
  },
  {
    groups: ["showback"],
    reasons: ["showback.enabled", "showback.schedule"],
    objects: /^-showback$/,
    enabled: ["showback (VM cost calculation) is enabled"],
    disabled: ["showback (VM cost calculation) is disabled"],
    changes: { "showback.schedule": ["showback (VM cost calculation) runs on a new schedule"] },
  },
  {
    groups: ["publicUrl", "ingress", "gateway"],
    objects: /^(-fireedge|-ingress-tls)?$/,
    enabled: ["Sunstone becomes available at `publicUrl`"],
    disabled: ["Sunstone is no longer available at `publicUrl`"],
    changes: { "": ["the route from `publicUrl` to Sunstone is updated"] },
    loss: "disabled",
  },
  {
    groups: ["startTimeoutSeconds"],
    objects: /^-(start|trial)$/,
    enabled: ["`up` waits for the pods"],
    disabled: ["`up` no longer waits for the pods"],
    changes: { "": ["the pod startup timeout is updated"] },
  },
];

const coreKinds = [
  "OpenNebula",
  "StatefulSet",
  "Service",
  "NetworkPolicy",
  "PersistentVolumeClaim",
];

/** Reports features that are enabled, disabled or reconfigured. */
export const featuresRule: Rule = (change) =>
  features.map((feature) => describeFeature(change, feature));

function describeFeature(change: FrontEndChange, feature: Feature): Sentence | undefined {
  const steps = findFeatureSteps(change, feature);
  if (steps.length === 0 || !hasChangedInputs(change, ...feature.groups)) return undefined;
  // A feature that stays enabled can also gain and lose objects.
  const isToggled = changedArguments(change).some((name) =>
    feature.groups.some((group) => name === group || name === `${group}.enabled`),
  );
  const isAll = (expected: Step["operation"]): boolean =>
    isToggled && steps.every(({ operation }) => operation === expected);
  const description = isAll("create")
    ? feature.enabled
    : isAll("delete")
      ? feature.disabled
      : findChangeDescription(change, feature, steps);
  if (description === undefined) return undefined;
  const [summary, ...details] = description;
  const isPartDisabled = Object.entries(feature.changes).some(
    ([name, candidate]) => candidate === description && name.endsWith("-"),
  );
  const isLoss =
    (feature.loss !== undefined && description === feature[feature.loss]) || isPartDisabled;
  const text = explained(change, summary, details, ...(feature.reasons ?? feature.groups));
  const lossCode = description === feature.enabled ? "BackupRestored" : "FeatureDisabled";
  const item = sentence(isLoss ? lossCode : "FeatureChanged", text, steps, isLoss);
  return { ...item, restartNote: summary };
}

function findChangeDescription(
  change: FrontEndChange,
  { changes }: Feature,
  steps: readonly Step[],
): Description | undefined {
  const has = (expected: Step["operation"]): boolean =>
    steps.some(({ operation }) => operation === expected);
  const sign = has("delete") ? "-" : has("create") ? "+" : "";
  const names = changedArguments(change).flatMap((name) => [name, name + sign]);
  return changes[Object.keys(changes).find((name) => names.includes(name)) ?? ""];
}

function findFeatureSteps({ name, steps }: FrontEndChange, { objects }: Feature): Step[] {
  return steps.filter((step) => {
    const suffix = step.name.slice(name.length);
    // The network and storage rules cover the front-end's core objects.
    const isCore = suffix === "" && coreKinds.includes(step.kind);
    const isVolume = step.kind === "PersistentVolumeClaim" && step.operation !== "create";
    return !isCore && !isVolume && step.name.startsWith(name) && objects.test(suffix);
  });
}
