// Binds a PVC that the front-end's pods don't mount, so that an update finds out whether it gets a volume.
import * as pulumi from "@pulumi/pulumi";
import {
  type Cluster,
  connectToNamespace,
  type DeclaredClaim,
  getObjectPath,
  type LiveFrontEnd,
  type Lookup,
  parseEvents,
  type Step,
} from "../kubernetes";
import { awaitKnownString } from "../pulumiInternals";
import { getArray, getString, getValue, GuardError, pollUntil, shell } from "../util";

/** How long an update waits for a PVC to be bound. */
export const bindingTimeoutSeconds = 120;

/** How long a PVC without a StorageClass may take to find a static volume, or a default class that is being created. */
const classlessTimeoutSeconds = 15;

interface ClaimReference {
  readonly name: string;
  readonly namespace: string;
}

/** The live state of a PVC in the cluster. */
export interface LiveClaim extends ClaimReference {
  readonly status: Lookup["status"];
  /** Name of the bound PersistentVolume. Undefined until the PVC exists and is bound. */
  readonly volume: string | undefined;
  readonly storageClass: string | undefined;
}

/**
 * Returns a step that fails the update if a PVC gets no volume. For a new front-end, it only requires a StorageClass, and
 * `retainVolumes` binds the PVC later: a restore needs the volume on the node that the pod has yet to choose.
 */
export function requireVolume(
  frontEnd: LiveFrontEnd,
  declared: Pick<DeclaredClaim, "name" | "consumer" | "remedy">,
): Step {
  const check = async (): Promise<pulumi.Resource[]> => {
    const live = pulumi.runtime.isDryRun() ? undefined : await connectToNamespace(frontEnd);
    const name = live && (await awaitKnownString(declared.name));
    if (live === undefined || name === undefined) return [];
    const { cluster, namespace } = live;
    const { status } = await cluster.find("StatefulSet", frontEnd.name, namespace);
    const consumer = status === "found" ? declared.consumer : undefined;
    await bindClaim(cluster, { name, namespace }, { ...declared, consumer });
    return [];
  };
  return pulumi.output(check());
}

/**
 * Reads a PVC. If it has a `remedy` and no volume, an update runs `consumer`, and throws unless it gets one. That Job
 * isn't a Pulumi resource: it would then rerun for every new image, and fail the update while a backup holds the volume.
 */
export async function bindClaim(
  cluster: Cluster,
  reference: ClaimReference,
  { consumer, remedy }: Pick<DeclaredClaim, "consumer" | "remedy">,
): Promise<LiveClaim> {
  let claim = await readClaim(cluster, reference);
  const isPending = claim.status === "found" && claim.volume === undefined;
  if (!isPending || remedy === undefined || pulumi.runtime.isDryRun()) return claim;
  const waitFor = async (seconds: number, isDone: () => boolean): Promise<void> => {
    const poll = async () => {
      claim = await readClaim(cluster, reference);
      return claim.volume !== undefined || isDone();
    };
    if (await pollUntil(seconds, 500, poll)) return;
    throw new GuardError("VolumeNotProvided", await describeUnboundClaim(cluster, claim, remedy));
  };
  await waitFor(classlessTimeoutSeconds, () => claim.storageClass !== undefined);
  const job = consumer && (await awaitKnownString(pulumi.jsonStringify(consumer)));
  if (job === undefined) return claim;
  const response = await cluster
    .request("POST", getObjectPath("Job", undefined, reference.namespace), JSON.parse(job))
    .catch(() => undefined);
  if (response === undefined || response.status >= 300) return claim;
  await waitFor(bindingTimeoutSeconds, () => false);
  return claim;
}

async function readClaim(cluster: Cluster, reference: ClaimReference): Promise<LiveClaim> {
  const { status, object } = await cluster.find(
    "PersistentVolumeClaim",
    reference.name,
    reference.namespace,
  );
  // An empty name is kept, because it selects the static volumes without a class.
  const className = getValue(object, "spec", "storageClassName");
  const storageClass = typeof className === "string" ? className : undefined;
  return { ...reference, status, volume: getString(object, "spec", "volumeName"), storageClass };
}

async function describeUnboundClaim(
  cluster: Cluster,
  { name, namespace, storageClass }: LiveClaim,
  remedy: string,
): Promise<string> {
  if (storageClass === undefined) {
    return `PVC ${name} has no volume, because the cluster has no default StorageClass. ${remedy}`;
  }
  const { object } = await cluster.get(getObjectPath("Event", undefined, namespace));
  const event = parseEvents(getArray(object, "items"))
    .filter((found) => found.kind === "PersistentVolumeClaim" && found.name === name)
    .at(-1);
  return (
    `PVC ${name} has no volume from StorageClass ${storageClass} after ${bindingTimeoutSeconds} s (${event?.message ?? "no event"}). ` +
    `${remedy} To change its class or reduce its size, first run: ${shell`kubectl -n ${namespace} delete pvc ${name}`}`
  );
}
