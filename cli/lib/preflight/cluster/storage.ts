import { claimSuffix } from "../../../../components/storage";
import { type Address, addressOf, type Api } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { leavingText } from "../../kubernetes/terminatingPvc";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../util/json";
import { classOf, type Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

const backups = "backup.repository.volume";

// The arguments for claims other than the data volume's, by the ends of the claims' names.
const properties: readonly (readonly [ending: string, property: string])[] = [
  [claimSuffix.datastores, "storage.datastores"],
  ["-backup", backups],
  ["-database-0", "database.bundled"],
];

/** Checks the storage class of each claim, and whether claims exist that the stack doesn't create. */
export async function storageFindings({ api, stack }: Subject): Promise<Finding[]> {
  const claims = objectsOf(stack, "PersistentVolumeClaim");
  const names = claims.map(nameOf);
  const mounted = objectsOf(stack, "StatefulSet").flatMap((statefulSet) =>
    objectsAt(statefulSet, "spec", "template", "spec", "volumes").flatMap((volume) => {
      const name = textAt(volume, "persistentVolumeClaim", "claimName");
      if (name === undefined || names.includes(name)) return [];
      const property = volume["name"] === "datastores" ? "storage.datastores" : "storage";
      const kind = "PersistentVolumeClaim";
      const claim = { apiVersion: "v1", kind, name, namespace: namespaceOf(statefulSet) };
      return [claimFinding(api, claim, property)];
    }),
  );
  return Promise.all([...claims.map((claim) => classFinding(api, claim)), ...mounted]);
}

async function claimFinding(api: Api, claim: Address, property: string): Promise<Finding> {
  const { name, namespace = "" } = claim;
  const found = await api.find(claim);
  return found === undefined
    ? fails(
        `there is no claim ${name} in namespace ${namespace}; create it, or correct ${property}.existingClaim.`,
      )
    : existingClaim(name, found);
}

function existingClaim(name: string, claim: JsonObject): Finding {
  return ok(`the claim ${name} exists (${textAt(claim, "status", "phase") ?? "Pending"}).`);
}

async function classFinding(api: Api, claim: JsonObject): Promise<Finding> {
  const address = addressOf(claim);
  const { name } = address;
  const property = properties.find(([ending]) => name.endsWith(ending))?.[1] ?? "storage";
  const found = await api.find(address);
  if (leavingText(found) !== undefined) {
    return fails(
      `somebody has deleted the claim ${name}: it goes, with all that is on it, as soon as its pod stops; run \`preview\`, which names the commands that keep the data.`,
    );
  }
  // An existing claim keeps its class when the default changes. The class "" means none.
  const { storageClassName } = objectAt(found ?? claim, "spec");
  const wanted = typeof storageClassName === "string" ? storageClassName : undefined;
  const { chosen, existing } = await classOf(api, ["storage.k8s.io/v1", "StorageClass"], wanted);
  if (chosen !== undefined) {
    return property === backups && chosen["reclaimPolicy"] === "Delete"
      ? lostWithNamespace(name, chosen)
      : expansionFinding(name, property, chosen);
  }
  if (found !== undefined) return existingClaim(name, found);
  return wanted === undefined
    ? fails(
        `the cluster has no default storage class for the claim ${name} (existing: ${existing}); set ${property}.storageClass.`,
      )
    : fails(
        `there is no storage class ${wanted} for the claim ${name} (existing: ${existing}); create it, or correct ${property}.storageClass.`,
      );
}

function lostWithNamespace(claim: string, storageClass: JsonObject): Finding {
  return warning(
    `the claim ${claim} keeps the backups in the namespace that they are to save, and they are deleted with it (the storage class ${nameOf(storageClass) ?? ""} has the reclaim policy Delete); give backup.repository a place outside the cluster, such as a bucket, or ${backups}.storageClass one with Retain.`,
  );
}

function expansionFinding(claim: string, property: string, storageClass: JsonObject): Finding {
  const text = `the claim ${claim} has the storage class ${nameOf(storageClass) ?? ""}`;
  return storageClass["allowVolumeExpansion"] === true
    ? ok(`${text}, whose volumes can grow.`)
    : warning(
        `${text}, whose volumes can't grow (no allowVolumeExpansion); set a ${property}.size that stays enough.`,
      );
}
