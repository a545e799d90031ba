import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { load } from "js-yaml";
import { listStackNames } from "../../cli/lib/evaluate/config/stackConfig";
import { readProject } from "../../cli/lib/yaml/projectFile";
import { rehearseHere } from "./inProcess";
import { projectFolder } from "./projectFiles";

/** A Kubernetes object, as far as all of them are alike. */
export interface Manifest {
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string; labels?: Record<string, string> };
  [key: string]: unknown;
}

/** A stack that can be rehearsed. */
export interface RehearsedStack {
  /** What tests call it. */
  title: string;
  /** Folder of its project. */
  folder: string;
  stack: string;
  /** The program, if it isn't the one that its project names. */
  program?: string;
}

/** The program that this project's own stacks run. */
export const ownProgram = join(projectFolder, "stack", "index.ts");

/** The objects that a stack's rehearsal writes, in the order in which they are applied. */
export async function rehearsed(
  { folder: cwd, stack, program }: RehearsedStack,
  withSecrets = false,
): Promise<Manifest[]> {
  const { files } = await rehearseHere({ cwd, stack, program, withSecrets });
  return files.map(({ text }) => load(text) as Manifest);
}

/** Whether an object is of a kind of Kubernetes' own: the others, and their schemas, come with who brings them. */
export function isOfKubernetes({ apiVersion }: Manifest): boolean {
  const [group = ""] = apiVersion.split("/");
  return !group.includes(".") || /^[a-z.]+(?<!gateway\.networking)\.k8s\.io$/.test(group);
}

/** Every stack of this project and of its examples. */
export function shippedStacks(): RehearsedStack[] {
  const examples = join(projectFolder, "examples");
  const folders = readdirSync(examples)
    .map((name) => join(examples, name))
    // These need their own dependencies installed.
    .filter((folder) => !existsSync(join(folder, "package.json")))
    .filter((folder) => readProject(folder).language === "nodejs");
  return [
    ...listStackNames(readProject(projectFolder)).map((stack) => ({
      title: `stack ${stack}`,
      folder: projectFolder,
      stack,
      program: ownProgram,
    })),
    ...folders.map((folder) => ({ title: `example ${basename(folder)}`, folder, stack: "dev" })),
  ];
}
