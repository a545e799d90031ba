// VM backups through OpenNebula's backup jobs: repository, schedule and restore tests.
export { buildVmBackupCaFiles } from "./certificateFile";
export { createVmBackup } from "./jobs";
export {
  resolveVmBackup,
  type VmBackup,
  type VmBackupRepository,
  type VmBackupSettings,
  type VmBackupTrial,
  type VmBackupVolume,
} from "./vmBackup";
export { createVmBackupVolume } from "./volume";
