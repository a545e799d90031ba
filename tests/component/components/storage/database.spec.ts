import { rootCertificates } from "node:tls";
import { expect } from "chai";
import { buildDatabaseInitSql } from "../../../../components/database/bundledSecrets";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { generatedValues } from "../../../support/pulumi/mockProviders";

const bundled = { bundled: {} };
const external = { host: "db.example.net", existingSecret: "db-login" };
const server = "containers.server";
const resources = { limits: { memory: "1Gi" } };
const mirrorImage = `mirror.example.net/mariadb@sha256:${"b".repeat(64)}`;
const frontEndLabels = {
  "app.kubernetes.io/name": "opennebula",
  "app.kubernetes.io/instance": "one",
  "app.kubernetes.io/component": "front-end",
};
const serverLabels = { ...frontEndLabels, "app.kubernetes.io/component": "database" };
const caMount = /"\/etc\/opennebula\/database-ca"/;
const [policy, job] = ["NetworkPolicy one-database", "Job one-database-check"];

describe("the bundled database", () => {
  itDeploys({
    "has the settings that OpenNebula requires, and shares its credentials with the front-end": {
      args: { database: bundled },
      objects: {
        "StatefulSet one-database": {
          [`${server}.image`]: "docker.io/library/mariadb:11.4",
          [`${server}.resources`]: { requests: { cpu: "100m", memory: "256Mi" } },
          [`${server}.args`]:
            /"--transaction-isolation=READ-COMMITTED","--character-set-server=utf8mb4"/,
          [`${server}.readinessProbe.exec.command`]: /^\["healthcheck.sh","--connect"/,
        },
        "StatefulSet one": {
          "containers.prepare.env.OPENNEBULA_DB_HOST": "one-database",
          "containers.prepare.env.OPENNEBULA_DB_BACKEND": "mysql",
          "containers.prepare.env.OPENNEBULA_DB_MIGRATE_FROM": undefined,
          "pod.volumes.database.secret.secretName": /^"one-database-login/,
        },
        "Secret one-database-login": {
          stringData: { username: "oneadmin", password: generatedValues.password },
        },
        [policy]: {
          "spec.podSelector.matchLabels": serverLabels,
          "spec.ingress.0.from.0.podSelector.matchLabels": frontEndLabels,
        },
        "PersistentVolumeClaimPatch one-database": { "metadata.name": "data-one-database-0" },
        [job]: undefined,
      },
    },
    "has a certificate for its name, of which the front-end gets only the public part": {
      args: { database: bundled },
      objects: {
        "SelfSignedCert one-database-tls": { dnsNames: ["one-database"] },
        "StatefulSet one-database": { "pod.volumes.tls.secret.secretName": /^"one-database-tls/ },
        "StatefulSet one": {
          "pod.volumes.database-ca.secret.secretName": /^"one-database-tls/,
          "pod.volumes.database-ca.secret.items": [{ key: "ca.crt", path: "ca.crt" }],
          "containers.prepare.volumeMounts": caMount,
          "containers.oned.volumeMounts": caMount,
        },
      },
    },
    "presents the old certificate during a password rotation, while the front-end trusts both": {
      args: { database: bundled, keyRotation: { databasePasswordGenerations: [2, 1] } },
      objects: {
        "Secret one-database-tls": {
          stringData:
            /"ca.crt":"certificate-of-one-database-tls\\ncertificate-of-one-database-tls-2\\n".*"tls.crt":"certificate-of-one-database-tls\\n"/,
        },
      },
    },
    "doesn't restart when the OpenNebula version changes": {
      args: { database: bundled },
      objects: {
        "StatefulSet one-database": {
          "spec.template.metadata.labels": /^(?!.*kubernetes.io\/version)/,
        },
      },
    },
    "migrates the SQLite data with `migrateFrom`": {
      args: { database: { ...bundled, migrateFrom: "sqlite" } },
      objects: {
        "StatefulSet one": { "containers.prepare.env.OPENNEBULA_DB_MIGRATE_FROM": "sqlite" },
      },
    },
    "has no NetworkPolicy if the front-end uses the host network": {
      args: { database: bundled, expose: { hostNetwork: true }, hostname: "one.example.net" },
      objects: { [policy]: undefined },
    },
    "follows the `retain` setting of the data PVC": {
      args: { database: bundled, storage: { retain: false } },
      objects: {
        "PersistentVolumeClaim one-database": { "spec.resources.requests.storage": "10Gi" },
      },
    },
    "accepts a custom image, size, StorageClass and resources": {
      args: {
        database: {
          bundled: { reference: mirrorImage, size: "30Gi", storageClass: "fast", resources },
        },
      },
      objects: {
        "StatefulSet one-database": {
          [`${server}.image`]: mirrorImage,
          [`${server}.resources`]: resources,
        },
        "PersistentVolumeClaimPatch one-database": {
          "spec.resources.requests.storage": "30Gi",
          "spec.storageClassName": "fast",
        },
      },
    },
  });

  it("sets the active passwords at startup, and grants privileges only on OpenNebula's databases", () => {
    const native = "mysql_native_password USING PASSWORD";
    const statements = buildDatabaseInitSql(["Pw1"]);
    expect(statements).to.contain(`ALTER USER 'oneadmin'@'%' IDENTIFIED VIA ${native}('Pw1');\n`);
    expect(buildDatabaseInitSql(["Pw2", "Pw1"])).to.contain(
      `IDENTIFIED VIA ${native}('Pw2') OR ${native}('Pw1');\n`,
    );
    expect(statements).to.contain("GRANT ALL PRIVILEGES ON `opennebula\\_%`.* TO 'oneadmin'@'%';");
    expect(statements).not.to.contain("*.*");
  });
});

describe("an external database", () => {
  const storage = { datastores: { accessMode: "ReadWriteMany" } } as const;
  itDeploys({
    "must have a certificate from a public CA by default": {
      args: { database: external },
      objects: Object.fromEntries(
        Object.entries({ [job]: "database-check", "StatefulSet one": "prepare" }).map(
          ([object, container]) => [
            object,
            {
              [`containers.${container}.env.OPENNEBULA_DB_CA`]:
                "/etc/ssl/certs/ca-certificates.crt",
            },
          ],
        ),
      ),
    },
    "needs no TLS with `requireTls: false`": {
      args: { database: { ...external, requireTls: false } },
      objects: { "StatefulSet one": { "containers.prepare.env.OPENNEBULA_DB_CA": undefined } },
    },
    "is checked by a Job that mounts the Secret as optional, so that it can report a missing one": {
      args: { database: external },
      objects: {
        [job]: {
          "spec.backoffLimit": 0,
          "pod.volumes.database.secret": {
            secretName: "db-login",
            optional: true,
            defaultMode: 0o440,
          },
          "pod.containers.0.env.OPENNEBULA_DB_HOST.value": "db.example.net",
          "pod.automountServiceAccountToken": false,
          "pod.volumes.database-ca": undefined,
        },
      },
    },
    "gives its CA to the check Job and the front-end, which don't start without it": {
      args: { database: { ...external, caCertificate: rootCertificates[0] } },
      objects: {
        "Secret one-database-ca": { stringData: { "ca.crt": rootCertificates[0] } },
        [job]: { "pod.containers.0.volumeMounts": caMount },
        "StatefulSet one": {
          "pod.volumes.database-ca.secret.secretName": /^"one-database-ca/,
          "pod.volumes.database-ca.secret.optional": undefined,
          "containers.prepare.volumeMounts": caMount,
        },
      },
    },
    "is checked for each replica": {
      args: { database: external, replicas: 3, storage },
      objects: { [job]: { "pod.containers.0.env.OPENNEBULA_REPLICAS.value": "3" } },
    },
  });
});
