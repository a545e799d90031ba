import * as pulumi from "@pulumi/pulumi";
import type { ResolvedSetting } from "../configuration";
import { buildClaimVolume, buildObjectMetadata, type Scope } from "../kubernetes";
import type { PodPart } from "../pod";
import type { S3Bucket } from "../repository";
import { createClaim } from "../storage";
import { isAtLeast } from "../util";
import type { VmBackupSettings } from "./settings";

const name = "vm-backup";

/** Creates the VM backup PVC, if configured, and mounts it in the sshd container. The PVC survives `destroy`. */
export function createVmBackupVolume(
  scope: Scope,
  { vmBackup }: { readonly vmBackup?: VmBackupSettings },
): PodPart {
  const volume = vmBackup?.repository.volume;
  if (volume === undefined) return {};
  const resource = `${scope.name}-${name}`;
  const claim = createClaim(scope, resource, buildObjectMetadata(resource, scope), {
    volume,
    property: "vmBackup.repository.volume.size",
    retain: true,
  });
  return {
    volumes: [buildClaimVolume(name, claim)],
    sshd: { volumeMounts: [{ name, mountPath: "/var/lib/one/vm-backup" }] },
  };
}

const key = "vm-backup-ca.pem";
const path = `datastore/restic/${key}`;

/** The settings that determine where hosts keep OpenNebula's drivers. */
export interface DriverLocation {
  readonly version: string;
  readonly configurationChanges: readonly ResolvedSetting[];
}

/** Returns the certificate's path on hosts, below `SCRIPTS_REMOTE_DIR`. In the pod, that directory links to the drivers. */
export function getCertificatePath({
  version,
  configurationChanges,
}: DriverLocation): pulumi.Output<string> {
  const configured = configurationChanges
    .filter(
      (change) =>
        change.file === "/etc/one/oned.conf" &&
        change.action !== "rm" &&
        /^"?\/?SCRIPTS_REMOTE_DIR"?$/i.test(change.path),
    )
    .at(-1);
  // 7.5 is the prerelease series of 7.6, which moves the drivers.
  const packaged = isAtLeast(version, "7.5") ? "/var/lib/one-remotes" : "/var/tmp/one";
  return pulumi
    .output(configured?.value ?? packaged)
    .apply((directory) => `${directory.replaceAll('"', "").replace(/\/+$/, "")}/${path}`);
}

/**
 * Returns the bucket's custom CA certificate for restic, if any, as a `remotes` file so that it reaches every
 * hypervisor. The file is stored in a Secret, because its content may be a Pulumi secret.
 */
export function buildVmBackupCaFiles(
  vmBackup: { readonly repository: { readonly s3?: S3Bucket } } | undefined,
) {
  const content = vmBackup?.repository.s3?.caCertificate;
  if (content === undefined) return [];
  const input = "vmBackup.repository.s3.caCertificate";
  return [{ path, content, secret: true, key, executable: false, input }];
}
