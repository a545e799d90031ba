// Replication of backups to a secondary repository, where copies are immutable for a retention period.
export { getExposedBackupsWarning } from "./warnAboutSharedBuckets";
export {
  type BackupCopy,
  checkReplicationIsolation,
  type ReplicationSettings,
  resolveReplication,
} from "./settings";
export { resolveBackupTarget, getTargetStore } from "./resolveBackupTarget";
export {
  type ReplicationDependencies,
  type ReplicationSource,
  createReplicationJobs,
  createReplicationResult,
} from "./replicationJobs";
