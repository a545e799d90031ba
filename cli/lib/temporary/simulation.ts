import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import sshpk from "sshpk";
import { packageRoot } from "../../../components/util";
import type { OpenNebulaArgs } from "../../../index";
import { type ProgramRunner, evaluateProgram, type Evaluation } from "../evaluate/evaluation";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { isKind, type KubeObject, type PodSpec, type StatefulSet } from "../kubernetes/kinds";
import { getKind, getPodSpec } from "../kubernetes/objects";
import type { FrontEndInputs } from "../pulumi/componentValues";
import { writeProject } from "./project";

const project = "opennebula-simulation";

/** Kinds that a front-end needs to run. The other objects only serve Pulumi's checks. */
const requiredKinds = [
  "Namespace",
  "NetworkPolicy",
  "Secret",
  "ConfigMap",
  "Service",
  "StatefulSet",
];

/** Renders the objects of a front-end with simulated hypervisors and ephemeral storage, in apply order. */
export async function renderEphemeralSimulation(
  name: string,
  args: OpenNebulaArgs,
  evaluate?: ProgramRunner,
): Promise<KubeObject[]> {
  return (await renderSimulation(name, args, evaluate)).map(useEmptyDirVolumes);
}

/** Renders the objects of a front-end with simulated hypervisors and persistent volumes, in apply order. */
export function renderSimulation(
  name: string,
  args: OpenNebulaArgs | FrontEndInputs,
  evaluate?: ProgramRunner,
): Promise<KubeObject[]> {
  return withEvaluation(name, args, evaluate, ({ files }) => {
    const objects = files.map(({ manifest }) => manifest.content);
    return objects
      .filter((object) => requiredKinds.includes(getKind(object)))
      .map(enableSimulation);
  });
}

/** Calls `use` with a front-end's image build and a temporary project directory, which is deleted afterwards. */
export function withFrontEndImageBuild<T>(
  args: OpenNebulaArgs,
  use: (build: ImageBuild, directory: string) => Promise<T>,
  evaluate?: ProgramRunner,
): Promise<T> {
  return withEvaluation("image", args, evaluate, ({ images: [build], projectDir }) => {
    if (build === undefined) throw new Error("These arguments don't build an image.");
    return use(build, projectDir);
  });
}

/** Evaluates a front-end in a temporary project, which is deleted after `use` returns. */
async function withEvaluation<T>(
  name: string,
  args: OpenNebulaArgs | FrontEndInputs,
  evaluate: ProgramRunner | undefined,
  use: (evaluation: Evaluation) => T | Promise<T>,
): Promise<T> {
  const cwd = mkdtempSync(join(tmpdir(), `${project}-`));
  try {
    writeProject(cwd, {
      project,
      stack: "dev",
      name,
      args: { ...args, backup: { enabled: false } },
    });
    const program = join(packageRoot(), "bin/cli/lib/temporary/program.js");
    return await use(await evaluateProgram({ cwd, program, withSecrets: true }, evaluate));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Generates the SSH keys of a new front-end, which Pulumi would otherwise create. */
export function generateSshKeys(): { readonly sshPrivateKey: string; readonly sshHostKey: string } {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  return {
    sshPrivateKey: privateKey.export({ type: "pkcs1", format: "pem" }),
    sshHostKey: sshpk.generatePrivateKey("ed25519").toString("openssh"),
  };
}

function enableSimulation(object: KubeObject): KubeObject {
  if (!isKind(object, "StatefulSet")) return object;
  const pod = getPodSpec(object);
  const initContainers = (pod.initContainers ?? []).map((container) => {
    if (container.name !== "prepare") return container;
    const simulation = { name: "OPENNEBULA_SIMULATION", value: "yes" };
    return { ...container, env: [...(container.env ?? []), simulation] };
  });
  return withPodSpec(object, { ...pod, initContainers });
}

/** Replaces a StatefulSet's persistent volumes with `emptyDir` volumes. */
function useEmptyDirVolumes(object: KubeObject): KubeObject {
  if (!isKind(object, "StatefulSet")) return object;
  const { volumeClaimTemplates: _, ...spec } = object.spec ?? {};
  const pod = getPodSpec(object);
  const volumes = (pod.volumes ?? []).map((volume) =>
    volume.persistentVolumeClaim ? { name: volume.name, emptyDir: {} } : volume,
  );
  return withPodSpec({ ...object, spec }, { ...pod, volumes });
}

export function withPodSpec(statefulSet: StatefulSet, pod: PodSpec): StatefulSet {
  const { spec } = statefulSet;
  const template = { ...spec?.template, spec: pod };
  return { ...statefulSet, spec: { ...spec, template } };
}
