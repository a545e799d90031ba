import { createBackupVolume, withPodServiceAccount } from "../backup";
import { createDatabase, createDatabaseCheck } from "../database";
import { buildDatastoreAccess } from "../extras";
import { withDependencies } from "../kubernetes";
import { createReplicas } from "../replicas";
import { createVolumes } from "../storage";
import { createVmBackupVolume } from "../vmBackup";
import type { StepContext } from "./context";

/** The front-end's volumes, its database, their pod parts, and the checks that they must pass before anything stops. */
export type Storage = ReturnType<typeof createStorage>;

/** Creates the PVCs, the database server if it is bundled, and what replication needs. */
export function createStorage({ scope, afterPreflight, guards, runtime, settings }: StepContext) {
  const volumes = createVolumes(scope, settings, buildDatastoreAccess(settings.pod).volumeMounts);
  const database = createDatabase(afterPreflight, runtime, settings);
  const replicas = createReplicas(scope, runtime, volumes, withPodServiceAccount(settings));
  const vmBackupVolume = createVmBackupVolume(scope, settings);
  const volumeCheck = guards.checkVolumes(scope);
  // After the loss of the namespace, a new PVC would keep the retained backups from being reattached.
  const afterVolumeCheck = withDependencies(afterPreflight, volumeCheck);
  const backupVolume = createBackupVolume(afterVolumeCheck, runtime, settings.backup);
  const databaseCheck = createDatabaseCheck(afterPreflight, runtime, settings, database);
  const checks = [volumeCheck, backupVolume.check, databaseCheck].filter(
    (check) => check !== undefined,
  );
  return { volumes, database, replicas, vmBackupVolume, backupVolume, checks };
}
