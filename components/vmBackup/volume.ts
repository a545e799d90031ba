import { buildClaimVolume, buildObjectMetadata, type Scope } from "../kubernetes";
import type { PodPart } from "../pod";
import { createClaim } from "../storage";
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
