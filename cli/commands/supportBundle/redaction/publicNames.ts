/** Builds a regular expression's source from alternatives that are separated by white space. */
function toAlternatives(list: string): string {
  return `(?:${list.trim().split(/\s+/).join("|")})`;
}

/** String fields of Kubernetes objects that hold a name, address, time, status or enum value. */
export const objectFields = toAlternatives(String.raw`
  \w+(?:Class|Handler|ID|IP|IPs|Mode|Modes|Name|Names|Policy|Port|Time|Timestamp|Type|Types|Version) action add
  address addresses algorithm apiGroup apiGroups cidr controller \w+Revision drop driver effect except fieldPath
  finalizers \w+At group host hostname hostnames hosts image interval ip ipAddresses ipFamilies ips key kind
  loadBalancerSourceRanges medium message mountPath name namespace namespaces notAfter notBefore operator path phase
  podCIDRs? port protocol provisioner reason recursiveReadOnly resourceNames resources revision schedule scheme server
  sessionAffinity serviceAccount sizeLimit status subdomain subPath terminationMessagePath timeAdded timeZone
  topologyKeys? type uid usages values verbs volumeHandle when\w+ zone`);

/** Maps and lists in Kubernetes objects and inputs that hold only labels, quantities or facts about a node. */
export const publicCollections = toAlternatives(String.raw`
  allocatable allocatedResources capacity container(Limits|Requests) default defaultRequest hard labels limits \w+Labels max min
  nodeInfo nodeSelector path requests selector sysctls taints timeouts tolerations used`);

/** String inputs of the component, in addition to `objectFields`. */
export const inputFields = toAlternatives(String.raw`
  \w+(?:Address|Addr|Driver|Endpoint|Field|Range|Ranges|Repository|Schedule|Url) adminGroup agent asOf base baseImage
  bucket cluster clusterDomain containers directory endpoint entityId existing(?:Claim|ConfigMap|ServiceAccount)
  (?:certificate|existing|tls)Secret file include ipmi issuer layout logLevel master migrateFrom names network
  networks onFailure platform prefix pullSecrets range redfish reference region registry repository size snapshot
  system url user version`);

/** Environment variables that the component sets. */
export const variables = toAlternatives(String.raw`
  OPENNEBULA_BACKUP_(?:HOST|REPOSITORY|RETENTION|SFTP_PORT)
  OPENNEBULA_DB_(?:BACKEND|HOST|MIGRATE_FROM|NAME|PORT|SECRET) OPENNEBULA_ELECTION_(?:STAGGER|TIMEOUT)
  OPENNEBULA_MONITOR_(?:ADDRESS|AUTHENTICATION|KEY_GENERATION|PORT) OPENNEBULA_(?:RAFT|RESULT)_CONFIGMAP
  OPENNEBULA_RESTORE_(?:AS_OF|FORCE|HOSTS|REQUEST|SNAPSHOT) OPENNEBULA_START(?:_SECONDS|ED_MARKER)
  OPENNEBULA_(?:COPIES|FEDERATION|FRONT_END|HEADLESS|HIDDEN_ROLES|HOSTNAME|HOSTS|JOIN_FORCE|LOGIN_USER|MASTER_ONED)
  OPENNEBULA_(?:NAMESPACE|ONEGATE_ENDPOINT|ON_FAILURE|REPLICAS|RESTORED_SECRET|ROLLOUT|SERVERADMIN_GENERATION)
  OPENNEBULA_(?:SETTINGS_DIGEST|STATEFULSET|TASK|TLS_PORTS|TPROXY|ZONE|ZONE_ENDPOINT) CLAIM_\d+ FRONT_END NAMESPACE
  OPENNEBULA_(?:DAEMONS|DAEMON_FILES|FIREEDGE_KEY_GENERATION|IMPORT_RANGES|PUBLIC_SCHEME)
  POD MARIADB_(?:AUTO_UPGRADE|ROOT_HOST) SERVICE TZ (?:https?|no)_proxy (?:HTTPS?|NO)_PROXY`);

/** Annotations of this package, Pulumi, Kubernetes, and common load balancers and ingress controllers. */
export const annotations = toAlternatives(String.raw`
  (?:opennebula-kubernetes|pulumi\.com|(?:batch|deployment|node|pv|storageclass|volume|volumes)(?:\.alpha|\.beta)?\.kubernetes\.io)/[\w-]+
  cert-manager\.io/(?:cluster-)?issuer prometheus\.io/(?:path|port|scrape) metallb\.(?:io|universe\.tf)/[\w-]+
  [\w.-]+/[\w-]*(?:body-size|timeout|timeout-server|load-balancer-(?:type|scheme|internal|nlb-target-type))`);

/** Last levels of keys in OpenNebula's configuration files. */
export const settingKeys = toAlternatives(String.raw`
  \w+_(?:ATTR|COST|MS|OPERATIONS|SIZE|TIME|TIMEOUT|TIMER) BEACON_HOST DEFAULT_AUTH EXECUTABLE MAC_PREFIX MODE
  MAX_(?:ACTIONS|BACKUPS|CONN)\w* MONITORING_INTERVAL_\w+ (?:MONITOR|STATE|SYSTEM)_(?:HOST|VM) NAME PORT START TIMEOUT
  TYPE host level port`);

/** Attributes of host and datastore templates that OpenNebula, its drivers or this package define. */
export const templateAttributes = toAlternatives(`
  ARCH CGROUPS_VERSION CPUSPEED ERROR HOSTNAME HYPERVISOR IM_MAD KVM_CPU_MODEL MODELNAME RESERVED_CPU RESERVED_MEM
  VERSION VM_MAD FENCING_HISTORY FENCING_HOLDS KERNEL_BOOT_ID MAINTENANCE MANAGED_BY NODE_VERSION
  POWER_FAULT POWER_TRIED RECOVERED RECOVERY RECOVERY_FORECAST RECOVERY_LACKS_PROOF RECOVERY_LEASE SYSTEM_UUID
  ALLOW_ORPHANS BRIDGE_LIST CEPH_CONF CEPH_HOST CEPH_USER CLONE_TARGET COMPATIBLE_SYS_DS DISK_TYPE DRIVER DS_MAD
  EC_POOL_NAME LIMIT_MB LN_TARGET NFS_AUTO_HOST NFS_AUTO_PATH POOL_NAME RESTIC_SFTP_SERVER RESTIC_SFTP_USER
  RESTRICTED_DIRS SAFE_DIRS STAGING_DIR TM_MAD TM_MAD_SYSTEM TOTALCPU TOTALMEMORY TYPE`);

/** Names whose values stay in logs, events and other messages. */
export const messageNames = toAlternatives(String.raw`
  ${variables} ${settingKeys} ${templateAttributes} (?:(?:DATASTORE|DEPLOY|HOST|IMAGE|NETWORK|SERVER|VM|ZONE)_)?ID CPU
  MEMORY STATE VCPU (?:limits|requests)\.[\w.-]+ (?:remote|service)_(?:addr|port) cn code container cpu dc desc err
  errno error exit id kind memory message msg name namespace ou pid pod pods reason signal state status time type uid
  version`);

/** Segments of URL paths. Any other segment may be a credential, as in a webhook's URL. */
export const urlSegments = toAlternatives(String.raw`
  v?\d{1,2}(?:\.\d+){0,3} api apis blobs fireedge healthz manifests metrics redfish repo RPC2 sunstone Systems`);
