import { withPodServiceAccount } from "../backup";
import { createDatabase } from "../database";
import { buildDatastoreAccess } from "../extras";
import { createReplicas } from "../replicas";
import { createVolumes } from "../storage";
import type { StepContext } from "./context";

/** The front-end's volumes, its database, and the pod part that replicates the database. */
export type Storage = ReturnType<typeof createStorage>;

/** Creates the PVCs, the database server if it is bundled, and what replication needs. */
export function createStorage({ scope, afterPreflight, runtime, settings }: StepContext) {
  const volumes = createVolumes(scope, settings, buildDatastoreAccess(settings.pod).volumeMounts);
  const database = createDatabase(afterPreflight, runtime, settings);
  const replicas = createReplicas(scope, runtime, volumes, withPodServiceAccount(settings));
  return { volumes, database, replicas };
}
