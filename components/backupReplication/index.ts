// Replication of backups to a secondary repository, where copies are immutable for a retention period.
export { backupExposure, checkReplicationIsolation, exposesBackups } from "./isolation";
export * from "./settings";
export * from "./jobs";
