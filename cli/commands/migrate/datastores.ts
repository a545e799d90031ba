import { posix } from "node:path";
import { shell } from "../../../components/util";
import type { PersistentVolume, PersistentVolumeClaim } from "../../lib/kubernetes/kinds";
import { formatMebibytes } from "../../lib/util/format";
import type { Inventory, SourceDatastore } from "./inventory";
import type { Report } from "./report";

/** A datastore whose directory the hosts share, so that the pod mounts it instead of copying it. */
export interface SharedDatastore {
  readonly id: number;
  readonly claim: string;
  /** The export for which `cutover` creates the PVC. Undefined for a PVC of the user. */
  readonly nfs?: {
    readonly server: string;
    readonly path: string;
    readonly version: string | undefined;
  };
}

export interface DatastorePlan {
  readonly copied: readonly SourceDatastore[];
  readonly shared: readonly SharedDatastore[];
}

const networkFileSystems = /^(nfs|ceph|cifs|smb|fuse|gfs|ocfs|lustre|beegfs|gpfs|virtiofs|9p)/;
/** Transfer drivers with which the hosts open the front-end's own files. */
const sharedDrivers = /^(shared|qcow2|fs_lvm)$/;
/** Transfer drivers with which they never do. */
const copyingDrivers = /^(local|ssh|fs_lvm_ssh|lvm|ceph|dev|iscsi_libvirt|dummy|-|)$/;

/** Decides for each datastore whether it is copied, mounted or left alone. `claims` has the user's PVCs by datastore ID. */
export function planDatastores(
  { datastores, isPod }: Inventory,
  claims: Readonly<Record<string, string>>,
  report: Report,
): DatastorePlan {
  const plan = { copied: new Array<SourceDatastore>(), shared: new Array<SharedDatastore>() };
  for (const datastore of datastores) {
    const { id, name, path, mount } = datastore;
    const subject = `datastore:${id}`;
    // That volume is deleted with the source, even if it is network storage.
    const isPrivate =
      (isPod || isOnHomeVolume(datastore)) && copyingDrivers.test(datastore.tmDriver);
    const [claim, nfs] = [claims[id], isPrivate ? undefined : findExport(datastore)];
    const isShared =
      (networkFileSystems.test(mount.fstype) && !isPrivate) ||
      (sharedDrivers.test(datastore.tmDriver) && datastore.bridges === "");
    if (datastore.isDangling) {
      report.add(
        "blocking",
        subject,
        `${name} is a link whose target is missing. Mount its storage, or accept that it stays empty.`,
      );
    } else if (path === undefined) {
      report.add(
        "carried",
        subject,
        `${name} has no files on the source, so its data stays where it is.`,
      );
    } else if (claim !== undefined) {
      plan.shared.push({ id, claim });
      report.add("carried", subject, `${name} is mounted from PVC ${claim}.`);
    } else if (nfs !== undefined) {
      plan.shared.push({ id, claim: `datastore-${id}`, nfs });
      report.add(
        "carried",
        subject,
        `${name} is mounted from ${nfs.server}:${nfs.path}. Export it to the Kubernetes nodes.`,
      );
    } else {
      plan.copied.push(datastore);
      const remedy = `Create a PVC for that directory, and pass ${shell`--volume ${id}=PVC`}. If you accept, the front-end gets a copy that the hosts can't see.`;
      if (isShared) {
        report.add("blocking", subject, `${name} is shared with the hosts, at ${path}. ${remedy}`);
      } else {
        report.add(
          "carried",
          subject,
          `${name} is copied from ${path} (${formatMebibytes(datastore.bytes)}).`,
        );
      }
    }
  }
  for (const datastore of datastores.filter(({ id }) =>
    plan.shared.some((each) => each.id === id),
  )) {
    reportSourceStorage(datastore, isPod, report);
  }
  return plan;
}

function isOnHomeVolume({ mount }: SourceDatastore): boolean {
  return ["/", "/var", "/var/lib", "/var/lib/one"].includes(mount.target);
}

/** Reports a datastore that the pod mounts, if its storage would be deleted with the source. */
function reportSourceStorage(datastore: SourceDatastore, isPod: boolean, report: Report): void {
  const { id, name, path = "", mount, isExportedBySource } = datastore;
  const subject = `reference:datastore:${id}`;
  if (isPod || (isOnHomeVolume(datastore) && networkFileSystems.test(mount.fstype))) {
    const text = `${name} stays on the source's own volume, ${mount.source}, because the hosts share it. Keep that volume: for a Helm release, set its PersistentVolume's reclaim policy to Retain. Then accept.`;
    report.add("blocking", subject, text);
  } else if (isExportedBySource || !networkFileSystems.test(mount.fstype)) {
    const text = `${name} is mounted, not copied, so its files stay at ${path} on the old server. Move the export to other storage before you delete that server.`;
    report.add("changed", subject, text);
  }
}

function findExport({ path = "", mount }: SourceDatastore): SharedDatastore["nfs"] {
  const [, server, root] = /^(\w[\w.-]*|\[[\da-f:]+\]):(\/\P{C}*)$/iu.exec(mount.source) ?? [];
  if (!/^nfs4?$/.test(mount.fstype) || server === undefined || root === undefined) return undefined;
  const version = /(?:^|,)vers=([\d.]+)/.exec(mount.options)?.[1];
  return { server, path: posix.join(root, posix.relative(mount.target, path)), version };
}

/** Builds the PersistentVolume and the PVC of an NFS export. The "restricted" Pod Security Standard allows no other way to mount one. */
export function buildNfsVolume(
  { claim, nfs }: SharedDatastore,
  namespace: string,
): [] | [PersistentVolume, PersistentVolumeClaim] {
  if (nfs === undefined) return [];
  const { version, ...source } = nfs;
  const name = `${namespace}-${claim}`;
  // NFS ignores the size.
  const size = { storage: "1Gi" };
  const common = { accessModes: ["ReadWriteMany"], storageClassName: "" };
  const volume = {
    ...common,
    capacity: size,
    nfs: source,
    mountOptions: version === undefined ? [] : [`vers=${version}`],
    claimRef: { name: claim, namespace },
    persistentVolumeReclaimPolicy: "Retain",
  };
  return [
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec: volume },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: claim, namespace },
      spec: { ...common, volumeName: name, resources: { requests: size } },
    },
  ];
}
