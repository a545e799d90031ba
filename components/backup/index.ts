// Scheduled restic backups of the front-end, and restores from those backups.
export { createRestore, restoreContainerName } from "./restore";
export * from "./restoreSettings";
export { type Backup, type BackupVerification, resolveBackup, type Retention } from "./settings";
export { createBackupResult, createBackups } from "./cronJobs";
export { type LastBackup, parseLastBackup, type LastDatastores } from "./result";
export * from "./passwords";
export { type Repository, listRepositoryServers, type RepositoryVolume } from "./repository";
export { type BackupVolume, createBackupVolume } from "./volume";
