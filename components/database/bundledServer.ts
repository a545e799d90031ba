import * as k8s from "@pulumi/kubernetes";
import type { KeyRotationSettings } from "../credentials";
import {
  annotate,
  buildObjectMetadata,
  buildSecretVolume,
  buildStopTimeouts,
  createSecret,
  getCommonLabels,
  getSelectorLabels,
  getUserAnnotations,
  type Scope,
  skipAwait,
} from "../kubernetes";
import { createClaim } from "../storage";
import type { Runtime } from "../workload";
import { buildDatabasePodSpec } from "./bundledPod";
import { createDatabaseCredentials, createServerCertificate } from "./bundledSecrets";
import { buildDatabaseAccess, caMount, type DeployedDatabase } from "./connection";
import {
  type BundledServer,
  type DatabaseConnection,
  databaseDefaults,
  type DatabaseSettings,
  type ExternalServer,
} from "./settings";

/** Component label of the server's resources. The label keeps its pod out of the front-end's Services. */
const databaseComponent = "database";

/** The database settings, and other settings that affect a bundled server. */
interface ServerSettings {
  readonly database?: DatabaseSettings;
  readonly storage: { readonly retain: boolean };
  readonly expose: { readonly hostNetwork: boolean };
  readonly drainTimeoutSeconds: number;
  readonly keyRotation: KeyRotationSettings;
}

/** Creates the bundled server, if configured, and returns what containers need to connect to the database. */
export function createDatabase(
  scope: Scope,
  runtime: Runtime,
  settings: ServerSettings,
): DeployedDatabase {
  const { database } = settings;
  if (database === undefined) return buildDatabaseAccess(undefined);
  if ("bundled" in database) return createServer(scope, runtime, database, settings);
  const external = "existingSecret" in database ? database : storeCredentials(scope, database);
  return { ...buildDatabaseAccess(external, storeCaCertificate(scope, database)), external };
}

// Uses a Secret, because the certificate may be a Pulumi secret.
function storeCaCertificate(
  scope: Scope,
  { caCertificate }: ExternalServer,
): k8s.types.input.core.v1.Volume | undefined {
  if (caCertificate === undefined) return undefined;
  const data = { "ca.crt": caCertificate };
  const secret = createSecret(scope, `${scope.name}-database-ca`, data, databaseComponent);
  return buildSecretVolume(caMount.name, secret);
}

function storeCredentials(
  scope: Scope,
  { username, password, ...address }: Exclude<ExternalServer, DatabaseConnection>,
): DatabaseConnection {
  const resource = `${scope.name}-database-login`;
  const existingSecret = createSecret(scope, resource, { username, password }, databaseComponent);
  return { ...address, existingSecret };
}

function createServer(
  scope: Scope,
  runtime: Runtime,
  { bundled, ...source }: BundledServer,
  settings: ServerSettings,
): DeployedDatabase {
  const { name, opts } = scope;
  const resource = `${name}-database`;
  const metadata = buildObjectMetadata(resource, scope, databaseComponent);
  const secretNames = createDatabaseCredentials(scope, databaseComponent, settings.keyRotation);
  const claim = createClaim(
    scope,
    resource,
    { ...metadata, name: `data-${resource}-0` },
    {
      volume: { ...bundled, accessMode: "ReadWriteOnce" },
      property: "database.bundled.size",
      retain: settings.storage.retain,
    },
  );
  new k8s.core.v1.Service(
    resource,
    { metadata: annotate(metadata, skipAwait), spec: buildDatabaseServiceSpec(scope) },
    opts,
  );
  // A pod on the host network has its node's IP address, which no pod selector matches.
  if (!settings.expose.hostNetwork) {
    const policy = { metadata, spec: buildDatabaseNetworkPolicySpec(scope) };
    new k8s.networking.v1.NetworkPolicy(resource, policy, opts);
  }
  const certificate = createServerCertificate(
    scope,
    resource,
    databaseComponent,
    settings.keyRotation,
  );
  const volumes = { claim, secret: secretNames.server, certificate };
  const spec = buildServerSpec(
    scope,
    buildDatabasePodSpec(runtime, bundled, volumes, settings.drainTimeoutSeconds),
  );
  // Ignore `podManagementPolicy`, because changing this immutable field would replace an existing server.
  const options = {
    ...opts,
    customTimeouts: buildStopTimeouts(settings.drainTimeoutSeconds),
    ignoreChanges: ["spec.podManagementPolicy"],
  };
  const server = new k8s.apps.v1.StatefulSet(resource, { metadata, spec }, options);
  // Derive the host name from the database's StatefulSet, so that Pulumi deploys the front-end after the database.
  const { frontEnd: existingSecret } = secretNames;
  return buildDatabaseAccess(
    { ...databaseDefaults, host: server.metadata.name, existingSecret, ...source },
    buildSecretVolume(caMount.name, certificate, "ca.crt"),
  );
}

function getServerLabels(scope: Pick<Scope, "name">): Record<string, string> {
  return { ...getSelectorLabels(scope), "app.kubernetes.io/component": databaseComponent };
}

const port = { name: "mariadb", port: databaseDefaults.port, protocol: "TCP" };

/** Builds the headless Service that gives the server its DNS name. */
function buildDatabaseServiceSpec(scope: Pick<Scope, "name">): k8s.types.input.core.v1.ServiceSpec {
  return {
    clusterIP: "None",
    // A terminating pod counts as unready, but serves oned until the drain ends.
    publishNotReadyAddresses: true,
    selector: getServerLabels(scope),
    ports: [{ ...port, targetPort: port.name }],
  };
}

/** Builds a policy that admits only this front-end's pods. Jobs connect through the front-end. */
function buildDatabaseNetworkPolicySpec(
  scope: Pick<Scope, "name">,
): k8s.types.input.networking.v1.NetworkPolicySpec {
  return {
    podSelector: { matchLabels: getServerLabels(scope) },
    policyTypes: ["Ingress"],
    ingress: [
      {
        from: [{ podSelector: { matchLabels: getSelectorLabels(scope) } }],
        ports: [{ port: port.name, protocol: port.protocol }],
      },
    ],
  };
}

function buildServerSpec(
  scope: Scope,
  podSpec: k8s.types.input.core.v1.PodSpec,
): k8s.types.input.apps.v1.StatefulSetSpec {
  // Omit the version label, so that an OpenNebula upgrade does not restart the server.
  const { "app.kubernetes.io/version": _, ...labels } = getCommonLabels(scope, databaseComponent);
  return {
    replicas: 1,
    serviceName: `${scope.name}-database`,
    // With OrderedReady, a pod that never becomes ready would block its replacement.
    podManagementPolicy: "Parallel",
    selector: { matchLabels: getServerLabels(scope) },
    template: {
      metadata: { labels, ...getUserAnnotations(scope) },
      spec: podSpec,
    },
  };
}
