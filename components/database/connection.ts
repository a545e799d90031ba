import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  buildMemoryVolume,
  buildMount,
  buildSecretVolume,
  type ContainerAccess,
  type Scope,
  tmpMount,
  toEnv,
} from "../kubernetes";
import { mapInput } from "../validation";
import { createJob, getJobName, type Runtime } from "../workload";
import type { DatabaseConnection } from "./settings";

type EnvVar = k8s.types.input.core.v1.EnvVar;
type Volume = k8s.types.input.core.v1.Volume;

/** Access to the front-end's database. `external` is set if an external server must be checked first. */
export interface DeployedDatabase extends ContainerAccess {
  readonly external?: DatabaseConnection;
}

/** Mount of the CA certificate. If the file exists, all clients require TLS and verify the server. */
export const caMount = buildMount("database-ca");

/** The image's bundle of public CAs. */
const publicCas = "/etc/ssl/certs/ca-certificates.crt";

/** Mount of the Secret with the database username and password. */
const credentialsMount = buildMount("database");

/** Builds container access to a database server, or to SQLite if `connection` is undefined. */
export function buildDatabaseAccess(
  connection: DatabaseConnection | undefined,
  caVolume?: Volume,
): ContainerAccess {
  const env = buildDatabaseEnv(connection);
  if (connection === undefined) return { env, volumes: [], volumeMounts: [] };
  const volume = buildSecretVolume(credentialsMount.name, connection.existingSecret);
  return caVolume === undefined
    ? { env, volumes: [volume], volumeMounts: [credentialsMount] }
    : { env, volumes: [volume, caVolume], volumeMounts: [credentialsMount, caMount] };
}

/** Builds the variables that identify the database. Empty values select SQLite. */
function buildDatabaseEnv(connection: DatabaseConnection | undefined): EnvVar[] {
  const {
    host = "",
    port = "",
    name = "",
    migrateFrom,
    requireTls,
    caCertificate,
  } = connection ?? {};
  return toEnv({
    OPENNEBULA_DB_BACKEND: connection === undefined ? "" : "mysql",
    OPENNEBULA_DB_HOST: host,
    OPENNEBULA_DB_PORT: mapInput<number | string, string>(port, String),
    OPENNEBULA_DB_NAME: name,
    // Omit the variable unless `migrateFrom` is set, because adding it would restart every existing pod.
    OPENNEBULA_DB_MIGRATE_FROM: migrateFrom,
    OPENNEBULA_DB_CA: requireTls === true && caCertificate === undefined ? publicCas : undefined,
  });
}

/**
 * Creates a Job that tests an external database, so that wrong credentials or certificates fail `up` within a minute,
 * before the pod restarts. The bundled server needs no test, because Pulumi waits for it and knows its password.
 */
export function createDatabaseCheck(
  scope: Scope,
  runtime: Runtime,
  { replicas }: { readonly replicas: number },
  { external: connection, volumes, volumeMounts }: DeployedDatabase,
): pulumi.Resource | undefined {
  if (connection === undefined) return undefined;
  const { existingSecret: secretName } = connection;
  // Mount the Secret as optional, so that the Job reports a missing Secret instead of leaving its pod pending.
  const secret = { secretName, defaultMode: 0o440, optional: true };
  const role = "database-check";
  return createJob(scope, getJobName(scope, role), runtime, {
    role,
    component: role,
    deadline: 120,
    env: [
      ...buildDatabaseEnv(connection),
      // Pass the replica count, because each replica has a dedicated database to check.
      ...(replicas > 1 ? [{ name: "OPENNEBULA_REPLICAS", value: String(replicas) }] : []),
      { name: "OPENNEBULA_DB_SECRET", value: secretName },
    ],
    requests: { cpu: "25m", memory: "32Mi" },
    volumes: [
      buildMemoryVolume(tmpMount.name),
      { name: credentialsMount.name, secret },
      ...volumes.filter(({ name }) => name === caMount.name),
    ],
    volumeMounts: [tmpMount, ...volumeMounts],
  });
}
