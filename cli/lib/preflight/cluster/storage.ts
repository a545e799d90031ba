import { claimSuffix } from "../../../../components/storage";
import { type ObjectRef, toObjectRef, type KubeApi } from "../../kubernetes/client";
import { describeTerminatingPvc } from "../../kubernetes/frontEnd";
import type { PersistentVolumeClaim, StorageClass } from "../../kubernetes/kinds";
import { getName, getNamespace, getPodSpec } from "../../kubernetes/objects";
import type { InputPath } from "../../pulumi/componentValues";
import { listDesiredObjects } from "../../pulumi/desiredState";
import { listKnownItems } from "../../util/serialized";
import {
  fail,
  findClass,
  pass,
  type PreflightContext,
  type PreflightFinding,
  warn,
} from "../check";

// The input that configures each PVC other than the data PVC, by the suffix of the PVC's name.
const properties: readonly (readonly [ending: string, property: InputPath])[] = [
  [claimSuffix.datastores, "storage.datastores"],
  ["-vm-backup", "vmBackup.repository.volume"],
  ["-backup", "backup.repository.volume"],
  ["-database-0", "database.bundled"],
];

/** Checks each PVC's StorageClass, and that the mounted PVCs that the stack doesn't create exist. */
export async function checkStorage({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  const pvcs = listDesiredObjects(stack, "PersistentVolumeClaim");
  const names = pvcs.map(getName);
  const mounted = listDesiredObjects(stack, "StatefulSet").flatMap((statefulSet) =>
    listKnownItems(getPodSpec(statefulSet).volumes).flatMap((volume) => {
      const name = volume.persistentVolumeClaim?.claimName;
      if (!name || names.includes(name)) return [];
      const property = volume.name === "datastores" ? "storage.datastores" : "storage";
      const kind = "PersistentVolumeClaim";
      const pvc = { apiVersion: "v1", kind, name, namespace: getNamespace(statefulSet) } as const;
      return [checkPvcExists(api, pvc, property)];
    }),
  );
  return Promise.all([...pvcs.map((pvc) => checkStorageClass(api, pvc)), ...mounted]);
}

async function checkPvcExists(
  api: KubeApi,
  pvc: ObjectRef<"PersistentVolumeClaim">,
  property: InputPath,
): Promise<PreflightFinding> {
  const { name, namespace = "" } = pvc;
  const live = await api.find(pvc);
  if (live !== undefined) return reportExistingPvc(name, live);
  return fail(
    `PVC ${name} was not found in namespace ${namespace}. Create it, or correct ${property}.existingClaim.`,
  );
}

function reportExistingPvc(name: string, pvc: PersistentVolumeClaim): PreflightFinding {
  return pass(`PVC ${name} exists (${pvc.status?.phase || "Pending"}).`);
}

async function checkStorageClass(
  api: KubeApi,
  pvc: PersistentVolumeClaim,
): Promise<PreflightFinding> {
  const reference = toObjectRef(pvc);
  const { name } = reference;
  const property = properties.find(([suffix]) => name.endsWith(suffix))?.[1] ?? "storage";
  const live = await api.find(reference);
  if (describeTerminatingPvc(live) !== undefined) {
    return fail(
      `PVC ${name} is terminating, and its data will be lost when its pod stops. Run \`preview\` for the commands that preserve the data.`,
    );
  }
  // An existing PVC keeps its StorageClass when the default changes. An empty name means no StorageClass.
  const className = (live ?? pvc).spec?.storageClassName;
  const { chosen, existing } = await findClass(api, "StorageClass", className);
  if (chosen !== undefined) return checkClassSettings(name, property, chosen);
  if (live !== undefined) return reportExistingPvc(name, live);
  return fail(
    className === undefined
      ? `The cluster has no default StorageClass for PVC ${name} (available: ${existing}). Set ${property}.storageClass.`
      : `StorageClass ${className} of PVC ${name} was not found (available: ${existing}). Create it, or correct ${property}.storageClass.`,
  );
}

function checkClassSettings(
  pvc: string,
  property: InputPath,
  storageClass: StorageClass,
): PreflightFinding {
  const name = getName(storageClass) ?? "";
  const text = `PVC ${pvc} uses StorageClass ${name}`;
  const hint = `Choose a ${property}.size that leaves space for growth.`;
  return storageClass.allowVolumeExpansion === true
    ? pass(`${text}, which allows volume expansion.`)
    : warn(`${text}, which doesn't set allowVolumeExpansion. ${hint}`);
}
