import { randomBytes } from "node:crypto";
import { rehearse } from "../../../lib/evaluate/evaluate";
import { getObjectKey, isLabelled, kindOf, nameOf } from "../../../lib/kubernetes/objectMeta";
import { jsonOf } from "../../../lib/pulumi/cli/runner";
import type { Options } from "../../../lib/pulumi/stackOptions";
import type { Backend } from "../../../lib/pulumi/state/backend";
import {
  type JsonObject,
  mapObject,
  objectAt,
  objectsAt,
  replaceIn,
  textAt,
} from "../../../lib/util/json";
import { readerLabel } from "../clone/manifests";
import type { Subject } from "../context";

/** The objects that read the backup repository for a clone. */
export interface Reader {
  /** An idle pod to run commands in. It exits after three hours if it isn't deleted. */
  readonly pod: JsonObject;
  /** Secrets that the pod mounts. */
  readonly secrets: readonly JsonObject[];
}

/** Builds the reader for the backup from which the clone in `namespace` is restored. */
export async function readerFor(
  target: Subject,
  namespace: string,
  options: Options,
  backend: Promise<Backend | undefined>,
): Promise<Reader> {
  return target.verification === undefined
    ? buildRestoreReader(target, namespace, options, backend)
    : readerOfBackups(target, target.verification);
}

/** Builds a reader for a deployed front-end's backups, based on the pod template of its verification CronJob. */
export function readerOfBackups(
  { name, namespace, declared, args }: Subject,
  verification: JsonObject,
): Reader {
  const template = objectAt(verification, "spec", "jobTemplate", "spec", "template");
  const uid = textAt(verification, "metadata", "uid") ?? "";
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: nameOf(verification) ?? "", uid };
  const metadata = {
    name: generateReaderName(name),
    namespace,
    labels: { ...objectAt(template, "metadata", "labels"), [readerLabel]: "yes" },
    ownerReferences: [owner],
  };
  return { pod: buildIdlePod(template, declared.image, metadata, args), secrets: [] };
}

/** Builds a reader for the `restore` source of an undeployed front-end. Only Pulumi can decrypt the backup password. */
async function buildRestoreReader(
  { name, namespace, args, declared }: Subject,
  cloneNamespace: string,
  options: Options,
  backend: Promise<Backend | undefined>,
): Promise<Reader> {
  const { stack, cwd, program } = options;
  const decrypted = await readDecryptedConfig(await backend);
  const { files } = await rehearse({ cwd, stack, program, withSecrets: true, decrypted });
  const objects = files.map(({ manifest }) => manifest.content);
  const labels = { "app.kubernetes.io/instance": name, "app.kubernetes.io/component": "restore" };
  const job = objects.find((object) => kindOf(object) === "Job" && isLabelled(object, labels));
  const template = objectAt(job, "spec", "template");
  // A PVC can only be mounted in its own namespace. Other repositories are read from the clone's namespace.
  const isVolume = "volume" in objectAt(args, "restore", "repository");
  const key = { name: generateReaderName(name), namespace: isVolume ? namespace : cloneNamespace };
  const metadata = { ...key, labels: { [readerLabel]: "yes" } };
  const pod = buildIdlePod(template, declared.image, metadata, args);
  return withPrivateSecrets(
    pod,
    objects.filter((object) => kindOf(object) === "Secret"),
  );
}

/** Gives the pod private copies of the Secrets that it mounts, because another `twin` command may run concurrently. */
function withPrivateSecrets(pod: JsonObject, available: readonly JsonObject[]): Reader {
  const { name, namespace } = getObjectKey(pod);
  const volumes = objectsAt(pod, "spec", "volumes");
  const mounted = volumes.map((volume) => textAt(volume, "secret", "secretName"));
  const secrets = available.filter((secret) => mounted.includes(nameOf(secret)));
  const getCopyName = (secret: string): string => `${name}-${secret}`;
  const names = secrets.map(nameOf);
  const changed = replaceIn(pod, (part, path) =>
    path.at(-1) === "secretName" && typeof part === "string" && names.includes(part)
      ? getCopyName(part)
      : undefined,
  );
  const copies = secrets.map((secret) => ({
    ...secret,
    metadata: { name: getCopyName(nameOf(secret) ?? ""), namespace },
  }));
  return { pod: objectAt(changed), secrets: copies };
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
  const { affinity: _, ...spec } = objectAt(template, "spec");
  const [container = {}] = objectsAt(spec, "containers");
  const { args: _args, ...rest } = container;
  // The front-end's pod downloads the migrators through this proxy. The backup repository is accessed directly.
  const url = textAt(args, "internetProxy", "url");
  const proxy = url === undefined ? [] : [{ name: "OPENNEBULA_MIGRATORS_PROXY", value: url }];
  const env = [...objectsAt(container, "env"), ...proxy];
  const idle = { ...rest, image, env, command: ["sleep", "10800"] };
  const mounts = objectsAt(container, "volumeMounts");
  // Published images download their migrators to /run.
  const run = mounts.some(({ name }) => name === "run")
    ? { containers: [idle], volumes: objectsAt(spec, "volumes") }
    : {
        containers: [{ ...idle, volumeMounts: [...mounts, { name: "run", mountPath: "/run" }] }],
        volumes: [...objectsAt(spec, "volumes"), { name: "run", emptyDir: {} }],
      };
  const podSpec = { ...spec, ...run, activeDeadlineSeconds: 10_800 };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: omitMissingServiceAccount(podSpec) };
}

// The restore Job's ServiceAccount doesn't exist before the first `up`. A user-supplied one is kept for bucket access.
function omitMissingServiceAccount(spec: JsonObject): JsonObject {
  const account = textAt(spec, "serviceAccountName") ?? "";
  if (!/-restore-[0-9a-f]{8}$/.test(account)) return spec;
  const { serviceAccountName: _, ...rest } = spec;
  return { ...rest, automountServiceAccountToken: false };
}

async function readDecryptedConfig(backend?: Backend): Promise<Record<string, string>> {
  if (backend?.configuration === undefined) return {};
  const settings = jsonOf(await backend.succeed(["config", "--json", "--show-secrets"]));
  const values = mapObject(objectAt(settings), (entry) => textAt(entry, "value") ?? "");
  return values as Record<string, string>;
}
