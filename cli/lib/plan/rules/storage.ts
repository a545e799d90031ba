import { claimSuffix } from "../../../../components/storage";
import { amountOf } from "../../../../components/validation";
import type { Json } from "../../util/json";
import { quoted } from "../../util/text";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, objectName, stepAt, textsAt } from "../frontEndChange";
import { type PlanItemCode, type Rule, type Sentence, type Sentences, sentence } from "../planItem";
import { isKept } from "./auxiliaryResources";
import { explained, restartsDatabase } from "./podRestart";

/** Reports changes to the volumes and the database. */
export const dataRule: Rule = (change) => {
  const statefulSet = stepAt(change, "StatefulSet", "");
  const data = stepAt(change, "PersistentVolumeClaim", claimSuffix.data);
  const datastores = stepAt(change, "PersistentVolumeClaim", claimSuffix.datastores);
  return [
    ...change.steps.flatMap((step) => {
      // The item about copying the datastores covers their new PVC.
      const isCore = step === data || (step === datastores && step.operation !== "create");
      if (isCore) return describePvc(change, step);
      const isOther = step.kind === "PersistentVolumeClaim" && step.operation === "update";
      return isOther ? describeResize(change, step) : [];
    }),
    ...(statefulSet ? describeVolumes(statefulSet) : []),
    describeDatabaseRestart(change),
  ];
};

/** Describes a restart of the bundled database. */
function describeDatabaseRestart(change: FrontEndChange): Sentence | undefined {
  const server = stepAt(change, "StatefulSet", "-database");
  if (server === undefined || !restartsDatabase(change)) return undefined;
  const text = explained(change, "the database restarts", [
    "the API and Sunstone return errors until the database is back",
    "VMs keep running",
  ]);
  return {
    ...sentence("DatabaseRestart", text, [server]),
    restartNote: "the database also restarts",
  };
}

function describeVolumes(statefulSet: Step): Sentences {
  const getVolumePath = (name: string): string => `spec.template.spec.volumes[${name}]`;
  const describeSwitch = (name: string, outcome: string): Sentence[] =>
    changesBelow(statefulSet, `${getVolumePath(name)}.persistentVolumeClaim.claimName`).map(
      ({ before, after }) => {
        const volumes = `from PVC ${quoted(before)} to ${quoted(after)}`;
        const item = warn(
          "VolumeChanged",
          statefulSet,
          `The front-end switches ${volumes}${outcome}`,
        );
        return { ...item, restartNote: `no data is copied ${volumes}` };
      },
    );
  const isCopied = changesBelow(statefulSet, getVolumePath("datastores")).some(
    ({ before }) => before === undefined,
  );
  return [
    isCopied && {
      ...warn(
        "DatastoresMoved",
        statefulSet,
        "Images and disks are copied from the data volume to a dedicated volume, which delays the front-end's start. The originals are set aside on the data volume.",
      ),
      restartNote: "images and disks move to a dedicated volume",
      work: "copying all images and disks",
    },
    ...describeSwitch(
      "datastores",
      " for images and disks. No data is copied, so the new volume must already contain them.",
    ),
    ...describeSwitch(
      "data",
      ". No data is copied, so on an empty volume it starts without users, hosts or images. The old volume is left unchanged.",
    ),
    describeDatabaseSwitch(statefulSet),
  ];
}

/** Creates a destructive item for one step. */
function warn(code: PlanItemCode, step: Step, text: string): Sentence {
  return sentence(code, text, [step], true);
}

function describePvc(change: FrontEndChange, pvc: Step): Sentences {
  const name = objectName(pvc);
  // The item about switching volumes names both PVCs.
  if (pvc.operation === "delete" && isKept(pvc) && switchesDataVolume(change)) return [];
  const created = warn(
    "PvcCreated",
    pvc,
    `The front-end uses PVC ${name}. Unless that PVC exists or a volume is reserved for it, the front-end starts on an empty volume, without users, hosts or images.`,
  );
  if (pvc.operation === "create") return [change.existed && created];
  if (pvc.operation === "delete" && change.unusedClaims?.includes(name) === true) {
    return [sentence("ResourceChanged", `PVC ${name}, which was never bound, is deleted.`, [pvc])];
  }
  if (pvc.operation === "delete") return [describePvcDeletion(pvc, name)];
  const identityFields = ["metadata.name", "metadata.namespace"];
  if (pvc.isMoved || pvc.changes.some(({ path }) => identityFields.includes(path))) {
    return [created, describePvcDeletion(pvc, textsAt(pvc, ["metadata", "name"])[0] ?? name)];
  }
  if (pvc.operation === "replace") return [describePvcReplacement(pvc, name)];
  return describeResize(change, pvc);
}

function switchesDataVolume(change: FrontEndChange): boolean {
  const path = "spec.template.spec.volumes[data].persistentVolumeClaim.claimName";
  return changesBelow(stepAt(change, "StatefulSet", ""), path).length > 0;
}

function describeResize(change: FrontEndChange, pvc: Step): Sentences {
  const name = objectName(pvc);
  return changesBelow(pvc, "spec.resources.requests.storage").map(({ before, after }) => {
    const [from, to] = [before, after].map((size) =>
      amountOf(typeof size === "string" ? size : ""),
    );
    // Unparsable sizes can't be compared, and the same size can be written in different units.
    if (from === undefined || to === undefined || !(from < to || to < from)) return undefined;
    if (to < from) {
      const text = `The update will fail: PVC ${name} can't shrink from ${quoted(before)} to ${quoted(after)}.`;
      return warn("UpdateRejected", pvc, text);
    }
    const summary = `PVC ${name} is expanded from ${formatSize(before)} to ${formatSize(after)}`;
    const details = ["its StorageClass must allow volume expansion"];
    return sentence("PvcExpanded", explained(change, summary, details, getInputGroup(pvc)), [pvc]);
  });
}

/** Returns the input group that configures a PVC. */
function getInputGroup({ name }: Step): string {
  const [, user = ""] = /-(vm-backup|backup|database)(-\d+)?$/.exec(name) ?? [];
  return user === "" ? "storage" : user.replace("vm-backup", "vmBackup");
}

function formatSize(value: Json | undefined): string {
  return typeof value === "string" ? value : "another size";
}

function describePvcDeletion(pvc: Step, name: string): Sentence {
  const released = `The stack no longer manages PVC ${name}, which remains in the cluster with all data.`;
  const deleted = `PVC ${name} is deleted, including the database, keys and images.`;
  return isKept(pvc) ? warn("PvcReleased", pvc, released) : warn("PvcDeleted", pvc, deleted);
}

function describePvcReplacement(pvc: Step, name: string): Sentence {
  const fields = pvc.replacedBy.join(", ");
  const property = pvc.name.endsWith(claimSuffix.datastores) ? "storage.datastores" : "storage";
  const rejected = `The update will fail: ${fields} of PVC ${name} is immutable. Create a new PVC, copy the data to it and set ${property}.existingClaim.`;
  const replaced = `PVC ${name} is replaced (${fields}), and all of its data is lost.`;
  return isKept(pvc) ? warn("UpdateRejected", pvc, rejected) : warn("PvcReplaced", pvc, replaced);
}

function describeDatabaseSwitch(statefulSet: Step): Sentence | undefined {
  const findEnvChanges = (name: string) =>
    changesBelow(
      statefulSet,
      `spec.template.spec.initContainers[prepare].env[OPENNEBULA_DB_${name}]`,
    );
  const changes = ["BACKEND", "HOST", "PORT", "NAME"].flatMap(findEnvChanges);
  if (changes.length === 0) return undefined;
  const [backend] = findEnvChanges("BACKEND");
  const [host] = findEnvChanges("HOST");
  const backends = (["before", "after"] as const).map((side) =>
    backend && backend[side] === undefined ? "SQLite" : quoted((host ?? backend)?.[side]),
  );
  const values = backend
    ? [backends.join(" to ")]
    : changes.map(({ before, after }) => `${quoted(before)} to ${quoted(after)}`);
  const isMigrated = findEnvChanges("MIGRATE_FROM").some(({ after }) => after !== undefined);
  const outcome = isMigrated
    ? "The SQLite data is migrated row by row at startup, and the SQLite file is kept on the volume."
    : "No data is copied, and the old database is left unchanged.";
  const text = `The front-end switches to another database (${values.join(", ")}). ${outcome}`;
  const item = warn("DatabaseChanged", statefulSet, text);
  return isMigrated
    ? {
        ...item,
        restartNote: "the SQLite file is kept on the volume",
        work: "the SQLite migration",
      }
    : { ...item, restartNote: "no data is copied to the new database" };
}
