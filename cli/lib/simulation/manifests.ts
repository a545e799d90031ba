import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import sshpk from "sshpk";
import type { OpenNebulaArgs } from "../../../index";
import { type Evaluate, rehearse, type Rehearsal } from "../evaluate/evaluate";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { kindOf } from "../kubernetes/objectMeta";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../util/json";

const project = "opennebula-simulation";

/** Kinds that a front-end needs to run. The others check and watch it for Pulumi. */
const needed = ["Namespace", "NetworkPolicy", "Secret", "ConfigMap", "Service", "StatefulSet"];

/** The Kubernetes objects of a front-end whose hypervisors and storage are simulated, in the order of applying. */
export async function simulatedFrontEnd(
  name: string,
  args: OpenNebulaArgs,
  evaluate?: Evaluate,
): Promise<JsonObject[]> {
  return (await simulatedObjects(name, args, evaluate)).map(withoutVolumes);
}

/** The same, with the volumes of a real one. */
export function simulatedObjects(
  name: string,
  args: object,
  evaluate?: Evaluate,
): Promise<JsonObject[]> {
  return rehearsing(name, args, evaluate, ({ files }) => {
    const objects = files.map(({ manifest }) => manifest.content);
    return objects.filter((object) => needed.includes(kindOf(object))).map(simulated);
  });
}

/** Gives the build of a front-end's image to `use`, with the folder of its context, which is deleted afterwards. */
export function imageOfFrontEnd<T>(
  args: OpenNebulaArgs,
  use: (build: ImageBuild, folder: string) => Promise<T>,
  evaluate?: Evaluate,
): Promise<T> {
  return rehearsing("image", args, evaluate, ({ images: [build], projectFolder }) => {
    if (build === undefined) throw new Error("these arguments build no image");
    return use(build, projectFolder);
  });
}

/** Rehearses a front-end in a folder that is deleted after `use`. */
async function rehearsing<T>(
  name: string,
  args: object,
  evaluate: Evaluate | undefined,
  use: (rehearsal: Rehearsal) => T | Promise<T>,
): Promise<T> {
  const cwd = mkdtempSync(join(tmpdir(), `${project}-`));
  try {
    const config = { [`${project}:name`]: name, [`${project}:args`]: args };
    const files = {
      "Pulumi.yaml": { name: project, runtime: "nodejs" },
      "Pulumi.dev.yaml": { config },
    };
    for (const [file, content] of Object.entries(files)) {
      // JSON is YAML. The folder is the user's alone.
      writeFileSync(join(cwd, file), JSON.stringify(content));
    }
    const program = join(__dirname, `program${extname(__filename)}`);
    return await use(await rehearse({ cwd, program, withSecrets: true }, evaluate));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Keys of a new front-end, which Pulumi would make otherwise. */
export function newKeys(): { readonly sshPrivateKey: string; readonly sshHostKey: string } {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  return {
    sshPrivateKey: privateKey.export({ type: "pkcs1", format: "pem" }).toString(),
    sshHostKey: sshpk.generatePrivateKey("ed25519").toString("openssh"),
  };
}

/** Makes the pod simulate its drivers. */
function simulated(object: JsonObject): JsonObject {
  if (kindOf(object) !== "StatefulSet") return object;
  const pod = objectAt(object, "spec", "template", "spec");
  const initContainers = objectsAt(pod, "initContainers").map((container): JsonObject => {
    if (textAt(container, "name") !== "prepare") return container;
    const env: Json = [
      ...objectsAt(container, "env"),
      { name: "OPENNEBULA_SIMULATION", value: "yes" },
    ];
    return { ...container, env };
  });
  return withPod(object, { ...pod, initContainers });
}

/** Makes the pod keep its data only as long as it exists. */
function withoutVolumes(object: JsonObject): JsonObject {
  if (kindOf(object) !== "StatefulSet") return object;
  const { volumeClaimTemplates: _, ...spec } = objectAt(object, "spec");
  const pod = objectAt(spec, "template", "spec");
  const volumes = objectsAt(pod, "volumes").map((volume): JsonObject =>
    "persistentVolumeClaim" in volume ? { name: volume["name"] ?? "", emptyDir: {} } : volume,
  );
  return withPod({ ...object, spec }, { ...pod, volumes });
}

/** A StatefulSet with another specification of its pod. */
export function withPod(set: JsonObject, pod: JsonObject): JsonObject {
  const spec = objectAt(set, "spec");
  return { ...set, spec: { ...spec, template: { ...objectAt(spec, "template"), spec: pod } } };
}
