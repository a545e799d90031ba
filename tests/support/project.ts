import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import * as automation from "@pulumi/pulumi/automation";
import { packageRoot } from "../../components/util";
import { outputOf } from "./command";
import { removeNamespace } from "./kubectl";
import { made } from "./made";
import { testRegistry } from "./needs";
import { type Repository, startRepository } from "./repository";
import { temporaryFolder } from "./scratch";
import { executableOnPath } from "./searchPath";
import { testImage } from "./testImage";

const sources = [
  "package.json",
  "tsconfig.json",
  "schema.json",
  "index.ts",
  "components",
  "stack",
  "docker",
  "Pulumi.yaml",
  "bin",
];

/** Settings with the roles of the other levels' image, so that its packages aren't installed again. */
export const rolesOfTestImage = {
  "tproxy.enabled": "true",
  "services.oneform.enabled": "true",
  "services.oneks.enabled": "true",
} as const;

/** A front-end's stack for all tests of a chapter, with what is configured beyond the least; nothing is deployed yet. */
export function engineForChapter(
  name: string,
  values: Readonly<Record<string, string>>,
): { readonly project: EngineProject } {
  let project: EngineProject | undefined;
  before(async () => {
    project = await EngineProject.withFrontEnd(name);
    await project.configure(values);
  });
  after(() => project?.end(name));
  return {
    get project() {
      return made(project);
    },
  };
}

/** This repository's own stack, in a copy with a state of its own, under the real engine. */
export class EngineProject {
  /** The packages that the image of a front-end is made of. */
  private repository: Repository | undefined;

  private constructor(
    readonly folder: string,
    readonly stack: automation.Stack,
  ) {}

  static async create(stackName: string): Promise<EngineProject> {
    const folder = temporaryFolder();
    const root = packageRoot();
    for (const path of sources) {
      cpSync(join(root, path), join(folder, path), { recursive: true, preserveTimestamps: true });
    }
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    useInstalledEngine();
    const stack = await automation.LocalWorkspace.createOrSelectStack(
      { stackName, workDir: folder },
      { envVars: engineEnvironment(folder) },
    );
    return new EngineProject(folder, stack);
  }

  /** Sets configuration by path, such as "image.build.registry". */
  async configure(values: Readonly<Record<string, string>>): Promise<void> {
    const config = Object.entries(values).map(([path, value]) => [path, { value }] as const);
    await this.stack.setAllConfig(Object.fromEntries(config), true);
  }

  /** What the stack's file declares. */
  get declared(): string {
    return readFileSync(this.settingsFile, "utf8");
  }

  set declared(text: string) {
    writeFileSync(this.settingsFile, text);
  }

  private get settingsFile(): string {
    return join(this.folder, `Pulumi.${this.stack.name}.yaml`);
  }

  /** A stack with what every front-end of the tests needs, in a namespace of its name. It builds its image unless one is given. */
  static async withFrontEnd(
    name: string,
    image?: Readonly<Record<string, string>>,
  ): Promise<EngineProject> {
    const repository = await startRepository();
    const project = await EngineProject.create("test");
    project.repository = repository;
    await project.configure({
      name,
      version: repository.version,
      ...(image ?? ((await hasDockerProvider()) ? buildOf(repository) : await builtImage())),
      "expose.type": "LoadBalancer",
      "storage.size": "2Gi",
    });
    return project;
  }

  /** Takes everything away with the namespace, which the cluster does alone: the engine would wait for each object. */
  async end(name: string): Promise<void> {
    await this.repository?.stop();
    await removeNamespace(name);
  }

  async configureSecret(path: string, value: string): Promise<void> {
    await this.stack.setConfig(path, { value, secret: true }, true);
  }

  /** The file in which the backend keeps the state. */
  get stateFile(): string {
    const project = "opennebula-kubernetes";
    return join(this.folder, ".pulumi", "stacks", project, `${this.stack.name}.json`);
  }

  /** All that the backend keeps on disk: state, its backups and the history. */
  stateText(): string {
    const backend = join(this.folder, ".pulumi");
    const files = readdirSync(backend, { recursive: true, withFileTypes: true });
    return files
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), "utf8"))
      .join("\n");
  }
}

/** Whether Pulumi can build images here. */
async function hasDockerProvider(): Promise<boolean> {
  if (executableOnPath("pulumi-resource-docker", process.env) !== undefined) return true;
  const plugins = JSON.parse(await outputOf("pulumi", ["plugin", "ls", "--json"])) as {
    name: string;
  }[];
  return plugins.some(({ name }) => name === "docker");
}

function buildOf({ url, keyUrl }: Repository): Record<string, string> {
  return {
    "image.build.registry": testRegistry() ?? "",
    "image.build.network": "host",
    "image.build.packageRepository": url,
    "image.build.packageKey": keyUrl,
  };
}

/** The image that all levels look at, as configuration. */
export async function builtImage(): Promise<Record<string, string>> {
  return { "image.reference": (await testImage()).reference };
}

/** Takes npm's own wrapper of the CLI off PATH, which downloads an engine of its own. */
export function useInstalledEngine(): void {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  process.env["PATH"] = folders
    .filter((folder) => !folder.includes("node_modules"))
    .join(delimiter);
}

/** A state and a passphrase that belong to one test run alone. */
export function engineEnvironment(folder: string): Record<string, string> {
  return {
    PULUMI_BACKEND_URL: `file://${folder}`,
    PULUMI_CONFIG_PASSPHRASE: "only for tests",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
  };
}

/** What the engine said of a run that must fail. */
export async function failureOf(run: () => Promise<unknown>): Promise<string> {
  try {
    await run();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  throw new Error("The run was expected to fail, and it succeeded.");
}
