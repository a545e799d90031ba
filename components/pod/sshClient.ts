import type * as pulumi from "@pulumi/pulumi";
import { type CredentialSecrets, credentialsMount, hostKeyMount } from "../configuration";
import {
  buildMemoryVolume,
  buildSecretVolume,
  type ContainerAccess,
  runMount,
  type Scope,
  tmpMount,
  toEnv,
} from "../kubernetes";
import type { Network } from "../network";

/** What a client needs to log in to the front-end. */
export interface SshServer {
  readonly network: Pick<Network, "pod">;
  readonly secrets: CredentialSecrets;
}

/** What a client needs besides the SSH connection. */
interface ClientPart extends Partial<ContainerAccess> {
  /** Name of the ConfigMap to which the client writes its result. */
  readonly result?: pulumi.Input<string>;
}

/** Builds the variables and volumes of a container that connects to the front-end over SSH. */
export function buildSshClient(
  scope: Pick<Scope, "name" | "namespace">,
  { network, secrets }: SshServer,
  { result, env = [], volumes = [], volumeMounts = [] }: ClientPart = {},
): ContainerAccess {
  const variables = {
    OPENNEBULA_FRONT_END: network.pod,
    ...(result !== undefined && {
      OPENNEBULA_NAMESPACE: scope.namespace,
      OPENNEBULA_RESULT_CONFIGMAP: result,
      OPENNEBULA_STATEFULSET: scope.name,
    }),
  };
  return {
    env: [...toEnv(variables), ...env],
    volumes: [...buildVolumes(secrets), ...volumes],
    volumeMounts: [...mounts, ...volumeMounts],
  };
}

const key = "ssh-private-key";

/** Builds the volumes of an SSH client Job. They expose only its SSH key and the front-end's public host key. */
function buildVolumes({
  credentials,
  hostKey,
  nextKeys,
}: CredentialSecrets): ContainerAccess["volumes"] {
  return [
    buildMemoryVolume(runMount.name),
    { name: tmpMount.name, emptyDir: {} },
    nextKeys === undefined
      ? buildSecretVolume(credentialsMount.name, credentials, key)
      : {
          name: credentialsMount.name,
          projected: {
            defaultMode: 0o440,
            sources: [
              { secret: { name: credentials, items: [{ key, path: key }] } },
              { secret: { name: nextKeys } },
            ],
          },
        },
    buildSecretVolume(hostKeyMount.name, hostKey, "ssh_host_key.pub"),
  ];
}

const mounts = [
  runMount,
  tmpMount,
  ...[credentialsMount, hostKeyMount].map(({ name, mountPath }) => ({ name, mountPath })),
];
