import { type DaemonArgs, daemons, type Services } from "../../../../components/daemons";
import { isDefault } from "../../../../components/validation";
import type { InputPath } from "../../pulumi/componentValues";
import { formatList } from "../../util/format";
import type { JsonObject } from "../../util/json";
import type { SerializedFields } from "../../util/serialized";
import type { PlanStep } from "../compare/step";
import { findStep, type FrontEndChange } from "../frontEnd";
import { createItem, type PlanItem, type PlanRule } from "../item";
import { explainChange, getComponentInputs, hasChangedInputs, listChangedInputs } from "./inputs";

type Description = readonly [summary: string, ...details: string[]];

/** An optional part of the front-end that has dedicated objects. */
interface Feature {
  /** The input groups that configure the feature. */
  readonly groups: readonly InputPath[];
  /** The inputs to name as the reason for a change. Default: `groups`. */
  readonly reasons?: readonly InputPath[];
  /** Matches the name suffixes of the feature's objects. */
  readonly objects: RegExp;
  /** For a feature that needs no input, the name suffix of the CronJob whose creation enables it. */
  readonly defaultJob?: string;
  readonly enabled: Description;
  readonly disabled: Description;
  /**
   * Plan text by changed input, with "" as the default. A key that ends in "+" applies if objects are only created, and
   * one that ends in "-" if any object is deleted.
   */
  readonly changes: Readonly<Partial<Record<"" | `${InputPath}${"" | "+" | "-"}`, Description>>>;
  /** Which change of the feature loses data or function, if any: enabling it or disabling it. */
  readonly loss?: "enabled" | "disabled";
}

const backupsKept = "existing backups are kept";
const copiesKept = "existing copies are kept";

const features: readonly Feature[] = [
  {
    groups: ["backup"],
    objects: /^-(backup(-(copy|verify|datastores|watchdog|result|password.*))?|copy-result)$/,
    defaultJob: "-backup",
    enabled: [
      "front-end backups are enabled",
      "store the `backupPassword` output outside the cluster",
    ],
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
    groups: ["packageLogin"],
    objects: /^-(package|migrators)-login$/,
    enabled: ["OpenNebula's packages are downloaded with a login"],
    disabled: ["OpenNebula's packages are downloaded without a login"],
    changes: { "": ["the package repository's login is updated"] },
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

// Kinds of the front-end's core objects. Their changes are reported as network or storage changes instead.
const coreKinds = /^(OpenNebula|StatefulSet|Service|NetworkPolicy|PersistentVolumeClaim)$/;

/** Reports features that are enabled, disabled or reconfigured. */
export const featuresRule: PlanRule = (change) =>
  features.map((feature) => describeFeature(change, feature));

function describeFeature(change: FrontEndChange, feature: Feature): PlanItem | undefined {
  const steps = findFeatureSteps(change, feature);
  const isNew = steps.some(
    ({ kind, name, operation }) =>
      kind === "CronJob" &&
      operation === "create" &&
      name === `${change.name}${feature.defaultJob}`,
  );
  const hasReason = isNew || hasChangedInputs(change, ...feature.groups);
  if (steps.length === 0 || !hasReason) return undefined;
  const [transition, description] = isNew
    ? (["enabled", feature.enabled] as const)
    : classifyChange(change, feature, steps);
  if (description === undefined) return undefined;
  const [summary, ...details] = description;
  const isLoss = transition === feature.loss || transition.endsWith("-");
  const text = explainChange(change, summary, details, ...(feature.reasons ?? feature.groups));
  const lossCode = transition === "enabled" ? "BackupRestored" : "FeatureDisabled";
  const item = createItem(isLoss ? lossCode : "FeatureChanged", text, steps, isLoss);
  return { ...item, restartNote: summary };
}

/** Returns whether a feature is enabled, disabled or reconfigured by the update, with a description for the plan. */
function classifyChange(change: FrontEndChange, feature: Feature, steps: readonly PlanStep[]) {
  const inputs = listChangedInputs(change);
  const operations = new Set(steps.map(({ operation }) => operation));
  const sign = operations.has("delete") ? "-" : operations.has("create") ? "+" : "";
  // Report a feature as toggled only if its own input changed: an enabled feature can also gain or lose objects.
  const isToggled = inputs.some((name) =>
    feature.groups.some((group) => name === group || name === `${group}.enabled`),
  );
  if (isToggled && operations.size === 1 && sign !== "") {
    const transition = sign === "+" ? "enabled" : "disabled";
    return [transition, feature[transition]] as const;
  }
  const names = inputs.flatMap((name) => [name, name + sign]);
  const specific = Object.entries(feature.changes).find(([key]) => names.includes(key));
  return specific ?? (["", feature.changes[""]] as const);
}

function findFeatureSteps({ name, steps }: FrontEndChange, { objects }: Feature): PlanStep[] {
  return steps.filter((step) => {
    const suffix = step.name.slice(name.length);
    const isCore = suffix === "" && coreKinds.test(step.kind);
    const isVolume = step.kind === "PersistentVolumeClaim" && step.operation !== "create";
    return !isCore && !isVolume && step.name.startsWith(name) && objects.test(suffix);
  });
}

// How plans call the daemons. A daemon that isn't listed is called by its key in the `services` input.
const daemonLabels = new Map<keyof Services, string>([
  ["fireedge", "Sunstone"],
  ["guacd", "the Sunstone console proxy"],
  ["oneflow", "OneFlow"],
  ["onegate", "OneGate"],
  ["hem", "the Hook Execution Manager"],
  ["oneform", "OneForm"],
  ["oneks", "OneKS"],
]);

/** Reports daemons that are enabled or disabled. */
export const daemonsRule: PlanRule = (change) => {
  const inputs = getComponentInputs(change);
  const statefulSet = findStep(change, "StatefulSet");
  if (inputs === undefined || statefulSet === undefined) return [];
  const keys = new Set([...daemonLabels.keys(), ...daemons.map(({ key }) => key)]);
  return [false, true].map((enabled) => {
    const labels = [...keys].flatMap((key) => {
      const [before, after] = inputs.map((args) => {
        const daemon: SerializedFields<DaemonArgs, JsonObject> | undefined = args.services?.[key];
        const value = daemon?.enabled;
        return value === undefined ? isDefault(`services.${key}.enabled`, true) : value === true;
      });
      return after === enabled && before !== enabled ? [daemonLabels.get(key) ?? key] : [];
    });
    if (labels.length === 0) return undefined;
    const verb = labels.length === 1 ? "is" : "are";
    const summary = `${formatList(labels)} ${verb} ${enabled ? "enabled" : "disabled"}`;
    const text = explainChange(change, summary, [], "services");
    const code = enabled ? "FeatureChanged" : "FeatureDisabled";
    return { ...createItem(code, text, [statefulSet], !enabled), restartNote: summary };
  });
};
