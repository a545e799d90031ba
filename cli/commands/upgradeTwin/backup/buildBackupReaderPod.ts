import { randomBytes } from "node:crypto";
import { evaluateProgram } from "../../../lib/evaluate/evaluateProgramOffline";
import {
  getObjectKey,
  hasLabels,
  getKind,
  getName,
} from "../../../lib/kubernetes/objectMetadataHelpers";
import { parseJsonOutput } from "../../../lib/pulumi/cli/runner";
import type { StackOptions } from "../../../lib/pulumi/parseStackOptions";
import type { Backend } from "../../../lib/pulumi/state/stackBackendClient";
import {
  type JsonObject,
  mapObject,
  getObject,
  getObjects,
  replaceDeep,
  getString,
} from "../../../lib/util/json";
import { backupReaderLabel } from "../clone/buildCloneManifests";
import type { UpgradeTarget } from "../listFrontEndsToTest";

/** The objects that read the backup repository for a clone. */
export interface BackupReader {
  /** An idle pod to run commands in. It exits after three hours if it isn't deleted. */
  readonly pod: JsonObject;
  /** Secrets that the pod mounts. */
  readonly secrets: readonly JsonObject[];
}

/** Builds the reader for the backup from which the clone in `namespace` is restored. */
export async function buildBackupReader(
  target: UpgradeTarget,
  namespace: string,
  options: StackOptions,
  backend: Promise<Backend | undefined>,
): Promise<BackupReader> {
  return target.verification === undefined
    ? buildRestoreReader(target, namespace, options, backend)
    : buildVerificationReader(target, target.verification);
}

/** Builds a reader for a deployed front-end's backups, based on the pod template of its verification CronJob. */
export function buildVerificationReader(
  { name, namespace, declared, args }: UpgradeTarget,
  verification: JsonObject,
): BackupReader {
  const template = getObject(verification, "spec", "jobTemplate", "spec", "template");
  const uid = getString(verification, "metadata", "uid") ?? "";
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: getName(verification) ?? "", uid };
  const metadata = {
    name: generateReaderName(name),
    namespace,
    labels: { ...getObject(template, "metadata", "labels"), [backupReaderLabel]: "yes" },
    ownerReferences: [owner],
  };
  return { pod: buildIdlePod(template, declared.image, metadata, args), secrets: [] };
}

/** Builds a reader for the `restore` source of an undeployed front-end. Only Pulumi can decrypt the backup password. */
async function buildRestoreReader(
  { name, namespace, args, declared }: UpgradeTarget,
  cloneNamespace: string,
  options: StackOptions,
  backend: Promise<Backend | undefined>,
): Promise<BackupReader> {
  const { stack, cwd, program } = options;
  const decrypted = await readDecryptedConfig(await backend);
  const { files } = await evaluateProgram({ cwd, stack, program, withSecrets: true, decrypted });
  const objects = files.map(({ manifest }) => manifest.content);
  const labels = { "app.kubernetes.io/instance": name, "app.kubernetes.io/component": "restore" };
  const job = objects.find((object) => getKind(object) === "Job" && hasLabels(object, labels));
  const template = getObject(job, "spec", "template");
  // A PVC can only be mounted in its namespace, so the reader pod runs there. Otherwise it runs beside the clone.
  const isVolume = "volume" in getObject(args, "restore", "repository");
  const key = { name: generateReaderName(name), namespace: isVolume ? namespace : cloneNamespace };
  const metadata = { ...key, labels: { [backupReaderLabel]: "yes" } };
  const pod = buildIdlePod(template, declared.image, metadata, args);
  const secrets = objects.filter((object) => getKind(object) === "Secret");
  return withPrivateSecrets(pod, secrets);
}

/** Gives the pod private copies of the Secrets that it mounts, because another `twin` command may run concurrently. */
function withPrivateSecrets(pod: JsonObject, available: readonly JsonObject[]): BackupReader {
  const { name, namespace } = getObjectKey(pod);
  const volumes = getObjects(pod, "spec", "volumes");
  const mounted = volumes.map((volume) => getString(volume, "secret", "secretName"));
  const secrets = available.filter((secret) => mounted.includes(getName(secret)));
  const getCopyName = (secret: string): string => `${name}-${secret}`;
  const names = secrets.map(getName);
  const changed = replaceDeep(pod, (part, path) =>
    path.at(-1) === "secretName" && typeof part === "string" && names.includes(part)
      ? getCopyName(part)
      : undefined,
  );
  const copies = secrets.map((secret) => ({
    ...secret,
    metadata: { name: getCopyName(getName(secret) ?? ""), namespace },
  }));
  return { pod: getObject(changed), secrets: copies };
}

function generateReaderName(name: string): string {
  return `${name}-twin-${randomBytes(4).toString("hex")}`;
}

function buildIdlePod(
  template: JsonObject,
  image: string,
  metadata: JsonObject,
  args: JsonObject,
): JsonObject {
  const { affinity: _, ...spec } = getObject(template, "spec");
  const [container = {}] = getObjects(spec, "containers");
  const { args: _args, ...rest } = container;
  // The front-end's pod downloads the migrators through this proxy. The backup repository is accessed directly.
  const url = getString(args, "internetProxy", "url");
  const proxy = url === undefined ? [] : [{ name: "OPENNEBULA_MIGRATORS_PROXY", value: url }];
  const env = [...getObjects(container, "env"), ...proxy];
  const idle = { ...rest, image, env, command: ["sleep", "10800"] };
  const mounts = getObjects(container, "volumeMounts");
  // Ensure that a volume is mounted at /run, because published images download their database migrators there.
  const run = mounts.some(({ name }) => name === "run")
    ? { containers: [idle], volumes: getObjects(spec, "volumes") }
    : {
        containers: [{ ...idle, volumeMounts: [...mounts, { name: "run", mountPath: "/run" }] }],
        volumes: [...getObjects(spec, "volumes"), { name: "run", emptyDir: {} }],
      };
  const podSpec = { ...spec, ...run, activeDeadlineSeconds: 10_800 };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: omitMissingServiceAccount(podSpec) };
}

// Removes the restore Job's ServiceAccount, which doesn't exist before the first `up`. A user's own is kept.
function omitMissingServiceAccount(spec: JsonObject): JsonObject {
  const account = getString(spec, "serviceAccountName") ?? "";
  if (!/-restore-[0-9a-f]{8}$/.test(account)) return spec;
  const { serviceAccountName: _, ...rest } = spec;
  return { ...rest, automountServiceAccountToken: false };
}

async function readDecryptedConfig(backend?: Backend): Promise<Record<string, string>> {
  if (backend?.configuration === undefined) return {};
  const output = await backend.queryOrThrow(["config", "--json", "--show-secrets"]);
  const settings = getObject(parseJsonOutput(output));
  return mapObject(settings, (entry) => getString(entry, "value") ?? "") as Record<string, string>;
}
