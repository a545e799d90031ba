import * as pulumi from "@pulumi/pulumi";
import { type Cluster, getObjectPath, type Scope } from "../kubernetes";
import { awaitKnownString } from "../pulumiInternals";
import { getString, getValue, packageName, shell } from "../util";
import { bindClaim, type LiveClaim } from "./binding";

/** Annotation on a PersistentVolume with the reclaim policy that it had before the component set `Retain`. */
const previousPolicy = `${packageName}/previous-reclaim-policy`;

type RetentionScope = Pick<Scope, "cluster" | "namespace" | "claims" | "opts">;

/**
 * Sets the reclaim policy `Retain` on the volumes of retained PVCs, so that their data survives the deletion of the PVC or of
 * its namespace, and reverts it for PVCs that are no longer retained. Warns where it can't. A preview changes nothing.
 *
 * This isn't a `PersistentVolumePatch`: that would fail the deployment for a user who only has namespace permissions.
 *
 * @returns the names of the volumes that are to be retained
 */
export async function retainVolumes(scope: RetentionScope): Promise<string[]> {
  const [cluster, namespace] = [await scope.cluster(), await awaitKnownString(scope.namespace)];
  if (cluster === undefined || namespace === undefined) return [];
  const results = scope.claims.map(async (declared) => {
    const name = await awaitKnownString(declared.name);
    if (name === undefined) return [];
    const claim = await bindClaim(cluster, { name, namespace }, declared);
    const warning = await (declared.retain ? retain : release)(cluster, claim);
    if (warning !== undefined) void pulumi.log.warn(warning, scope.opts.parent);
    return declared.retain && claim.volume !== undefined ? [claim.volume] : [];
  });
  return (await Promise.all(results)).flat().sort();
}

/** Retains the volume of a PVC. Returns a warning if its data would be lost with the namespace. */
async function retain(cluster: Cluster, claim: LiveClaim): Promise<string | undefined> {
  const { name, volume, storageClass } = claim;
  if (claim.status === "missing" && !pulumi.runtime.isDryRun()) {
    return `The volume of PVC ${name} isn't retained, because the cluster that the guards read has no such PVC. If the provider selects its cluster through \`envVarMappings\` or a transform, set its \`kubeconfig\` instead.`;
  }
  const policy = await readPolicy(cluster, claim);
  if (policy === "Retain") return undefined;
  const risk = `The data of PVC ${name} is lost if its namespace is deleted`;
  if (!(await mayPatchVolumes(cluster))) {
    return (
      `${risk}, unless its PersistentVolume has the reclaim policy Retain, which this user may not set. ` +
      "Use a `storageClass` with `reclaimPolicy: Retain`, or allow `get` and `patch` on persistentvolumes. If a Pulumi program declares the Namespace, give it `retainOnDelete: true`."
    );
  }
  if (volume === undefined) {
    if (storageClass === undefined || pulumi.runtime.isDryRun()) return undefined;
    return `${risk}, because it has no volume yet that could be retained. Check the PVC's events and run the update again, or use a \`storageClass\` with \`reclaimPolicy: Retain\`.`;
  }
  const failure = await setPolicy(cluster, volume, "Retain", policy ?? null);
  return failure && `${risk}: ${failure}`;
}

/** Restores the reclaim policy of a volume that the component has retained. Returns a warning if that fails. */
async function release(cluster: Cluster, { volume }: LiveClaim): Promise<string | undefined> {
  if (volume === undefined) return undefined;
  const { object } = await cluster.find("PersistentVolume", volume);
  const previous = getString(object, "metadata", "annotations", previousPolicy);
  const failure = previous && (await setPolicy(cluster, volume, previous, null));
  return failure && `PersistentVolume ${volume} will remain after \`destroy\`: ${failure}`;
}

/** Returns the reclaim policy of a PVC's volume or, if that can't be read, of its StorageClass. */
async function readPolicy(
  cluster: Cluster,
  { volume, storageClass }: LiveClaim,
): Promise<string | undefined> {
  const bound = volume === undefined ? undefined : await cluster.find("PersistentVolume", volume);
  const policy = getString(bound?.object, "spec", "persistentVolumeReclaimPolicy");
  if (policy !== undefined || !storageClass) return policy;
  return getString((await cluster.find("StorageClass", storageClass)).object, "reclaimPolicy");
}

/** Returns false only if the API server reports that the user may not patch PersistentVolumes. */
async function mayPatchVolumes(cluster: Cluster): Promise<boolean> {
  const review = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectAccessReview",
    spec: { resourceAttributes: { verb: "patch", resource: "persistentvolumes" } },
  };
  const response = await cluster
    .request("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)
    .catch(() => undefined);
  return getValue(response?.body, "status", "allowed") !== false;
}

/** Sets the reclaim policy of a volume, except in a preview. Returns the reason if that fails. */
async function setPolicy(
  cluster: Cluster,
  volume: string,
  policy: string,
  previous: string | null,
): Promise<string | undefined> {
  if (pulumi.runtime.isDryRun()) return undefined;
  const spec = { persistentVolumeReclaimPolicy: policy };
  const patch = { metadata: { annotations: { [previousPolicy]: previous } }, spec };
  const path = getObjectPath("PersistentVolume", volume);
  const reason = await cluster
    .request("PATCH", path, patch, "application/merge-patch+json")
    .then(
      ({ status, body }) =>
        status === 200 ? undefined : (getString(body, "message") ?? `HTTP ${status}`),
      String,
    );
  const command = shell`kubectl patch pv ${volume} --type merge -p ${JSON.stringify({ spec })}`;
  return reason && `setting the reclaim policy ${policy} failed (${reason}). Run: ${command}`;
}
