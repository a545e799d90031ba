// Scheduled restic backups of the front-end, and restores from those backups.
export { createRestore, restoreContainerName } from "./restore";
export { type Restore, resolveRestore, type RestoreSettings } from "./restoreSettings";
export {
  type Backup,
  type BackupSettings,
  type BackupVerification,
  resolveBackup,
} from "./settings";
export { type Backups, createBackupResult, createBackups } from "./cronJobs";
export { type LastBackup, lastBackupOf, type LastDatastores } from "./lastBackup";
export {
  createMachinesPassword,
  createPasswords,
  keptPasswords,
  keptPasswordsName,
} from "./passwords";
export { type Repository, repositoryServers, type RepositoryVolume } from "./repository";
export { checkPodAccount, withPodAccount } from "./podAccount";
export type { Retention } from "./retention";
