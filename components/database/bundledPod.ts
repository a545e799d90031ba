import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { buildClaimVolume, buildMount, buildSecretVolume } from "../kubernetes";
import { shell } from "../util";
import {
  applyContainerResources,
  buildBasePodSpec,
  buildContainerSpec,
  type Runtime,
  selectOtherImage,
} from "../workload";
import { databaseUser, serverTlsDirectory } from "./bundledSecrets";
import { type BundledDatabaseSettings, databaseDefaults } from "./settings";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

/** UID and GID of the official MariaDB image. */
const mysqlId = 999;

/** The PVC and the Secrets that the pod mounts. */
export interface DatabasePodVolumes {
  readonly claim: pulumi.Input<string>;
  /** Secret with the password and the SQL that runs at every start. */
  readonly secret: pulumi.Input<string>;
  /** Secret with the TLS certificate. */
  readonly certificate: pulumi.Input<string>;
}

/** Options that OpenNebula requires, with enough connections for all replicas (40 each), an upgrade and backups. */
const serverArgs = [
  "--transaction-isolation=READ-COMMITTED",
  "--character-set-server=utf8mb4",
  "--collation-server=utf8mb4_general_ci",
  "--max-connections=300",
  // Don't treat lost+found as a database. A volume with a dedicated file system has it in its root.
  "--ignore-db-dirs=lost+found",
  "--init-file=/etc/opennebula/database/start.sql",
];

const passwordFile = "/etc/opennebula/database/password";

/** The named lock that the front-end holds while operations run. */
export const drainLock = "opennebula-operations";

const environment = [
  { name: "MARIADB_ROOT_PASSWORD_FILE", value: passwordFile },
  { name: "MARIADB_ROOT_HOST", value: "localhost" },
  // Upgrades the data files after an image update.
  { name: "MARIADB_AUTO_UPGRADE", value: "1" },
  // The server reads my.cnf from this directory, if the file exists.
  { name: "MYSQL_HOME", value: serverTlsDirectory },
];

// Use exec probes rather than TCP probes, because the database's NetworkPolicy may block the kubelet.
const connected = { exec: { command: ["healthcheck.sh", "--connect"] } };
const initialized = { exec: { command: [...connected.exec.command, "--innodb_initialized"] } };

/** Builds the server's pod, which complies with the "restricted" Pod Security Standard. */
export function buildDatabasePodSpec(
  runtime: Runtime,
  bundled: BundledDatabaseSettings,
  { claim, secret, certificate }: DatabasePodVolumes,
  drainSeconds: number,
): PodSpec {
  // Don't restrict the node's CPU architecture, because the MariaDB image is multi-architecture.
  const base = buildBasePodSpec({ ...runtime, architecture: undefined });
  const ids = { runAsUser: mysqlId, runAsGroup: mysqlId, fsGroup: mysqlId };
  return {
    ...base,
    securityContext: { ...base.securityContext, ...ids },
    automountServiceAccountToken: false,
    // Gives InnoDB time to flush its buffers.
    terminationGracePeriodSeconds: drainSeconds + 120,
    containers: applyContainerResources(runtime, [
      { ...buildServerContainer(runtime, bundled), lifecycle: buildDrainWait(drainSeconds) },
    ]),
    volumes: [
      buildClaimVolume("data", claim),
      { name: "run", emptyDir: {} },
      { name: "tmp", emptyDir: {} },
      buildSecretVolume("start", secret),
      buildSecretVolume("tls", certificate, "my.cnf", "tls.crt", "tls.key"),
    ],
  };
}

/** Keeps the server running until oned has stored the results of its running operations. */
function buildDrainWait(seconds: number): k8s.types.input.core.v1.Lifecycle {
  const client = shell`MYSQL_PWD=$(cat ${passwordFile}) mariadb --user=${databaseUser}`;
  const script = `${client} --execute="DO GET_LOCK('${drainLock}', ${seconds})"`;
  return { preStop: { exec: { command: ["/bin/sh", "-c", script] } } };
}

function buildServerContainer(
  runtime: Runtime,
  { reference, resources }: BundledDatabaseSettings,
): Container {
  return {
    // Don't rename this container to "mariadb". Earlier releases used that name with another probe type, and the API
    // server would merge the two probes and reject the result.
    ...buildContainerSpec("server", selectOtherImage(runtime, reference)),
    args: serverArgs,
    env: environment,
    ports: [{ name: "mariadb", containerPort: databaseDefaults.port, protocol: "TCP" }],
    // Crash recovery can be slow and must not be interrupted.
    startupProbe: { ...initialized, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 1800 },
    readinessProbe: { ...initialized, periodSeconds: 10, timeoutSeconds: 5 },
    livenessProbe: {
      ...connected,
      periodSeconds: 20,
      timeoutSeconds: 10,
      failureThreshold: 6,
      terminationGracePeriodSeconds: 120,
    },
    resources,
    volumeMounts: [
      { name: "data", mountPath: "/var/lib/mysql" },
      { name: "run", mountPath: "/run/mysqld" },
      { name: "tmp", mountPath: "/tmp" },
      buildMount("start", "database"),
      { name: "tls", mountPath: serverTlsDirectory, readOnly: true },
    ],
  };
}
