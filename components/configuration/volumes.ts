import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { FrontEndSecrets, KeyRotationSettings } from "../credentials";
import { buildMount, buildSecretVolume, createSecret, type Scope } from "../kubernetes";

type Data = Record<string, pulumi.Input<string>>;
type EnvVar = k8s.types.input.core.v1.EnvVar;
type Volume = k8s.types.input.core.v1.Volume;
type VolumeMount = k8s.types.input.core.v1.VolumeMount;

/** The Secrets with OpenNebula's credentials and keys. They are auto-named, so new content gets a new name. */
export interface CredentialSecrets {
  /** Name of the Secret with the password and the SSH key of oneadmin. */
  readonly credentials: pulumi.Output<string>;
  /** Name of the Secret with the SSH host key. */
  readonly hostKey: pulumi.Output<string>;
  /** Name of the Secret with the upcoming keys. Undefined unless a key rotation is in progress. */
  readonly nextKeys: pulumi.Output<string> | undefined;
  readonly volumes: Volume[];
  /** Mounts of the `prepare` init container, which writes OpenNebula's configuration files. */
  readonly volumeMounts: VolumeMount[];
  /** Environment of `prepare` and of the oned container, which updates passwords in the database. */
  readonly env: EnvVar[];
}

interface KeySettings {
  readonly keyRotation: KeyRotationSettings;
  readonly forwardSshKey: boolean;
  readonly authenticateMonitoring: boolean;
}

/** Mount of oneadmin's password and SSH key. */
export const credentialsMount = buildMount("credentials");

export const hostKeyMount = buildMount("host-key", "hostkey");

/** Creates the Secrets with the credentials, the host key and the monitoring key. */
export function createCredentialSecrets(
  scope: Scope,
  settings: KeySettings,
  { oneadminPassword, ssh, host, monitor }: FrontEndSecrets,
): CredentialSecrets {
  const credentials = createSecret(scope, `${scope.name}-credentials`, {
    "oneadmin-password": oneadminPassword,
    "ssh-private-key": ssh.inUse.privateKey,
    "ssh-public-key": ssh.inUse.publicKey,
    ...buildAdditionalKeys(ssh.valid.slice(1)),
  });
  const hostKey = createSecret(scope, `${scope.name}-host-key`, {
    ssh_host_key: host.inUse.privateKey,
    "ssh_host_key.pub": host.inUse.publicKey,
  });
  const optional = monitor === undefined ? [] : [createMonitorKey(scope, monitor.privateKey)];
  return {
    credentials,
    hostKey,
    nextKeys: createNextKeys(scope, ssh, host),
    volumes: [
      buildSecretVolume(credentialsMount.name, credentials),
      buildSecretVolume(hostKeyMount.name, hostKey),
      ...optional,
    ],
    volumeMounts: [credentialsMount, ...optional.map(({ name }) => buildMount(name))],
    env: buildKeyEnv(settings),
  };
}

/**
 * Creates the Secret with the upcoming keys of a rotation. Jobs and the recovery pod get new keys only after the
 * front-end has switched. If that update fails, they log in with these keys until the next update.
 */
function createNextKeys(
  scope: Scope,
  ssh: FrontEndSecrets["ssh"],
  host: FrontEndSecrets["host"],
): pulumi.Output<string> | undefined {
  const [, ...hosts] = host.valid;
  const data = {
    ...Object.fromEntries(ssh.next.map((key, index) => [`next-ssh-private-key-${index}`, key])),
    ...(hosts.length === 0
      ? {}
      : { "next-host-keys": pulumi.all(hosts).apply((keys) => `${keys.join("\n")}\n`) }),
  };
  return Object.keys(data).length === 0
    ? undefined
    : createSecret(scope, `${scope.name}-next-keys`, data);
}

function createMonitorKey(scope: Scope, privateKey: pulumi.Input<string>) {
  const secret = createSecret(scope, `${scope.name}-monitor-key`, { "private-key": privateKey });
  return buildSecretVolume("monitor-key", secret);
}

// Builds the file with additional public keys. It is omitted if empty, because adding it would restart the pods.
function buildAdditionalKeys(keys: pulumi.Output<string>[]): Data {
  if (keys.length === 0) return {};
  return { "further-ssh-public-keys": pulumi.all(keys).apply((lines) => `${lines.join("\n")}\n`) };
}

// Builds the variables for the keys that the pod derives or generates. Defaults are omitted, to avoid a pod restart.
function buildKeyEnv({
  keyRotation,
  forwardSshKey,
  authenticateMonitoring,
}: KeySettings): EnvVar[] {
  const generations = {
    OPENNEBULA_SERVERADMIN_GENERATION: keyRotation.serveradminGeneration,
    OPENNEBULA_FIREEDGE_KEY_GENERATION: keyRotation.fireedgeKeyGeneration,
    OPENNEBULA_MONITOR_KEY_GENERATION: keyRotation.monitorKeyGeneration,
  };
  return [
    ...Object.entries(generations)
      .filter(([, generation]) => generation !== 1)
      .map(([name, generation]) => ({ name, value: String(generation) })),
    ...(forwardSshKey ? [{ name: "OPENNEBULA_FORWARD_SSH_KEY", value: "yes" }] : []),
    ...(authenticateMonitoring
      ? []
      : [{ name: "OPENNEBULA_MONITOR_AUTHENTICATION", value: "off" }]),
  ];
}
