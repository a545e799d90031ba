import { hasOwnerLabels, getPodName } from "../../../components/kubernetes";
import { getLibraryPath, packageName, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { listUnrelatedWorkloads } from "../../lib/frontend/workloads";
import { type KubeApi, type ObjectRef, toObjectRef } from "../../lib/kubernetes/client";
import type { Namespace, PersistentVolume } from "../../lib/kubernetes/kinds";
import { getAnnotation, getName } from "../../lib/kubernetes/objects";
import { getRecordedUid } from "../../lib/pulumi/state/deployment";
import { waitUntilGone } from "../../lib/temporary/namespace";
import { getErrorMessage } from "../../lib/util/errors";
import { formatShortList } from "../../lib/util/format";
import type { StackSettings } from "./stack";
import { imageNames } from "./vm/appliance";
import { OneClient, selectOwned } from "./vm/client";
import { vmName } from "./vm/firstVm";
import { InvalidXml, type XmlElement } from "./vm/xml";

type ManagedStack = Pick<StackSettings, "name" | "namespace" | "hypervisor" | "listResources">;

type InventoryApi = Pick<KubeApi, "find" | "list" | "output">;

/** Describes the objects in OpenNebula and in its namespace that `quickstart` didn't create. */
export async function listForeignObjects(
  api: InventoryApi,
  settings: ManagedStack,
): Promise<string[]> {
  const isOwned = (await findManagedNamespace(api, settings)) !== undefined;
  // Deleting the namespace would also delete the other workloads in it.
  const inNamespace = isOwned
    ? await listUnrelatedWorkloads(api, settings.namespace, [settings.name])
    : [];
  return [...(await listForeignCloudObjects(api, settings)), ...inNamespace];
}

async function listForeignCloudObjects(
  api: InventoryApi,
  settings: ManagedStack,
): Promise<string[]> {
  if ((await findNamespace(api, settings)) === undefined) return [];
  try {
    return (await readInventory(connect(api, settings), settings)).foreign;
  } catch (error) {
    if (error instanceof InvalidXml) return [`objects that can't be identified (${error.message})`];
    // Ignore the error if no hypervisor was ever added: the first `up` failed, so oned may never have started.
    if (!(await isEnrolled(api, settings))) return [];
    throw new Error(
      `OpenNebula doesn't list its VMs (${getErrorMessage(error)}), so nothing was deleted. Wait until \`${commandName} status\` shows it running, then try again.`,
      { cause: error },
    );
  }
}

/** The objects in OpenNebula, divided into those that `quickstart` created and all others. */
interface Inventory {
  readonly vm: XmlElement | undefined;
  readonly host: XmlElement | undefined;
  /** Descriptions, such as "VM web". */
  readonly foreign: string[];
}

async function readInventory(client: OneClient, { hypervisor }: ManagedStack): Promise<Inventory> {
  const vms = await client.list("vm");
  const hosts = await client.list("host");
  const images = await client.list("image");
  const vm = selectOwned(vms, vmName);
  const host = hosts.find((entry) => entry.text("NAME") === hypervisor);
  // Users can give their own images these names, so an image is ours only if the first VM, if any, uses it.
  const managedImages = Object.values(imageNames)
    .map((name) => selectOwned(images, name))
    .filter(
      (image) =>
        vm === undefined ||
        image?.findAll("VMS/ID").some(({ content }) => content === vm.text("ID")),
    );
  const describe = (kind: string, objects: readonly XmlElement[]): string[] =>
    objects
      .filter((object) => ![vm, host, ...managedImages].includes(object))
      .map((object) => `${kind} ${object.text("NAME")}`);
  const foreign = [describe("VM", vms), describe("host", hosts), describe("image", images)].flat();
  return { vm, host, foreign };
}

/** Terminates the first VM, and removes the front-end's monitoring and key from the host, while the front-end can still reach it. */
export async function removeVmAndHostFiles(
  api: InventoryApi,
  settings: ManagedStack,
): Promise<void> {
  if (!(await isEnrolled(api, settings))) return;
  const client = connect(api, settings);
  const { vm, host, foreign } = await readInventory(client, settings);
  if (foreign.length > 0) {
    throw new Error(`The cloud now also has ${formatShortList(foreign)}, so nothing was deleted.`);
  }
  if (vm !== undefined) await terminateVm(client, vm.text("ID"));
  // Stop the host's monitoring agent now. OpenNebula would stop it only later, when the front-end may be gone.
  await client.run("ruby", getLibraryPath("caretaker.rb"), "leave", "--keys");
  if (host !== undefined) await client.run("onehost", "delete", host.text("ID"));
}

async function terminateVm(client: OneClient, id: string): Promise<void> {
  const done = "6";
  let reason = "";
  const isDone = await client.poll(180, async () => {
    if ((await client.show("vm", id)).text("STATE") === done) return true;
    // Retry on the next poll if this fails: oned rejects `terminate` while the VM boots or is already shutting down.
    await client
      .run("onevm", "terminate", "--hard", id)
      .catch((error: unknown) => (reason = getErrorMessage(error)));
    return undefined;
  });
  if (isDone) return;
  throw new Error(
    `The VM "${vmName}" can't be terminated (${reason}). Run \`${commandName} ${shell`one onevm recover --delete ${id}`}\`, then try again.`,
  );
}

/** Returns the cloud's namespace, unless it is missing or terminating. */
async function findNamespace(
  api: Pick<KubeApi, "find">,
  { namespace: name }: Pick<ManagedStack, "namespace">,
): Promise<Namespace | undefined> {
  const found = await api.find({ apiVersion: "v1", kind: "Namespace", name });
  return found?.status?.phase === "Terminating" ? undefined : found;
}

/**
 * Returns the namespace if it was created for this cloud. The state alone can't tell, because it also lists an adopted
 * namespace.
 */
export async function findManagedNamespace(
  api: Pick<KubeApi, "find">,
  settings: ManagedStack,
): Promise<ObjectRef | undefined> {
  const found = await findNamespace(api, settings);
  if (!hasOwnerLabels(found?.metadata?.labels, settings.name)) return undefined;
  const uid = found?.metadata?.uid;
  const isKnown = (await settings.listResources()).some(
    (resource) =>
      resource.type === "kubernetes:core/v1:Namespace" && getRecordedUid(resource) === uid,
  );
  return found && isKnown ? toObjectRef(found) : undefined;
}

/** Returns true if the namespace existed before the cloud, so that only the cloud's objects may be deleted. */
export async function isNamespaceShared(
  api: Pick<KubeApi, "find">,
  settings: ManagedStack,
): Promise<boolean> {
  const exists = (await findNamespace(api, settings)) !== undefined;
  return exists && (await findManagedNamespace(api, settings)) === undefined;
}

/** Returns the volumes of the cloud's PVCs that the component, and not the user, has given the reclaim policy Retain. */
export async function listRetainedVolumes(
  api: Pick<KubeApi, "list">,
  settings: ManagedStack,
): Promise<PersistentVolume[]> {
  const claims = await listCloudClaims(api, settings);
  const names = claims.map((claim) => claim.spec?.volumeName);
  return (await api.list("v1", "PersistentVolume")).filter(
    (volume) => names.includes(getName(volume)) && readPreviousPolicy(volume) !== undefined,
  );
}

/**
 * Restores the previous reclaim policy of the cloud's retained volumes, so that their data is deleted with their PVCs.
 */
export async function releaseVolumes(
  api: Pick<KubeApi, "list" | "apply">,
  settings: ManagedStack,
): Promise<void> {
  for (const volume of await listRetainedVolumes(api, settings)) {
    const spec = { persistentVolumeReclaimPolicy: readPreviousPolicy(volume) ?? null };
    const metadata = { name: getName(volume) ?? "" };
    await api.apply({ apiVersion: "v1", kind: "PersistentVolume", metadata, spec });
  }
}

function readPreviousPolicy(volume: PersistentVolume): string | undefined {
  return getAnnotation(volume, `${packageName}/previous-reclaim-policy`);
}

/** Deletes the cloud's PVCs, which `destroy` retains. */
export async function removeVolumes(
  api: Pick<KubeApi, "list" | "remove">,
  settings: ManagedStack,
): Promise<void> {
  for (const claim of await listCloudClaims(api, settings)) await api.remove(toObjectRef(claim));
}

async function listCloudClaims(api: Pick<KubeApi, "list">, { name, namespace }: ManagedStack) {
  const claims = await api.list("v1", "PersistentVolumeClaim", namespace);
  return claims.filter((claim) => hasOwnerLabels(claim.metadata?.labels, name));
}

/** Waits until the namespace has terminated, so that the next `quickstart` can create it again. */
export async function waitForNamespaceDeletion(
  api: KubeApi,
  { namespace }: Pick<StackSettings, "namespace">,
  seconds = 600,
): Promise<void> {
  if (await waitUntilGone(api, namespace, seconds)) return;
  throw new Error(
    `The namespace ${namespace} is still terminating. Run \`${shell`kubectl describe namespace ${namespace}`}\` to see what blocks it.`,
  );
}

/** Returns true if `up` has enrolled the hypervisor, and the cloud's namespace isn't being deleted. */
export async function isEnrolled(
  api: Pick<KubeApi, "find">,
  settings: ManagedStack,
): Promise<boolean> {
  if ((await findNamespace(api, settings)) === undefined) return false;
  const suffix = `::${settings.name}-hypervisors`;
  return (await settings.listResources()).some((resource) => resource.urn.endsWith(suffix));
}

function connect(api: Pick<KubeApi, "output">, { name, namespace }: ManagedStack): OneClient {
  return new OneClient(api, { apiVersion: "v1", kind: "Pod", name: getPodName(name), namespace });
}
