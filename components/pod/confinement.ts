// The mounts of daemons that handle users' input. docker/library/identity/daemon-homes.sh fills their directories.
import type * as k8s from "@pulumi/kubernetes";
import type { Daemon } from "../daemons";
import { buildMount, dataVolume, runMount, tmpMount } from "../kubernetes";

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

const servedMount = buildMount("served-certificate");

/** Where the TLS proxy publishes the certificate that it serves, without the key. */
export const servedCertificate = {
  mount: servedMount,
  variable: { name: "OPENNEBULA_CERTIFICATE", value: `${servedMount.mountPath}/tls.crt` },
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
