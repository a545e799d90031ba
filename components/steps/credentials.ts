import { createBackupPasswords, createRestore, createVmBackupPassword } from "../backup";
import { createCredentialSecrets } from "../configuration";
import { createCredentials } from "../credentials";
import { listMigratorsMounts } from "../image";
import { withDependencies } from "../kubernetes";
import type { StepContext } from "./context";
import type { Storage } from "./storage";

/** The front-end's passwords and keys, their Secrets, and the pod part of a restore. */
export type CredentialResources = ReturnType<typeof provideCredentials>;

/** Generates the passwords and SSH keys, or takes them from the backup that `restore` selects. */
export function provideCredentials(context: StepContext, storage: Storage) {
  const { scope, afterPreflight, runtime, settings } = context;
  const backupPasswords = createBackupPasswords(scope, settings.backup, settings.keyRotation);
  const generatedVmPassword = createVmBackupPassword(scope, settings.vmBackup);
  const migratorsMounts = listMigratorsMounts(settings);
  const restoreTarget = { ...storage, backupPasswords, migratorsMounts };
  // After the loss of the namespace, the backups are readable only once their PVC exists again.
  const afterBackupVolume = withDependencies(afterPreflight, storage.backupVolume.check);
  const restore = createRestore(afterBackupVolume, runtime, settings, restoreTarget);
  const credentials = createCredentials(scope, settings, restore.credentials);
  const secrets = createCredentialSecrets(scope, settings, credentials);
  return { credentials, secrets, restore, backupPasswords, generatedVmPassword };
}
