import { randomBytes } from "node:crypto";
import { rehearse } from "../../../lib/evaluate/evaluate";
import { instanceOf } from "../../../lib/kubernetes/frontEndLabels";
import { kindOf, nameOf } from "../../../lib/kubernetes/objectMeta";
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

/** Objects by which the repository of the backups is read. */
export interface Reader {
  /** A pod that waits for commands. It ends by itself if nobody deletes it. */
  readonly pod: JsonObject;
  /** Secrets that the pod needs. */
  readonly secrets: readonly JsonObject[];
}

/** Reads the backup with which the copy in a namespace begins. */
export async function readerFor(
  subject: Subject,
  namespace: string,
  options: Options,
  backend: Promise<Backend | undefined>,
): Promise<Reader> {
  return subject.verification === undefined
    ? readerOfRestore(subject, namespace, options, backend)
    : readerOfBackups(subject, subject.verification);
}

/** Reads what the front-end's own backups are in, as the Jobs do that prove them. */
export function readerOfBackups(
  { name, namespace, declared, args }: Subject,
  verification: JsonObject,
): Reader {
  const template = objectAt(verification, "spec", "jobTemplate", "spec", "template");
  const uid = textAt(verification, "metadata", "uid") ?? "";
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: nameOf(verification) ?? "", uid };
  const metadata = {
    name: readerName(name),
    namespace,
    labels: { ...objectAt(template, "metadata", "labels"), [readerLabel]: "yes" },
    ownerReferences: [owner],
  };
  return { pod: waitingPod(template, declared.image, metadata, args), secrets: [] };
}

/** Reads the backup with which a new front-end begins. Only Pulumi can decrypt the password. */
async function readerOfRestore(
  { name, namespace, args, declared }: Subject,
  twin: string,
  options: Options,
  backend: Promise<Backend | undefined>,
): Promise<Reader> {
  const { stack, cwd, program } = options;
  const decrypted = await decryptedSettings(await backend);
  const { files } = await rehearse({ cwd, stack, program, withSecrets: true, decrypted });
  const objects = files.map(({ manifest }) => manifest.content);
  const job = objects.find(
    (object) =>
      kindOf(object) === "Job" &&
      instanceOf(object) === name &&
      textAt(object, "metadata", "labels", "app.kubernetes.io/component") === "restore",
  );
  const template = objectAt(job, "spec", "template");
  // A volume is where its claim is; every other repository is read beside the twin.
  const place = "volume" in objectAt(args, "restore", "repository") ? namespace : twin;
  const metadata = { name: readerName(name), namespace: place, labels: { [readerLabel]: "yes" } };
  const pod = waitingPod(template, declared.image, metadata, args);
  const needed = objectsAt(pod, "spec", "volumes").map((one) =>
    textAt(one, "secret", "secretName"),
  );
  const secrets = objects.filter(
    (object) => kindOf(object) === "Secret" && needed.includes(nameOf(object)),
  );
  return withOwnSecrets(pod, secrets, metadata);
}

/** The pod with Secrets of its own: another command may run at the same time. */
function withOwnSecrets(
  pod: JsonObject,
  secrets: readonly JsonObject[],
  { name, namespace }: { readonly name: string; readonly namespace: string },
): Reader {
  const ownName = (secret: string): string => `${name}-${secret}`;
  const names = secrets.map(nameOf);
  const changed = replaceIn(pod, (part, path) =>
    path.at(-1) === "secretName" && typeof part === "string" && names.includes(part)
      ? ownName(part)
      : undefined,
  );
  const own = secrets.map((secret) => {
    return { ...secret, metadata: { name: ownName(nameOf(secret) ?? ""), namespace } };
  });
  return { pod: objectAt(changed), secrets: own };
}

function readerName(name: string): string {
  return `${name}-twin-${randomBytes(4).toString("hex")}`;
}

function waitingPod(
  template: JsonObject,
  image: string,
  metadata: JsonObject,
  args: JsonObject,
): JsonObject {
  const { affinity: _, ...spec } = objectAt(template, "spec");
  const [container = {}] = objectsAt(spec, "containers");
  const { args: _args, ...rest } = container;
  // By the proxy, the front-end's own pod gets the migrators. The repository of the backups is reached without it.
  const url = textAt(args, "internetProxy", "url");
  const proxy = url === undefined ? [] : [{ name: "OPENNEBULA_MIGRATORS_PROXY", value: url }];
  const env = [...objectsAt(container, "env"), ...proxy];
  const waiting = { ...rest, image, env, command: ["sleep", "10800"] };
  const mounts = objectsAt(container, "volumeMounts");
  // The migrators of a published image go there.
  const run = mounts.some(({ name }) => name === "run")
    ? { containers: [waiting], volumes: objectsAt(spec, "volumes") }
    : {
        containers: [{ ...waiting, volumeMounts: [...mounts, { name: "run", mountPath: "/run" }] }],
        volumes: [...objectsAt(spec, "volumes"), { name: "run", emptyDir: {} }],
      };
  const own = { ...spec, ...run, activeDeadlineSeconds: 10_800 };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: withoutMissingAccount(own) };
}

// The account of a Job that doesn't exist yet doesn't either. One of the user's own opens a bucket.
function withoutMissingAccount(spec: JsonObject): JsonObject {
  const account = textAt(spec, "serviceAccountName") ?? "";
  if (!/-restore-[0-9a-f]{8}$/.test(account)) return spec;
  const { serviceAccountName: _, ...rest } = spec;
  return { ...rest, automountServiceAccountToken: false };
}

async function decryptedSettings(
  backend: Backend | undefined,
): Promise<Readonly<Record<string, string>>> {
  if (backend?.configuration === undefined) return {};
  const settings = jsonOf(await backend.succeed(["config", "--json", "--show-secrets"]));
  const found = mapObject(objectAt(settings), (one) => textAt(one, "value") ?? "");
  return found as Record<string, string>;
}
