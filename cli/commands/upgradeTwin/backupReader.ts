import { randomBytes } from "node:crypto";
import type { Writable } from "node:stream";
import * as v from "valibot";
import { packageLoginMount } from "../../../components/image";
import { CodedError } from "../../../components/util";
import { entrypoint } from "../../lib/frontend/entrypoint";
import { parseFailureReason, parseResultLine } from "../../lib/frontend/output";
import { toObjectRef, type KubeApi } from "../../lib/kubernetes/client";
import {
  type CronJob,
  filterByKind,
  type KubeObject,
  type ObjectMeta,
  type Pod,
  type PodSpec,
  type PodTemplateSpec,
  type Secret,
} from "../../lib/kubernetes/kinds";
import {
  buildOwnerReference,
  getName,
  getObjectKey,
  hasLabels,
} from "../../lib/kubernetes/objects";
import { getStartBlocker, diagnosePod, isContainerRunning } from "../../lib/kubernetes/pods";
import { TextSink } from "../../lib/kubernetes/streams";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { StackOptions } from "../../lib/pulumi/options";
import { evaluateWithSecrets } from "../../lib/pulumi/secrets";
import type { Backend } from "../../lib/pulumi/state/backend";
import type { InterruptibleSession } from "../../lib/temporary/interrupts";
import { listKnownItems } from "../../lib/util/serialized";
import { checkShape, numeric, stringOrEmpty } from "../../lib/util/shape";
import { backupReaderLabel, requireContainer } from "./manifests";
import { waitForPod } from "./pod";
import type { UpgradeTarget } from "./targets";

/** The objects that read the backup repository for a clone. */
export interface BackupReader {
  /** An idle pod to run commands in. It exits after three hours if it isn't deleted. */
  readonly pod: Pod;
  /** Secrets that the pod mounts. */
  readonly secrets: readonly Secret[];
}

/** Builds the reader for the backup from which the clone in `namespace` is restored. */
export async function buildBackupReader(
  target: UpgradeTarget,
  namespace: string,
  options: StackOptions,
  backend: Promise<Backend | undefined>,
): Promise<BackupReader> {
  const { verification, args } = target;
  // Only an image that is given by reference may have to download its database migrators with `packageLogin`.
  const mayNeedLogin = args.packageLogin !== undefined && args.image?.reference !== undefined;
  if (verification !== undefined && !mayNeedLogin) {
    return buildVerificationReader(target, verification);
  }
  const { files } = await evaluateWithSecrets(options, await backend);
  const objects = files.map(({ manifest }) => manifest.content);
  const reader =
    verification === undefined
      ? buildRestoreReader(target, namespace, objects)
      : buildVerificationReader(target, verification);
  return withPackageLogin(reader, target.name, objects);
}

/** Mounts a private copy of the front-end's `packageLogin`, because the Secret may not be deployed yet. */
export function withPackageLogin(
  reader: BackupReader,
  frontEnd: string,
  objects: readonly KubeObject[],
): BackupReader {
  const secretName = `${frontEnd}-migrators-login`;
  const secret = filterByKind(objects, "Secret").find((object) => getName(object) === secretName);
  if (secret === undefined) return reader;
  const spec = reader.pod.spec ?? {};
  const volume = { name: packageLoginMount.name, secret: { secretName, defaultMode: 0o440 } };
  const containers = listKnownItems(spec.containers).map((container) => ({
    ...container,
    volumeMounts: [...listKnownItems(container.volumeMounts), packageLoginMount],
  }));
  const volumes = [...listKnownItems(spec.volumes), volume];
  const { pod, secrets } = withPrivateSecrets(
    { ...reader.pod, spec: { ...spec, containers, volumes } },
    [secret],
  );
  return { pod, secrets: [...reader.secrets, ...secrets] };
}

/** Builds a reader for a deployed front-end's backups, based on the pod template of its verification CronJob. */
export function buildVerificationReader(
  { name, namespace, declared, args }: UpgradeTarget,
  verification: CronJob,
): BackupReader {
  const template = verification.spec?.jobTemplate?.spec?.template ?? {};
  const metadata = {
    name: generateReaderName(name),
    namespace,
    labels: { ...template.metadata?.labels, [backupReaderLabel]: "yes" },
    ownerReferences: [buildOwnerReference(verification, "batch/v1", "CronJob")],
  };
  return { pod: buildIdlePod(template, declared.image, metadata, args), secrets: [] };
}

/** Builds a reader for the `restore` source of an undeployed front-end. `objects` must contain plaintext secrets. */
function buildRestoreReader(
  { name, namespace, args, declared }: UpgradeTarget,
  cloneNamespace: string,
  objects: readonly KubeObject[],
): BackupReader {
  const labels = { "app.kubernetes.io/instance": name, "app.kubernetes.io/component": "restore" };
  const job = filterByKind(objects, "Job").find((object) => hasLabels(object, labels));
  const template = job?.spec?.template ?? {};
  // A PVC can only be mounted in its namespace, so the reader pod runs there. Otherwise it runs beside the clone.
  const isVolume = args.restore?.repository?.volume !== undefined;
  const key = { name: generateReaderName(name), namespace: isVolume ? namespace : cloneNamespace };
  const metadata = { ...key, labels: { [backupReaderLabel]: "yes" } };
  const pod = buildIdlePod(template, declared.image, metadata, args);
  return withPrivateSecrets(pod, filterByKind(objects, "Secret"));
}

/** Gives the pod private copies of the Secrets that it mounts, because another `twin` command may run concurrently. */
function withPrivateSecrets(pod: Pod, available: readonly Secret[]): BackupReader {
  const { name, namespace } = getObjectKey(pod);
  const volumes = listKnownItems(pod.spec?.volumes);
  const mounted = volumes.map((volume) => volume.secret?.secretName);
  const secrets = available.filter((secret) => mounted.includes(getName(secret)));
  const getCopyName = (secret: string): string => `${name}-${secret}`;
  const names = secrets.map(getName);
  const renamed = volumes.map((volume) => {
    const secretName = volume.secret?.secretName;
    if (secretName === undefined || !names.includes(secretName)) return volume;
    return { ...volume, secret: { ...volume.secret, secretName: getCopyName(secretName) } };
  });
  const copies = secrets.map((secret) => ({
    ...secret,
    metadata: { name: getCopyName(getName(secret) ?? ""), namespace },
  }));
  return { pod: { ...pod, spec: { ...pod.spec, volumes: renamed } }, secrets: copies };
}

function generateReaderName(name: string): string {
  return `${name}-twin-${randomBytes(4).toString("hex")}`;
}

function buildIdlePod(
  template: PodTemplateSpec,
  image: string,
  metadata: ObjectMeta,
  args: FrontEndInputs,
): Pod {
  const { affinity: _, ...spec } = template.spec ?? {};
  const container = requireContainer(spec.containers?.[0], "the container that reads the backup");
  const { args: _args, ...rest } = container;
  // The front-end's pod downloads the migrators through this proxy.
  const url = args.internetProxy?.url;
  const proxy = url ? [{ name: "OPENNEBULA_MIGRATORS_PROXY", value: url }] : [];
  const env = [...listKnownItems(container.env), ...proxy];
  const idle = { ...rest, image, env, command: ["sleep", "10800"] };
  const mounts = listKnownItems(container.volumeMounts);
  // Ensure that a volume is mounted at /run, because published images download their database migrators there.
  const run = mounts.some(({ name }) => name === "run")
    ? { containers: [idle], volumes: listKnownItems(spec.volumes) }
    : {
        containers: [{ ...idle, volumeMounts: [...mounts, { name: "run", mountPath: "/run" }] }],
        volumes: [...listKnownItems(spec.volumes), { name: "run", emptyDir: {} }],
      };
  const podSpec = { ...spec, ...run, activeDeadlineSeconds: 10_800 };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: omitMissingServiceAccount(podSpec) };
}

// Removes the restore Job's ServiceAccount, which doesn't exist before the first `up`. A user's own is kept.
function omitMissingServiceAccount(spec: PodSpec): PodSpec {
  const account = spec.serviceAccountName ?? "";
  if (!/-restore-[0-9a-f]{8}$/.test(account)) return spec;
  const { serviceAccountName: _, ...rest } = spec;
  return { ...rest, automountServiceAccountToken: false };
}

export type CloneBackup = v.InferOutput<typeof backupShape>;

const backupShape = v.object({
  /** Time of the backup (ISO 8601, UTC). */
  time: stringOrEmpty,
  /** OpenNebula version in the backup. */
  version: stringOrEmpty,
  /** Time it took to fetch the backup from its repository. */
  seconds: v.nullish(numeric, 0),
});

/** A running pod that streams the backup. */
export interface BackupSource {
  /** Streams the newest backup in the format that the `twin-receive` entrypoint command expects. */
  readonly send: (output: Writable) => Promise<CloneBackup>;
  readonly close: () => Promise<void>;
}

export async function openBackupSource(
  api: KubeApi,
  session: InterruptibleSession,
  { pod, secrets }: BackupReader,
): Promise<BackupSource> {
  const created = await api.create(pod);
  const close = (): Promise<void> => api.remove(toObjectRef(pod));
  try {
    // The pod owns its Secrets so that they are garbage-collected with it. It doesn't start until they exist.
    for (const secret of secrets) await api.apply(withOwner(created, secret));
  } catch (error) {
    await close();
    throw error;
  }
  return { send: (output) => sendBackup(api, session, pod, output), close };
}

async function sendBackup(
  api: KubeApi,
  session: InterruptibleSession,
  reader: Pod,
  output: Writable,
): Promise<CloneBackup> {
  const ref = toObjectRef(reader);
  const container = reader.spec?.containers?.[0]?.name ?? "";
  await waitForPod(session, async () => {
    const pod = (await api.find(ref)) ?? {};
    if (isContainerRunning(pod, container)) return pod;
    const problem = diagnosePod(pod);
    if (problem?.state !== "failed") return getStartBlocker(problem);
    throw new CodedError("BackupUnreadable", `The reader pod ${ref.name} failed: ${problem.text}`);
  });
  const stderr = new TextSink();
  const code = await api.run(ref, container, [entrypoint, "twin-send"], { stdout: output, stderr });
  if (code !== 0) {
    const reason = parseFailureReason(stderr.text, "twin-send");
    throw new CodedError("BackupUnreadable", `The backup can't be read: ${reason}`);
  }
  return checkShape(backupShape, parseResultLine(stderr.text), "the result of twin-send");
}

function withOwner(pod: KubeObject, secret: Secret): Secret {
  const ownerReferences = [buildOwnerReference(pod, "v1", "Pod")];
  return { ...secret, metadata: { ...secret.metadata, ownerReferences } };
}
