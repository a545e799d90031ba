import { daemons } from "../daemons";
import {
  findNearestName,
  isAtLeast,
  isNewerThanTested,
  newestTestedVersion,
  type supportedVersions,
} from "../util";
import { packagedDrivers, type Violation } from "../validation";
import { parseOnecfgKey } from "./keyPath";

// Configuration files that OpenNebula's packages install, in the supported versions.

const etc =
  "auth/ldap_auth.conf auth/server_x509_auth.conf auth/x509_auth.conf defaultrc " +
  "guacd hm/hmrc monitord.conf schedulers/one_drs.conf schedulers/rank.conf tmrc " +
  "vmm_exec/vmm_exec_kvm.conf vmm_exec/vmm_execrc";

const remotes =
  "datastore/ceph/ceph.conf datastore/datastore.conf datastore/fs/fs.conf " +
  "im/kvm-probes.d/forecast.conf im/kvm-probes.d/guestagent.conf im/kvm-probes.d/pci.conf " +
  "im/kvm-probes.d/probe_db.conf im/lxc-probes.d/forecast.conf im/lxc-probes.d/probe_db.conf " +
  "im/qemu-probes.d/pci.conf im/qemu-probes.d/probe_db.conf market/http/http.conf " +
  "tm/fs_lvm/fs_lvm.conf tm/ssh/sshrc vmm/kvm/kvmrc vmm/lxc/lxcrc vnm/OpenNebulaNetwork.conf";

const addedFiles: Record<(typeof supportedVersions)[number], readonly string[]> = {
  "7.0": [],
  "7.2": [
    "/etc/one/auth/saml_auth.conf",
    "/var/lib/one/remotes/etc/im/lxc-probes.d/pci.conf",
    "/var/lib/one/remotes/etc/im/qemu-probes.d/forecast.conf",
  ],
  "7.4": ["/var/lib/one/remotes/etc/onebex/onebex-server.conf"],
  "7.6": ["/var/lib/one/remotes/etc/tm/san/backup.conf"],
};

// Directories whose file names vary between versions, so any file in them is accepted, except in a custom view.
const variableDirectories =
  /^\/etc\/one\/(cli|fireedge\/sunstone(?!\/views\/(?!(admin|aioperator|cloud|groupadmin|user)\/).*\/))\/|^\/var\/lib\/one\/remotes\/etc\/vmm\/lxc\/profiles\//;

/** Maps each of OpenNebula's configuration files to the keys that it sets or documents in a supported version. */
const knownKeys: ReadonlyMap<string, ReadonlySet<string>> = new Map(
  Object.entries({
    "/etc/one/oned.conf":
      "ACTION_TIMEOUT ALLOW_ORPHANS API_LIST_ORDER APP_ACTIONS ARGUMENTS AUTHN AUTH_MAD AUTH_MAD_CONF BACKEND " +
      "BRIDGE_TYPE BROADCAST_TIMEOUT_MS CLONE_TARGET CLONE_TARGET_SHARED CLONE_TARGET_SSH CLUSTER_ENCRYPTED_ATTR " +
      "COLD_MIGRATE_MODE COMMAND COMPARE_BINARY CONNECTIONS CONTEXT_ALLOW_ETH_UPDATES CONTEXT_RESTRICTED_DIRS " +
      "CONTEXT_SAFE_DIRS CPU_COST DATASTORE_CAPACITY_CHECK DATASTORE_ENCRYPTED_ATTR DATASTORE_LOCATION DATASTORE_MAD " +
      "DB DB_NAME DEBUG_LEVEL DEFAULT DEFAULT_AUTH DEFAULT_CDROM_DEVICE_PREFIX DEFAULT_COST DEFAULT_DEVICE_PREFIX " +
      "DEFAULT_IMAGE_PERSISTENT DEFAULT_IMAGE_PERSISTENT_NEW DEFAULT_IMAGE_TYPE DEFAULT_UMASK " +
      "DEFAULT_VDC_CLUSTER_DATASTORE_ACL DEFAULT_VDC_CLUSTER_HOST_ACL DEFAULT_VDC_CLUSTER_NET_ACL " +
      "DEFAULT_VDC_DATASTORE_ACL DEFAULT_VDC_HOST_ACL DEFAULT_VDC_NET_ACL DEFAULT_VDC_VNET_ACL DISK_COST DISK_TYPE " +
      "DISK_TYPE_SHARED DISK_TYPE_SSH DOCUMENT_ENCRYPTED_ATTR DRIVER DRIVER_MANAGED_GROUPS DRIVER_MANAGED_GROUP_ADMIN " +
      "DRS_INTERVAL DS_LIVE_MIGRATE DS_MAD_CONF DS_MIGRATE DS_MIGRATE_SNAP DS_MONITOR_VM_DISK ELECTION_TIMEOUT_MS " +
      "ENABLE_OTHER_PERMISSIONS ERRORS_LIMIT EXECUTABLE FEDERATION GROUP_RESTRICTED_ATTR GRPC_LISTEN_ADDRESS GRPC_PORT HM_MAD " +
      "HOOK_LOG_CONF HOSTNAME HOST_ENCRYPTED_ATTR IMAGE_ENCRYPTED_ATTR IMAGE_RESTRICTED_ATTR IM_MAD INHERIT_DATASTORE_ATTR INHERIT_IMAGE_ATTR " +
      "INHERIT_VNET_ATTR INTERACTIVE_BACKUP INTERACTIVE_BACKUP_FORMATS IPAM_MAD KEEPALIVE_MAX_CONN KEEPALIVE_TIMEOUT KEEP_SNAPSHOTS LIMIT_PURGE LINEAR " +
      "LISTEN_ADDRESS LIVE_RESCHEDS LIVE_RESIZE LN_TARGET LN_TARGET_SHARED LN_TARGET_SSH LOG LOG_CALL_FORMAT " +
      "LOG_PURGE_TIMEOUT LOG_RESULT_LENGTH LOG_RETENTION MAC_GLOBAL_SPACE MAC_PREFIX MANAGER_TIMER " +
      "MARKETPLACE_ACTIONS MARKET_MAD MARKET_MAD_CONF MASTER_ONED MASTER_ONED_GRPC MAX_ACTIONS_PER_CLUSTER " +
      "MAX_ACTIONS_PER_HOST MAX_BACKUPS MAX_BACKUPS_HOST MAX_CONN MAX_CONN_BACKLOG MAX_TOKEN_TIME MEMORY_COST " +
      "MESSAGE_SIZE MIXED MODE MONITORING_INTERVAL_DATASTORE MONITORING_INTERVAL_MARKET NAME NETWORK_SIZE " +
      "ONEGATE_ENDPOINT PASSWD PASSWORD_CHANGE PASSWORD_REQUIRED PCI_PASSTHROUGH_BUS PERSISTENT_ONLY " +
      "PERSISTENT_SNAPSHOTS PORT QUOTA_VM_ATTRIBUTE RAFT RAFT_FOLLOWER_HOOK RAFT_LEADER_HOOK REQUIRED_ATTRS RESERVED REUSE_ADDRESS " +
      "RPC_LOG SCHED_MAD SCHED_MAX_WND_LENGTH SCHED_MAX_WND_TIME SCHED_RETRY_TIME SCRIPTS_REMOTE_DIR SERVER SERVER_ID " +
      "SESSION_EXPIRATION_TIME SHARED SHOWBACK_ONLY_RUNNING START SUNSTONE_NAME SUPPORT_SHAREABLE SYSTEM THREADS " +
      "TIMEOUT TM_MAD TM_MAD_CONF TM_MAD_SYSTEM TYPE USER USER_ENCRYPTED_ATTR USER_RESTRICTED_ATTR USE_VMS_LOCATION " +
      "VLAN_IDS VM_ADMIN_OPERATIONS VM_ENCRYPTED_ATTR VM_MAD VM_MANAGE_OPERATIONS VM_RESTRICTED_ATTR " +
      "VM_SNAPSHOT_FACTOR VM_SUBMIT_ON_HOLD VM_USE_OPERATIONS VNC_PORTS VNET_ENCRYPTED_ATTR VNET_RESTRICTED_ATTR " +
      "VN_MAD_CONF VXLAN_IDS XMLRPC_TIMEOUT_MS ZONE_ID",
    "/etc/one/monitord.conf":
      "ADDRESS ARGUMENTS BEACON_HOST CONNECTIONS DB DEBUG_LEVEL EXECUTABLE EXEC_VM HOST_MONITORING_EXPIRATION_TIME " +
      "IM_MAD LOG MANAGER_TIMER MONITORING_INTERVAL_HOST MONITOR_ADDRESS MONITOR_HOST MONITOR_VM NAME NETWORK PORT " +
      "PRIKEY PROBES_PERIOD PUBKEY STATE_VM SUNSTONE_NAME SYNC_STATE_VM SYSTEM SYSTEM_HOST THREADS " +
      "VM_MONITORING_EXPIRATION_TIME",
  })
    .concat(
      daemons.flatMap(({ configuration: { file = "", keys } = {} }) =>
        keys ? [[file, keys]] : [],
      ),
    )
    .map(([file, keys]) => [file, new Set(keys.split(" "))]),
);

/**
 * Lists the configuration files of a version, except those in `variableDirectories`. Undefined for an unknown version.
 */
function listPackagedFiles(version: string): readonly string[] | undefined {
  if (!isAtLeast(version, "7.0") || isNewerThanTested(version)) return undefined;
  return [
    ...etc.split(" ").map((name) => `/etc/one/${name}`),
    ...remotes.split(" ").map((name) => `/var/lib/one/remotes/etc/${name}`),
    ...daemons
      .filter(({ optIn }) => optIn !== true)
      .flatMap(({ configuration }) => configuration?.file ?? []),
    ...Object.entries(addedFiles).flatMap(([since, files]) =>
      isAtLeast(version, since) ? files : [],
    ),
  ];
}

/** Files of earlier OpenNebula versions, and the files that replace them. */
const legacyFiles: Readonly<Record<string, string>> = {
  "sched.conf": "/etc/one/schedulers/rank.conf",
  "sunstone-server.conf": "/etc/one/fireedge-server.conf",
};

/** Suggests the full path for a bare or legacy file name. */
export function suggestFullPath(file: string): string {
  const name = file.split("/").at(-1) ?? "";
  const found = listPackagedFiles(newestTestedVersion)?.find((path) => path.endsWith(`/${name}`));
  return legacyFiles[name] ?? found ?? `/etc/one/${name}`;
}

/** Returns an error message if the file is neither shipped with this OpenNebula version nor in `additionalFiles`. */
export function checkPackagedFile(
  version: string,
  file: string,
  additionalFiles: readonly string[] = [],
): Violation | undefined {
  const files = listPackagedFiles(version)?.concat(additionalFiles);
  if (files === undefined || files.includes(file) || variableDirectories.test(file)) {
    return undefined;
  }
  const suggestion = suggestFullPath(file);
  const hint = files.includes(suggestion)
    ? `Use "${suggestion}"`
    : "Check the name, or add the file with `configFiles` or `remotes`";
  return `is not a file of OpenNebula ${version}, so \`up\` will fail. ${hint}.`;
}

/** Returns an error message for a key that the default configuration file lacks. OpenNebula ignores such keys. */
export function checkPackagedKey(
  version: string,
  file: string,
  path: string,
): Violation | undefined {
  const known = listPackagedFiles(version) === undefined ? undefined : knownKeys.get(file);
  const { levels } = parseOnecfgKey(path);
  const level = levels.find((name) => known?.has(name) === false && !name.includes('"'));
  // FireEdge passes any parameter below this key on to Guacamole.
  if (level === undefined || levels[0] === "guacamole") return undefined;
  const suggestion = suggestKey(path, level, [...(known ?? [])]);
  const hint = suggestion === undefined ? "Check its spelling and case" : `Use ${suggestion}`;
  return `contains "${level}", which is unknown in ${file} of OpenNebula ${version} and has no effect. ${hint}.`;
}

/** Suggests a correction for a dot instead of a slash, an unquoted driver name, or a typo. */
function suggestKey(path: string, level: string, known: readonly string[]): string | undefined {
  if (level.includes(".")) return `"${path.replaceAll(".", "/")}"`;
  if (packagedDrivers.includes(level)) return `'${path.replace(level, `"${level}"`)}'`;
  const nearest = findNearestName(level, known);
  return nearest && `"${path.replace(level, nearest)}"`;
}
