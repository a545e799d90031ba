import * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildClaimVolume,
  buildObjectMetadata,
  type Scope,
  type Step,
  withHooks,
} from "../kubernetes";
import {
  bindingTimeoutSeconds,
  createClaim,
  requireVolume,
  type StorageSettings,
} from "../storage";
import { concatInputs, mapInput, onFailure, parseQuantity } from "../validation";
import { buildFrontEndAffinity, buildJobSpec, type Runtime } from "../workload";
import {
  getRepositoryClaimName,
  type RepositorySettings,
  type RepositoryVolume,
} from "./repository";

/** The space for backups of the database and configuration, in GiB. */
const databaseGibibytes = 20;

const remedy =
  'Backups need this volume. Set `backup: { repository: { volume: { storageClass: "NAME" } } }` to a StorageClass that can provide it, ' +
  "give it a smaller `size`, use a bucket, or set `backup: { enabled: false }`.";

/** Applies the default size, which fits all images. It never falls, also if they move to a smaller volume. */
export function withFittingSize(
  volume: RepositoryVolume,
  storage: StorageSettings,
): RepositoryVolume {
  if (volume.size !== undefined || volume.existingClaim !== undefined) return volume;
  const sizes = concatInputs(
    ...[storage.size, storage.datastores?.size ?? "0"].map((size) =>
      mapInput(size, (text) => [text]),
    ),
  );
  const size = mapInput(sizes, (known) => {
    // Validation reports an invalid size under its own name.
    const gibibytes = Math.ceil(Math.max(...known.map(parseQuantity)) / 2 ** 30) || 0;
    return `${gibibytes + databaseGibibytes}Gi`;
  });
  return { ...volume, size };
}

/** The volume of the backup repository. Both properties are undefined for other repositories. */
export interface BackupVolume {
  /** Name of the PVC. */
  readonly claim?: pulumi.Output<string>;
  /** Fails the update if the cluster can't provide the volume. */
  readonly check?: Step;
}

/** Creates the backup PVC unless the user supplies one. The PVC survives `destroy`. */
export function createBackupVolume(
  scope: Scope,
  runtime: Runtime,
  backup: { readonly repository: RepositorySettings } | undefined,
): BackupVolume {
  const volume = backup?.repository.volume;
  if (volume === undefined) return {};
  if (volume.existingClaim !== undefined) return { claim: pulumi.output(volume.existingClaim) };
  const resource = getRepositoryClaimName(scope.name);
  const binding = { consumer: buildBindingJob(scope, runtime, resource), remedy };
  const explained = withHooks(
    scope,
    onFailure(`${resource}-tells-of-alternatives`, () => void pulumi.log.error(remedy)),
  );
  const args = { volume, property: "backup.repository.volume.size", retain: true, ...binding };
  const claim = createClaim(explained, resource, buildObjectMetadata(resource, scope), args);
  return { claim, check: requireVolume(scope, { name: claim, ...binding }) };
}

/** Builds a short-lived Job whose only purpose is to bind the PVC, on a node where backups would run. */
function buildBindingJob(scope: Scope, runtime: Runtime, claim: string): object {
  const spec = buildJobSpec(scope, runtime, {
    role: "bind-volume",
    component: "bind-volume",
    command: ["true"],
    deadline: bindingTimeoutSeconds,
    affinity: buildFrontEndAffinity(scope, runtime),
    env: [],
    requests: { cpu: "10m", memory: "32Mi" },
    volumes: [buildClaimVolume("repository", claim)],
    volumeMounts: [],
  });
  const metadata = {
    ...buildAutonamedMetadata(scope, "bind-volume"),
    generateName: `${claim}-bind-`,
  };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: { ...spec, ttlSecondsAfterFinished: 0 },
  };
}
