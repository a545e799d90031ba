import { claimSuffix } from "../../../../components/storage";
import { type Address, addressOf, type Api } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { leavingText } from "../../kubernetes/terminatingPvc";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import { classOf, type Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

const backupVolume = "backup.repository.volume";

// The input that configures each PVC other than the data PVC, by the suffix of the PVC's name.
const properties: readonly (readonly [ending: string, property: string])[] = [
  [claimSuffix.datastores, "storage.datastores"],
  ["-backup", backupVolume],
  ["-database-0", "database.bundled"],
];

/** Checks each PVC's StorageClass, and that the mounted PVCs that the stack doesn't create exist. */
export async function storageFindings({ api, stack }: Subject): Promise<Finding[]> {
  const pvcs = objectsOf(stack, "PersistentVolumeClaim");
  const names = pvcs.map(nameOf);
  const mounted = objectsOf(stack, "StatefulSet").flatMap((statefulSet) =>
    objectsAt(statefulSet, "spec", "template", "spec", "volumes").flatMap((volume) => {
      const name = textAt(volume, "persistentVolumeClaim", "claimName");
      if (name === undefined || names.includes(name)) return [];
      const property = volume["name"] === "datastores" ? "storage.datastores" : "storage";
      const kind = "PersistentVolumeClaim";
      const pvc = { apiVersion: "v1", kind, name, namespace: namespaceOf(statefulSet) };
      return [checkPvcExists(api, pvc, property)];
    }),
  );
  return Promise.all([...pvcs.map((pvc) => checkStorageClass(api, pvc)), ...mounted]);
}

async function checkPvcExists(api: Api, pvc: Address, property: string): Promise<Finding> {
  const { name, namespace = "" } = pvc;
  const live = await api.find(pvc);
  if (live !== undefined) return reportExistingPvc(name, live);
  return fails(
    `PVC ${name} was not found in namespace ${namespace}. Create it, or correct ${property}.existingClaim.`,
  );
}

function reportExistingPvc(name: string, pvc: JsonObject): Finding {
  return ok(`PVC ${name} exists (${textAt(pvc, "status", "phase") ?? "Pending"}).`);
}

async function checkStorageClass(api: Api, pvc: JsonObject): Promise<Finding> {
  const reference = addressOf(pvc);
  const { name } = reference;
  const property = properties.find(([suffix]) => name.endsWith(suffix))?.[1] ?? "storage";
  const live = await api.find(reference);
  if (leavingText(live) !== undefined) {
    return fails(
      `PVC ${name} is terminating, and its data will be lost when its pod stops. Run \`preview\` for the commands that preserve the data.`,
    );
  }
  // An existing PVC keeps its StorageClass when the default changes. An empty name means no StorageClass.
  const { storageClassName } = objectAt(live ?? pvc, "spec");
  const className = typeof storageClassName === "string" ? storageClassName : undefined;
  const { chosen, existing } = await classOf(api, ["storage.k8s.io/v1", "StorageClass"], className);
  if (chosen !== undefined) return checkClassSettings(name, property, chosen);
  if (live !== undefined) return reportExistingPvc(name, live);
  return fails(
    className === undefined
      ? `The cluster has no default StorageClass for PVC ${name} (available: ${existing}). Set ${property}.storageClass.`
      : `StorageClass ${className} of PVC ${name} was not found (available: ${existing}). Create it, or correct ${property}.storageClass.`,
  );
}

function checkClassSettings(pvc: string, property: string, storageClass: JsonObject): Finding {
  const name = nameOf(storageClass) ?? "";
  if (property === backupVolume && storageClass["reclaimPolicy"] === "Delete") {
    return warning(
      `The backups on PVC ${pvc} are lost if the namespace is deleted, because StorageClass ${name} has the reclaim policy Delete. Set backup.repository to a location outside the cluster, such as a bucket, or set ${backupVolume}.storageClass to a class with Retain.`,
    );
  }
  const text = `PVC ${pvc} uses StorageClass ${name}`;
  const hint = `Choose a ${property}.size that leaves space for growth.`;
  return storageClass["allowVolumeExpansion"] === true
    ? ok(`${text}, which allows volume expansion.`)
    : warning(`${text}, which doesn't set allowVolumeExpansion. ${hint}`);
}
