import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import {
  createRandomPasswords,
  getCurrentGeneration,
  getGenerationName,
  type KeyRotationSettings,
} from "../credentials";
import { createSecret, type Scope } from "../kubernetes";
import { databaseDefaults } from "./settings";

/** The account of the front-end. */
export const databaseUser = "oneadmin";

/** Names of the Secrets with the front-end's database credentials and the server's initialization data. */
export interface DatabaseSecretNames {
  readonly frontEnd: pulumi.Output<string>;
  readonly server: pulumi.Output<string>;
}

/** Generates a password for each generation, and creates the Secrets for the front-end and the server. */
export function createDatabaseCredentials(
  scope: Scope,
  component: string,
  { databasePasswordGenerations }: KeyRotationSettings,
): DatabaseSecretNames {
  const { name, opts } = scope;
  const passwords = createRandomPasswords(
    `${name}-database-password`,
    databasePasswordGenerations,
    opts,
  );
  const password = getCurrentGeneration(passwords);
  const storeSecret = (suffix: string, stringData: Record<string, pulumi.Input<string>>) =>
    createSecret(scope, `${name}-${suffix}`, stringData, component);
  return {
    frontEnd: storeSecret("database-login", { username: databaseUser, password }),
    server: storeSecret("database-server", {
      password,
      "start.sql": pulumi.all(passwords).apply(buildDatabaseInitSql),
    }),
  };
}

/**
 * Builds the SQL that the server runs at every start, because a volume from an earlier stack has a different password.
 * The wildcard grant covers the databases of additional replicas and of upgrades.
 */
export function buildDatabaseInitSql(passwords: readonly string[]): string {
  const { name } = databaseDefaults;
  const user = `'${databaseUser}'@'%'`;
  const authMethods = passwords.map(
    (password) => `mysql_native_password USING PASSWORD('${password}')`,
  );
  return [
    `CREATE DATABASE IF NOT EXISTS \`${name}\`;`,
    `CREATE USER IF NOT EXISTS ${user};`,
    `ALTER USER ${user} IDENTIFIED VIA ${authMethods.join(" OR ")};`,
    `GRANT ALL PRIVILEGES ON \`${name}\`.* TO ${user};`,
    `GRANT ALL PRIVILEGES ON \`${name}\\_%\`.* TO ${user};`,
    "",
  ].join("\n");
}

/** Directory of the server's certificate, and of the option file that enables it. */
export const serverTlsDirectory = "/etc/mariadb-tls";

const serverOptions = `[mariadbd]
ssl-cert=${serverTlsDirectory}/tls.crt
ssl-key=${serverTlsDirectory}/tls.key
`;

/** 100 years. Only the front-end trusts the certificate, and an expiry would stop a cloud that no `up` has visited. */
const validityPeriodHours = 876_000;

/**
 * Creates a self-signed certificate for each generation of the database password, and returns the name of their Secret.
 * The front-end trusts all of them. The server presents the oldest, which pods from before a rotation trust too.
 */
export function createServerCertificate(
  scope: Scope,
  host: string,
  component: string,
  { databasePasswordGenerations: generations }: KeyRotationSettings,
): pulumi.Output<string> {
  const resource = `${host}-tls`;
  const create = (generation: number) =>
    createCertificate(getGenerationName(resource, generation), host, scope.opts);
  const oldest = Math.min(...generations);
  const { key, certificate } = create(oldest);
  const later = generations
    .filter((generation) => generation !== oldest)
    .sort((a, b) => a - b)
    .map((generation) => create(generation).certificate);
  const data = {
    "tls.crt": certificate,
    "tls.key": key,
    "ca.crt": pulumi.concat(certificate, ...later),
    "my.cnf": serverOptions,
  };
  return createSecret(scope, resource, data, component);
}

function createCertificate(resource: string, host: string, opts: pulumi.CustomResourceOptions) {
  const keyArgs = { algorithm: "ECDSA", ecdsaCurve: "P256" };
  const { privateKeyPem } = new tls.PrivateKey(resource, keyArgs, opts);
  const args = {
    privateKeyPem,
    // OpenSSL looks up a trusted certificate by its subject, so each generation needs a different one.
    subject: { commonName: resource.slice(-64) },
    dnsNames: [host],
    allowedUses: ["digital_signature", "server_auth"],
    validityPeriodHours,
  };
  return { key: privateKeyPem, certificate: new tls.SelfSignedCert(resource, args, opts).certPem };
}
