import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Services } from "../daemons";
import { buildProxyVariables, packageLoginMount, type ProxySettings } from "../image";
import {
  buildClaimVolume,
  buildSecretVolume,
  type ContainerAccess,
  type Scope,
  toEnv,
} from "../kubernetes";
import type { S3Bucket } from "../repository";
import { claimSuffix, type StorageSettings, type VolumeSettings } from "../storage";
import { getLibraryPath } from "../util";
import { parseQuantity } from "../validation";
import {
  applyContainerResources,
  buildBasePodSpec,
  buildContainerSpec,
  buildFrontEndAffinity,
  type Runtime,
  selectOtherImage,
} from "../workload";
import type { ConfigurationCheck } from "./configuration";
import { buildVersionCondition, otherVersionToken } from "./imageVersion";
import type { ExtraMount } from "./mounts";

type Container = k8s.types.input.core.v1.Container;
type VolumeProjection = k8s.types.input.core.v1.VolumeProjection;

/** Component label of the preflight pod, and of its copies of the configuration. */
export const preflightComponent = "trial";

/** Settings that determine what a new pod depends on. */
export interface PreflightPodSettings extends RequiredObjectSettings {
  readonly services: Services;
  readonly pod: {
    readonly volumes: readonly (ExtraMount & Pick<VolumeSettings, "existingClaim">)[];
  };
  /** Start timeout of the front-end. It also limits the preflight pod, which pulls the same image. */
  readonly startTimeoutSeconds: number;
  readonly replicas: number;
  readonly storage: StorageSettings;
  readonly image: { readonly build?: object };
  readonly internetProxy?: ProxySettings;
  readonly backup?: RepositoryOwner;
  readonly restore?: RepositoryOwner & { readonly usesBackupRepository: boolean };
  readonly database?: object | { readonly bundled: { readonly reference: pulumi.Input<string> } };
}

interface RepositoryOwner {
  readonly repository: { readonly s3?: S3Bucket; readonly volume?: VolumeSettings };
}

export function buildPreflightPodSpec(
  scope: Scope,
  runtime: Runtime,
  settings: PreflightPodSettings,
  check: ObjectCheck,
): k8s.types.input.core.v1.PodSpec {
  const { sidecars = [] } = check;
  return {
    ...buildBasePodSpec(runtime),
    // Pulls the image on the node where the next front-end pod will need it.
    affinity: buildFrontEndAffinity(scope, runtime),
    activeDeadlineSeconds: settings.startTimeoutSeconds + 60,
    automountServiceAccountToken: false,
    restartPolicy: "Never",
    ...(sidecars.length > 0 && {
      initContainers: applyContainerResources(runtime, sidecars),
      // A sidecar that ignores SIGTERM would delay the result.
      terminationGracePeriodSeconds: 1,
    }),
    containers: buildContainers(runtime, settings, check),
    volumes: [...check.volumes, ...listSharedVolumes(scope, settings)],
  };
}

/**
 * Lists the volume that all replicas share, so that it is bound before they are scheduled. While a PVC with
 * `WaitForFirstConsumer` is being provisioned, the scheduler puts every pod that uses it on the first pod's node.
 */
function listSharedVolumes(
  { name }: Scope,
  { replicas, storage: { datastores } }: PreflightPodSettings,
): k8s.types.input.core.v1.Volume[] {
  if (replicas === 1 || datastores === undefined || datastores.existingClaim !== undefined) {
    return [];
  }
  return [buildClaimVolume("datastores", `${name}${claimSuffix.datastores}`)];
}

function buildContainers(
  runtime: Runtime,
  settings: PreflightPodSettings,
  { command, args, env: extraEnv, volumeMounts, startsDaemons }: ObjectCheck,
): Container[] {
  // The preflight pod has resource limits only if the other pods do. A ResourceQuota that would reject those pods for
  // missing limits therefore rejects the preflight pod at once, and the API server reports the cause.
  const resources = { requests: { cpu: "10m", memory: "16Mi" } };
  const { database, storage, restore } = settings;
  const volumes = [
    storage,
    storage.datastores,
    restore?.repository.volume,
    ...settings.pod.volumes,
  ];
  const claims = volumes.flatMap((volume) => volume?.existingClaim ?? []);
  // The front-end pod downloads the migrators through this proxy.
  const { internetProxy } = settings;
  const variables = {
    ...Object.fromEntries(claims.map((value, index) => [`CLAIM_${index}`, value])),
    ...(internetProxy && buildProxyVariables(internetProxy, "localhost,127.0.0.1")),
  };
  const env = [
    ...toEnv(variables).filter((own) => !extraEnv.some(({ name }) => name === own.name)),
    ...extraEnv,
  ];
  const containers: Container[] = [
    {
      ...buildContainerSpec("front-end", runtime),
      command,
      args,
      env,
      resources: startsDaemons ? buildDaemonResources(runtime) : resources,
      volumeMounts,
    },
  ];
  if (database !== undefined && "bundled" in database) {
    const image = selectOtherImage(runtime, database.bundled.reference);
    const container = {
      ...buildContainerSpec("database", image),
      command: ["true"],
      args: [],
      env: [],
    };
    containers.push({ ...container, resources, volumeMounts: [] });
  }
  return applyContainerResources(runtime, containers);
}

// One container runs all daemons for a few seconds, so a limit that suits each of them alone may be too low.
function buildDaemonResources({ containerLimits: { memory } }: Runtime) {
  const minLimit = "1Gi";
  const isLow = memory !== undefined && parseQuantity(memory) < parseQuantity(minLimit);
  return {
    requests: { cpu: "50m", memory: "256Mi" },
    ...(isLow && { limits: { memory: minLimit } }),
  };
}

/** A file of `remotes` or `configFiles`, which may come from a user-supplied Secret or ConfigMap. */
interface RemoteFile {
  readonly path: string;
  readonly key: string;
  readonly existingSecret?: pulumi.Input<string>;
  readonly existingConfigMap?: pulumi.Input<string>;
}

/** Settings that refer to user-supplied Secrets and ConfigMaps. */
export interface RequiredObjectSettings {
  readonly tls?: { readonly certificateSecret?: pulumi.Input<string> };
  readonly remotes: readonly RemoteFile[];
  readonly configFiles: readonly RemoteFile[];
}

/** A key that a Secret or ConfigMap must have. Without it, the front-end pod would hang without an error. */
interface RequiredKey {
  readonly argument: string;
  readonly kind: "Secret" | "ConfigMap";
  readonly name: pulumi.Input<string>;
  readonly key: string;
}

function listRequiredKeys({ tls, ...files }: RequiredObjectSettings): RequiredKey[] {
  const required: RequiredKey[] = [];
  const certificate = tls?.certificateSecret;
  if (certificate !== undefined) {
    const base = { argument: "tls.certificateSecret", kind: "Secret", name: certificate } as const;
    required.push({ ...base, key: "tls.crt" }, { ...base, key: "tls.key" });
  }
  for (const input of ["remotes", "configFiles"] as const) {
    for (const { path, key, existingSecret: secret, existingConfigMap: configMap } of files[
      input
    ]) {
      const base = { argument: `${input}: ${path}`, key };
      if (secret !== undefined) required.push({ ...base, kind: "Secret", name: secret });
      if (configMap !== undefined) required.push({ ...base, kind: "ConfigMap", name: configMap });
    }
  }
  return required;
}

/** Exit code of a preflight container whose last log line is a complete error message. */
export const preflightExitCode = 66;

/** Script that prints why an image without the database migrators, such as a published one, can't download them. */
const migratorsScript = getLibraryPath("database/reach-migrators");

/** Script that fails if the repository rejects `packageLogin`. */
const loginCheck = `
bash ${getLibraryPath("identity/check-package-login")} || exit ${preflightExitCode}`;

const mountPath = "/needs";

/** Script that starts the daemons with the new configuration. */
const configurationScript = `
entrypoint preflight || exit ${preflightExitCode}`;

// Script that waits up to 120 s for each required Secret or ConfigMap key, because this update may create it later and
// the kubelet syncs volumes about once a minute.
const keyScript = `
number=0
for need; do
  seconds=0
  until [ -e "${mountPath}/$number" ]; do
    [ "$seconds" -lt 120 ] || { echo "$need"; exit ${preflightExitCode}; }
    sleep 1
    seconds=$((seconds + 1))
  done
  number=$((number + 1))
done`;

/** The image build's report, and the warnings of the configuration check. */
const warningFiles = "/usr/share/opennebula-kubernetes/verification /tmp/preflight/warnings";

// Kubernetes keeps only the end of a long termination message, so the warnings come first.
const reportScript = `
if [ -w /dev/termination-log ]; then
  grep -hs WARNING: ${warningFiles} >/dev/termination-log
  bash ${migratorsScript} >>/dev/termination-log || true
fi`;

/** Command and volumes of the preflight container, and the sidecars that run beside it. */
export interface ObjectCheck extends ContainerAccess {
  readonly command: string[];
  readonly args: pulumi.Input<string>[];
  readonly sidecars?: Container[] | undefined;
  readonly startsDaemons: boolean;
}

/** Builds the preflight container's checks: of the image's version, `packageLogin`, the required keys and the configuration. */
export function buildObjectCheck(
  settings: RequiredObjectSettings,
  { packageLoginSecret: login }: Pick<Runtime, "packageLoginSecret">,
  configuration: ConfigurationCheck | undefined,
): ObjectCheck {
  const required = listRequiredKeys(settings);
  const { env = [], volumes = [], volumeMounts = [], sidecars } = configuration ?? {};
  const scripts = [
    `${buildVersionCondition()} || { echo ${otherVersionToken}; exit ${preflightExitCode}; }`,
    login && loginCheck,
    keyScript,
    configuration && configurationScript,
    reportScript,
  ];
  const needs = {
    name: "needs",
    projected: { defaultMode: 0o440, sources: required.map(toProjection) },
  };
  return {
    command: ["sh", "-c", scripts.join(""), "sh"],
    args: required.map(
      ({ argument, kind, name, key }) =>
        pulumi.interpolate`${argument}: the namespace has no ${kind} "${name}" with the key "${key}"; make it, or name another one.`,
    ),
    env,
    sidecars,
    startsDaemons: configuration !== undefined,
    volumes: [
      ...(required.length === 0 ? [] : [needs]),
      ...(login === undefined ? [] : [buildSecretVolume(packageLoginMount.name, login)]),
      ...volumes,
    ],
    volumeMounts: [
      ...(required.length === 0 ? [] : [{ name: needs.name, mountPath, readOnly: true }]),
      ...(login === undefined ? [] : [packageLoginMount]),
      ...volumeMounts,
    ],
  };
}

// Projects a key as optional, so that the container starts and reports a missing key instead of staying pending.
function toProjection({ kind, name, key }: RequiredKey, index: number): VolumeProjection {
  const source = { name, optional: true, items: [{ key, path: String(index) }] };
  return kind === "Secret" ? { secret: source } : { configMap: source };
}
