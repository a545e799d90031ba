import { claimSuffix } from "../../../../components/storage";
import { parseQuantity } from "../../../../components/validation";
import type { PersistentVolumeClaim } from "../../kubernetes/kinds";
import { getName } from "../../kubernetes/objects";
import type { InputPath } from "../../pulumi/componentValues";
import { quoteValue } from "../../util/format";
import type { PlanStep } from "../compare/step";
import {
  getFieldChanges,
  type FrontEndChange,
  getObjectName,
  findStep,
  getInputStrings,
} from "../frontEnd";
import {
  type PlanItemCode,
  type PlanRule,
  type PlanItem,
  type PlanItems,
  createItem,
} from "../item";
import { explainChange, restartsDatabase } from "./inputs";
import { isObjectRetained } from "./resources";

export const storageRule: PlanRule = (change) => {
  const statefulSet = findStep(change, "StatefulSet");
  const data = findStep(change, "PersistentVolumeClaim", claimSuffix.data);
  const datastores = findStep(change, "PersistentVolumeClaim", claimSuffix.datastores);
  return [
    ...change.steps.flatMap((step) => {
      // Skip a new datastores PVC, because the plan already reports it where it describes copying the datastores.
      const isCore = step === data || (step === datastores && step.operation !== "create");
      if (isCore) return describePvc(change, step);
      if (step.kind !== "PersistentVolumeClaim") return [];
      if (step.operation === "update") return describeResize(change, step);
      const isKept =
        isObjectRetained(step) && step.replacedBy.every((path) => path.startsWith("spec."));
      if (step.operation !== "replace" || !isKept) return [];
      const item = describeImmutableFields(
        step,
        "Revert the change, or see docs/operations/change-storage-class.md.",
      );
      return [{ ...item, destructive: item.isUncertain !== true }, ...describeResize(change, step)];
    }),
    ...(statefulSet ? describeVolumes(statefulSet) : []),
    describeDatabaseRestart(change),
  ];
};

function describeDatabaseRestart(change: FrontEndChange): PlanItem | undefined {
  const server = findStep(change, "StatefulSet", "-database");
  if (server === undefined || !restartsDatabase(change)) return undefined;
  const text = explainChange(change, "the database restarts", [
    "the API and Sunstone return errors until the database is back",
    "VMs keep running",
  ]);
  const restartNote = "the database also restarts";
  return { ...createItem("DatabaseRestart", text, [server]), restartNote };
}

const volumesPath = "spec.template.spec.volumes";

// Plan texts that explain what happens to the data when a volume switches to another PVC, by volume name.
const switchEffects = {
  datastores:
    " for images and disks. No data is copied, so the new volume must already contain them.",
  data: ". No data is copied, so on an empty volume it starts without users, hosts or images. The old volume is left unchanged.",
};

function findPvcSwitches(statefulSet: PlanStep | undefined, volume: string) {
  return getFieldChanges(statefulSet, `${volumesPath}[${volume}].persistentVolumeClaim.claimName`);
}

function describeVolumes(statefulSet: PlanStep): PlanItems {
  const switches = Object.entries(switchEffects).flatMap(([volume, effect]) =>
    findPvcSwitches(statefulSet, volume).map(({ before, after }) => {
      const pvcs = `from PVC ${quoteValue(before)} to ${quoteValue(after)}`;
      const item = toWarning(
        "VolumeChanged",
        statefulSet,
        `The front-end switches ${pvcs}${effect}`,
      );
      return { ...item, restartNote: `no data is copied ${pvcs}` };
    }),
  );
  const datastores = getFieldChanges(statefulSet, `${volumesPath}[datastores]`);
  const text =
    "Images and disks are copied from the data volume to a dedicated volume, which delays the front-end's start. The originals are set aside on the data volume.";
  const copy = datastores.some(({ before }) => before === undefined) && {
    ...toWarning("DatastoresMoved", statefulSet, text),
    restartNote: "images and disks move to a dedicated volume",
    work: "copying all images and disks",
  };
  return [copy, ...switches, describeDatabaseSwitch(statefulSet)];
}

function toWarning(code: PlanItemCode, step: PlanStep, text: string): PlanItem {
  return createItem(code, text, [step], true);
}

function describePvc(change: FrontEndChange, pvc: PlanStep): PlanItems {
  const name = getObjectName(pvc);
  // Don't report the retained old PVC separately, because the plan's line about the switch names both PVCs.
  const isSwitched = findPvcSwitches(findStep(change, "StatefulSet"), "data").length > 0;
  if (pvc.operation === "delete" && isObjectRetained(pvc) && isSwitched) return [];
  const text = `The front-end uses PVC ${name}. Unless that PVC exists or a volume is reserved for it, the front-end starts on an empty volume, without users, hosts or images.`;
  const created = toWarning("PvcCreated", pvc, text);
  if (pvc.operation === "create") return [change.existed && created];
  if (pvc.operation === "delete" && change.unusedClaims?.includes(name) === true) {
    const unused = `PVC ${name}, which was never bound, is deleted.`;
    return [createItem("ResourceChanged", unused, [pvc])];
  }
  if (pvc.operation === "delete") return [describePvcDeletion(pvc, name)];
  const identityFields = ["metadata.name", "metadata.namespace"];
  if (pvc.isMoved || pvc.changes.some(({ path }) => identityFields.includes(path))) {
    const [oldName = name] = getInputStrings(pvc, getName);
    return [created, describePvcDeletion(pvc, oldName)];
  }
  if (pvc.operation === "replace") return [describePvcReplacement(pvc, name)];
  return describeResize(change, pvc);
}

function describeResize(change: FrontEndChange, pvc: PlanStep): PlanItems {
  const name = getObjectName(pvc);
  return getFieldChanges(pvc, "spec.resources.requests.storage").map(({ before, after }) => {
    if (typeof before !== "string" || typeof after !== "string") return undefined;
    const [from, to] = [parseQuantity(before), parseQuantity(after)];
    if (to < from) {
      const text = `The update will fail: PVC ${name} can't shrink from ${quoteValue(before)} to ${quoteValue(after)}. Keep the previous size.`;
      return toWarning("UpdateRejected", pvc, text);
    }
    // Report an expansion only if the size grows. The sizes may be invalid, or equal but in different units.
    if (!(from < to)) return undefined;
    const summary = `PVC ${name} requests ${after} instead of ${before}`;
    const details = ["it grows only if its StorageClass allows that"];
    // The default size of the backup volume follows `storage`.
    const group = getInputGroup(pvc);
    const groups = group === "backup" ? (["backup", "storage"] as const) : [group];
    const text = explainChange(change, summary, details, ...groups);
    return createItem("PvcExpanded", text, [pvc]);
  });
}

function getInputGroup({ name }: PlanStep): InputPath {
  const [, user] = /-(vm-backup|backup|database)(-\d+)?$/.exec(name) ?? [];
  if (user === "vm-backup") return "vmBackup";
  return user === "backup" || user === "database" ? user : "storage";
}

function describePvcDeletion(pvc: PlanStep, name: string): PlanItem {
  const released = `The stack no longer manages PVC ${name}, which remains in the cluster with all data.`;
  const deleted = `PVC ${name} is deleted, including the database, keys and images.`;
  return isObjectRetained(pvc)
    ? toWarning("PvcReleased", pvc, released)
    : toWarning("PvcDeleted", pvc, deleted);
}

function describePvcReplacement(pvc: PlanStep, name: string): PlanItem {
  const fields = pvc.replacedBy.join(", ");
  const property: InputPath = pvc.name.endsWith(claimSuffix.datastores)
    ? "storage.datastores"
    : "storage";
  const remedy = `Create a new PVC, copy the data to it and set ${property}.existingClaim.`;
  const replaced = `PVC ${name} is replaced (${fields}), and all of its data is lost.`;
  return isObjectRetained(pvc)
    ? describeImmutableFields(pvc, remedy)
    : toWarning("PvcReplaced", pvc, replaced);
}

function describeImmutableFields(pvc: PlanStep, remedy: string): PlanItem {
  const fields = pvc.replacedBy.join(", ");
  const getClass = ({ spec }: PersistentVolumeClaim) => spec?.storageClassName;
  // Only the cluster knows whether its default StorageClass is the one that the other revision names.
  const isUncertain =
    fields === "spec.storageClassName" && getInputStrings(pvc, getClass).includes(undefined);
  const text = `The update ${isUncertain ? "may" : "will"} fail: ${fields} of PVC ${getObjectName(pvc)} is immutable. ${remedy}`;
  return { ...toWarning("UpdateRejected", pvc, text), isUncertain };
}

function describeDatabaseSwitch(statefulSet: PlanStep): PlanItem | undefined {
  const env = "spec.template.spec.initContainers[prepare].env";
  const findEnvChanges = (name: string) =>
    getFieldChanges(statefulSet, `${env}[OPENNEBULA_DB_${name}]`);
  const changes = ["BACKEND", "HOST", "PORT", "NAME"].flatMap(findEnvChanges);
  if (changes.length === 0) return undefined;
  const [backend] = findEnvChanges("BACKEND");
  const [host] = findEnvChanges("HOST");
  const backends = (["before", "after"] as const).map((side) =>
    backend && backend[side] === undefined ? "SQLite" : quoteValue((host ?? backend)?.[side]),
  );
  const values = backend
    ? [backends.join(" to ")]
    : changes.map(({ before, after }) => `${quoteValue(before)} to ${quoteValue(after)}`);
  const isMigrated = findEnvChanges("MIGRATE_FROM").some(({ after }) => after !== undefined);
  const outcome = isMigrated
    ? "The SQLite data is migrated row by row at startup, and the SQLite file is kept on the volume."
    : "No data is copied, and the old database is left unchanged.";
  const text = `The front-end switches to another database (${values.join(", ")}). ${outcome}`;
  const item = toWarning("DatabaseChanged", statefulSet, text);
  if (!isMigrated) return { ...item, restartNote: "no data is copied to the new database" };
  const restartNote = "the SQLite file is kept on the volume";
  return { ...item, restartNote, work: "the SQLite migration" };
}
