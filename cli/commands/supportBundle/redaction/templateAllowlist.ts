import { type Json, replaceDeep } from "../../../lib/util/json";
import { isSecretName } from "./secretNames";

/** Attributes of host and datastore templates that OpenNebula, its drivers or this package define, and that hold no secret. */
const publicAttributes = new Set(
  `ARCH CGROUPS_VERSION CPUSPEED ERROR HOSTNAME HYPERVISOR IM_MAD KVM_CPU_MODEL MODELNAME RESERVED_CPU RESERVED_MEM VERSION
  VM_MAD FENCING_HISTORY FENCING_HOLDS KERNEL_BOOT_ID MAINTENANCE MANAGED_BY MONITORING_ANEW NODE_VERSION POWER_FAULT
  POWER_TRIED RECOVERED RECOVERY RECOVERY_FORECAST RECOVERY_LACKS_PROOF RECOVERY_LEASE SYSTEM_UUID ALLOW_ORPHANS
  BRIDGE_LIST CEPH_CONF CEPH_HOST CEPH_USER CLONE_TARGET COMPATIBLE_SYS_DS DISK_TYPE DRIVER DS_MAD EC_POOL_NAME LIMIT_MB
  LN_TARGET NFS_AUTO_HOST NFS_AUTO_PATH POOL_NAME RESTIC_SFTP_SERVER RESTIC_SFTP_USER RESTRICTED_DIRS SAFE_DIRS
  STAGING_DIR TM_MAD TM_MAD_SYSTEM TOTALCPU TOTALMEMORY TYPE`.split(/\s+/),
);

/**
 * Replaces the values of unknown attributes in an OpenNebula template, except switches and small numbers. Users store
 * passwords for hooks and drivers under any name, so a list of secret names would miss some.
 */
export function filterTemplate(template: Json): Json {
  return replaceDeep(template, (value, path) => {
    if (typeof value !== "string") return undefined;
    const name = path[0] ?? "";
    const isSwitch = /^(yes|no|\d{0,3})$/i.test(value) && !path.some(isSecretName);
    return publicAttributes.has(name) || isSwitch ? value : "[omitted]";
  });
}
