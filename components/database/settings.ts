import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { checkResources } from "../daemons";
import { imageReferenceRule } from "../image";
import {
  certificateInput,
  checkFields,
  databaseHostRule,
  objectNameRule,
  portRule,
  type Problems,
  type Rule,
  sizeRule,
  type WithDefaults,
} from "../validation";

/** An external or bundled MySQL or MariaDB server. Sets the DB section of /etc/one/oned.conf. */
export interface Database {
  /** Deploys a dedicated MariaDB server in the same namespace. Excludes all other properties except `migrateFrom`. */
  bundled?: BundledDatabase;
  /**
   * DNS name or IP address of the external server. A loopback address requires `expose.hostNetwork`. Sets DB/SERVER in
   * /etc/one/oned.conf.
   */
  host?: pulumi.Input<string>;
  /** TCP port of the external server. Sets DB/PORT in /etc/one/oned.conf. Default: 3306. */
  port?: pulumi.Input<number>;
  /**
   * Name of the database. The user needs all privileges on it. If the user also has them on `<name>_upgrade` and
   * `<name>_before`, upgrades run on a copy. Additional `replicas` use `<name>_1`, `<name>_2` and so on, on which the
   * user also needs all privileges. Sets DB/DB_NAME in /etc/one/oned.conf. Default: "opennebula".
   */
  name?: pulumi.Input<string>;
  /**
   * Name of a Kubernetes Secret in the same namespace with the keys "username" and "password". The password may contain
   * only letters, digits, "_" and "-", because OpenNebula inserts it into shell commands. Excludes `username` and
   * `password`. Sets DB/USER and DB/PASSWD in /etc/one/oned.conf.
   */
  existingSecret?: pulumi.Input<string>;
  /** Database user: letters, digits, "_", "." and "-". Requires `password`, and excludes `existingSecret`. */
  username?: pulumi.Input<string>;
  /**
   * Password of `username`, stored as a secret: letters, digits, "_" and "-", because OpenNebula inserts it into shell
   * commands. Changing it restarts the front-end.
   */
  password?: pulumi.Input<string>;
  /**
   * PEM certificate of the root CA of the external server's certificate, or several. Changing it restarts the front-end.
   * Default: the public CAs that the image trusts.
   */
  caCertificate?: pulumi.Input<string>;
  /**
   * Makes oned and all other clients require TLS from the external server, and verify that its certificate is valid for
   * `host`. If false, oned sends all credentials of the cloud to the server unencrypted. Default: true.
   */
  requireTls?: boolean;
  /**
   * Set to "sqlite" to migrate the SQLite database on the data volume to this server during the same `up`. All rows are
   * compared before the SQLite file is moved to /var/lib/one/backups. The setting has no effect after the migration and
   * can stay. Without it, a front-end that has a SQLite database is rejected. Default: no migration.
   */
  migrateFrom?: string;
}

/** The database address, and the Secret that holds the credentials. */
export type DatabaseConnection = DatabaseAddress & Required<Pick<Database, "existingSecret">>;

type DatabaseAddress = Required<Pick<Database, "host" | "port" | "name">> &
  Pick<Database, "caCertificate" | "requireTls" | "migrateFrom">;

/** An external server, with credentials in an existing Secret or in the inputs. */
export type ExternalServer =
  | DatabaseConnection
  | (DatabaseAddress & Required<Pick<Database, "username" | "password">>);

export interface BundledServer {
  readonly bundled: BundledDatabaseSettings;
  readonly migrateFrom?: string;
}

export type DatabaseSettings = ExternalServer | BundledServer;

/** Returns the external server's settings, or undefined for a bundled server and for SQLite. */
export function getExternalDatabase(
  database: DatabaseSettings | undefined,
): ExternalServer | undefined {
  return database === undefined || "bundled" in database ? undefined : database;
}

export const databaseDefaults = { port: 3306, name: "opennebula" } as const;

const databaseNameRule: Rule<string> = (value) =>
  /^[A-Za-z0-9_]{1,64}$/.test(value)
    ? undefined
    : "is not a database name that OpenNebula supports. Use at most 64 letters, digits and underscores.";

const sourceRule: Rule<string> = (value) =>
  value === "sqlite"
    ? undefined
    : 'is not a supported migration source. Use "sqlite", or omit the property.';

export function resolveDatabase(
  problems: Problems,
  database: Database | undefined,
  hostNetwork = false,
): DatabaseSettings | undefined {
  if (database === undefined) return undefined;
  const { bundled, migrateFrom, ...external } = database;
  if (migrateFrom !== undefined) problems.check("database.migrateFrom", migrateFrom, sourceRule);
  if (bundled === undefined) {
    const connection = resolveExternal(problems, external, hostNetwork);
    return connection && { ...connection, migrateFrom };
  }
  const [key] = Object.keys(external);
  if (key !== undefined) {
    const violation =
      "applies only to an external server and conflicts with `database.bundled`. Remove one of the two.";
    problems.addWithoutValue(`database.${key}`, violation, "Conflict");
  }
  return { bundled: resolveBundledDatabase(problems, bundled), migrateFrom };
}

const requiredHints: Readonly<Record<string, string>> = {
  host: "`host` to your server, such as db.example.net",
  existingSecret: "`existingSecret` to a Kubernetes Secret with the keys username and password",
  username: "both `username` and `password`",
  password: "both `username` and `password`",
};

const usernameRule: Rule<string> = (value) =>
  /^[A-Za-z0-9_.-]+$/.test(value)
    ? undefined
    : 'is not a username that OpenNebula supports. Use only letters, digits, "_", "." and "-".';

const passwordRule: Rule<string> = (value) =>
  /^[A-Za-z0-9_-]+$/.test(value)
    ? undefined
    : 'contains characters that OpenNebula\'s scripts do not quote. Use only letters, digits, "_" and "-", such as a RandomPassword with `special: false`.';

function resolveExternal(
  problems: Problems,
  database: Database,
  hostNetwork: boolean,
): ExternalServer | undefined {
  checkRequired(problems, database);
  const { host, port, name, caCertificate, existingSecret, username, password } = checkFields(
    problems,
    "database",
    { ...databaseDefaults, ...database },
    {
      host: { rule: databaseHostRule(hostNetwork), isAddress: true },
      port: portRule,
      name: databaseNameRule,
      existingSecret: objectNameRule,
      username: usernameRule,
      password: passwordRule,
      caCertificate: certificateInput,
    },
  );
  if (host === undefined) return undefined;
  const { requireTls = true } = database;
  if (!requireTls && caCertificate !== undefined) {
    const violation = "conflicts with `database.caCertificate`. Remove one of the two.";
    problems.add("database.requireTls", false, violation, "Conflict");
  }
  const address = {
    host,
    port,
    name,
    requireTls,
    ...(caCertificate !== undefined && { caCertificate }),
  };
  if (existingSecret !== undefined) return { ...address, existingSecret };
  if (username === undefined || password === undefined) return undefined;
  return { ...address, username, password };
}

function checkRequired(problems: Problems, database: Database): void {
  const hasInlineCredentials = database.username !== undefined || database.password !== undefined;
  if (hasInlineCredentials && database.existingSecret !== undefined) {
    const violation =
      "conflicts with `username` and `password`. Set either the Secret or both of those.";
    problems.addWithoutValue("database.existingSecret", violation, "Conflict");
    return;
  }
  const credentialKeys = hasInlineCredentials
    ? (["username", "password"] as const)
    : (["existingSecret"] as const);
  for (const key of ["host", ...credentialKeys] as const) {
    if (database[key] !== undefined) continue;
    const violation = `is required for an external server. Set ${requiredHints[key] ?? ""}, or deploy a server with \`bundled: {}\`.`;
    problems.addWithoutValue(`database.${key}`, violation, "Required");
  }
}

/**
 * A single-pod MariaDB server with a dedicated volume, and a generated password and TLS certificate. Only the front-end
 * can reach it.
 */
export interface BundledDatabase {
  /**
   * Container image of MariaDB: the official image or a mirror of it. Prefer a digest, because tags can move. Default:
   * "docker.io/library/mariadb:11.4".
   */
  reference?: pulumi.Input<string>;
  /** Volume size, as a Kubernetes quantity. Can be increased if the StorageClass allows it. Default: "10Gi". */
  size?: pulumi.Input<string>;
  /** StorageClass of the database volume. Default: the cluster's default StorageClass. */
  storageClass?: pulumi.Input<string>;
  /** Resource requests and limits of the MariaDB container. Default: requests of 100m CPU and 256Mi memory. */
  resources?: k8s.types.input.core.v1.ResourceRequirements;
}

export type BundledDatabaseSettings = WithDefaults<
  BundledDatabase,
  "reference" | "size" | "resources"
>;

/** Default container image of the bundled server. */
export const defaultMariadbImage = "docker.io/library/mariadb:11.4";

function resolveBundledDatabase(
  problems: Problems,
  bundled: BundledDatabase,
): BundledDatabaseSettings {
  const settings = {
    reference: defaultMariadbImage,
    size: "10Gi",
    resources: { requests: { cpu: "100m", memory: "256Mi" } },
    ...bundled,
  };
  checkResources(problems, "database.bundled.resources", settings.resources);
  return checkFields(problems, "database.bundled", settings, {
    reference: imageReferenceRule,
    size: sizeRule,
    storageClass: objectNameRule,
  });
}
