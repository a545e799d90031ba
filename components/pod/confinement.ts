// The mounts of daemons that handle users' input. docker/library/identity/daemon-homes.sh fills their directories.
import type * as k8s from "@pulumi/kubernetes";
import type { Daemon } from "../daemons";
import { dataVolume, runMount, tmpMount } from "../kubernetes";
import { libraryDirectory } from "../util";

type VolumeMount = k8s.types.input.core.v1.VolumeMount;

const homes = "home/.daemons";
const publicRun = "one/public";

/** Mount of the runtime files that any container of the pod may read. */
export const publicRunMount = {
  name: runMount.name,
  mountPath: "/run/one",
  subPath: publicRun,
  readOnly: true,
};

/** Builds the mounts that a confined daemon has in place of those of oned. */
export function buildConfinedMounts({
  name,
  confinement: { home, etc = [] } = {},
}: Daemon): VolumeMount[] {
  const readOnlyMounts = [
    ...(home ? [{ name: dataVolume, mountPath: "/var/lib/one", subPath: `${homes}/${name}` }] : []),
    ...etc.map((path) => ({ name: "etc", mountPath: `/etc/one/${path}`, subPath: path })),
    publicRunMount,
  ];
  return [
    ...readOnlyMounts.map((mount) => ({ ...mount, readOnly: true })),
    { ...tmpMount, subPath: `private/${name}` },
    { name: tmpMount.name, mountPath: "/var/log/one", subPath: `private/${name}-log` },
  ];
}

/** Returns the variable that tells the image which files to copy to which daemon's home. */
export function buildDaemonFilesVariable(
  daemons: readonly Daemon[],
): k8s.types.input.core.v1.EnvVar {
  const files = daemons.flatMap(
    ({ name, confinement }) => confinement?.home?.map((path) => `${name}/${path}`) ?? [],
  );
  return { name: "OPENNEBULA_DAEMON_FILES", value: files.join(" ") };
}

/**
 * Returns the command of the init container `prepare`. An image of an earlier release doesn't fill the directories, and its
 * daemons need oneadmin's files, so the directories become links to those. The runtime has created the mount point
 * `remotes` as root, and FireEdge needs one inside it. The kubelet would create `uploads` as root, too, which an NFS
 * server may refuse. If the volume isn't writable, the entrypoint reports why.
 */
export function buildPrepareCommand(daemons: readonly Daemon[], uploads: string): string[] {
  const names = daemons.filter(({ confinement }) => confinement?.home).map(({ name }) => name);
  const script = `mkdir -p ${uploads} || true
[ ! -e ${libraryDirectory}/roles/broker ] || exec entrypoint "$0"
set -e
entrypoint "$0"
rm -rf /data/${homes} /run/${publicRun} /var/tmp/uploads
[ -w /data/home/remotes ] || [ ! -e /data/home/remotes ] || rmdir /data/home/remotes
mkdir -p /data/${homes} /data/home/remotes/etc/im
ln -s . /run/${publicRun}
ln -s . /var/tmp/uploads
for name in ${names.join(" ")}; do ln -s .. /data/${homes}/$name; done`;
  return ["/usr/bin/tini", "--", "sh", "-c", script];
}
