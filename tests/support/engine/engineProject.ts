import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { delimiter, join } from "node:path";
import * as automation from "@pulumi/pulumi/automation";
import { packageRoot } from "../../../components/util";
import { type PackageRepository, startRepository } from "../image/packageRepository";
import { getTestImage } from "../image/testImage";
import { removeNamespace } from "../kubernetes/kubectl";
import { getTestRegistry } from "../mocha/prerequisites";
import { requireInitialized } from "../mocha/requireInitialized";
import { findExecutableOnPath } from "../util/findExecutable";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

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

/**
 * Configuration that enables the same services as the shared test image, so that the build reuses its package layers.
 */
const testImageServicesConfig = {
  "tproxy.enabled": "true",
  "services.oneform.enabled": "true",
  "services.oneks.enabled": "true",
} as const;

/**
 * Provides a front-end stack with this additional configuration for the suite. The stack is not deployed yet. It uses
 * the shared test image unless `build` is set.
 */
export function useEngineProject(
  name: string,
  values: Readonly<Record<string, string>>,
  { build = false } = {},
): { readonly project: EngineProject } {
  let project: EngineProject | undefined;
  before(async () => {
    project = await EngineProject.withFrontEnd(
      name,
      build ? undefined : await getTestImageConfig(),
    );
    await project.configure({ ...(build && testImageServicesConfig), ...values });
  });
  after(() => project?.remove(name));
  return {
    get project() {
      return requireInitialized(project);
    },
  };
}

/** A copy of this repository's stack with a local backend, run by the real Pulumi engine. */
export class EngineProject {
  /** The package repository that the front-end's image is built from. */
  private repository: PackageRepository | undefined;

  private constructor(
    readonly directory: string,
    readonly stack: automation.Stack,
  ) {}

  static async create(stackName: string): Promise<EngineProject> {
    const directory = createTempDir();
    const root = packageRoot();
    copySources(root, directory);
    useInstalledEngine();
    const stack = await automation.LocalWorkspace.createOrSelectStack(
      { stackName, workDir: directory },
      { envVars: buildEngineEnv(directory) },
    );
    return new EngineProject(directory, stack);
  }

  /** Replaces the component with that of another compiled checkout, and keeps the stack. */
  installSources(checkout: string): void {
    copySources(checkout, this.directory);
  }

  /** Creates another stack in this project. */
  async addStack(stackName: string): Promise<EngineProject> {
    const stack = await automation.LocalWorkspace.createOrSelectStack(
      { stackName, workDir: this.directory },
      { envVars: buildEngineEnv(this.directory) },
    );
    return new EngineProject(this.directory, stack);
  }

  /** Sets configuration by path, such as "image.build.registry". */
  async configure(values: Readonly<Record<string, string>>): Promise<void> {
    const config = Object.entries(values).map(([path, value]) => [path, { value }] as const);
    await this.stack.setAllConfig(Object.fromEntries(config), true);
  }

  /** Replaces a top-level input. Unlike `configure`, it takes whole lists and maps. */
  setInput(input: string, value: unknown): void {
    const key = `  opennebula-kubernetes:${input}:`;
    const others = this.configText.replace(new RegExp(`^${key}.*\\n(    .*\\n)*`, "m"), "");
    this.configText = others.replace(
      /^config:\n/m,
      () => `config:\n${key} ${JSON.stringify(value)}\n`,
    );
  }

  /** The text of the stack configuration file. */
  get configText(): string {
    return readFileSync(this.configFile, "utf8");
  }

  set configText(text: string) {
    writeFileSync(this.configFile, text);
  }

  private get configFile(): string {
    return join(this.directory, `Pulumi.${this.stack.name}.yaml`);
  }

  /** Creates a stack for a front-end in the namespace `name`. The stack builds the image unless `image` is given. */
  static async withFrontEnd(
    name: string,
    image?: Readonly<Record<string, string>>,
    config: Readonly<Record<string, string>> = withoutTls,
  ): Promise<EngineProject> {
    const repository = await startRepository();
    const project = await EngineProject.create("test");
    project.repository = repository;
    await project.configure({
      name,
      version: repository.version,
      ...(image ??
        ((await hasDockerProvider()) ? buildImageConfig(repository) : await getTestImageConfig())),
      "expose.type": "LoadBalancer",
      "storage.size": "2Gi",
      ...config,
    });
    return project;
  }

  /** Cleans up by deleting the namespace, which is faster than `destroy` because nothing waits for each object. */
  async remove(name: string): Promise<void> {
    await this.repository?.stop();
    await removeNamespace(name);
  }

  async configureSecret(path: string, value: string): Promise<void> {
    await this.stack.setConfig(path, { value, secret: true }, true);
  }

  /** The path of the state file. */
  get stateFile(): string {
    const project = "opennebula-kubernetes";
    return join(this.directory, ".pulumi", "stacks", project, `${this.stack.name}.json`);
  }

  /** Reads everything that the backend stores: the state, its backups and the history. */
  readBackendFiles(): string {
    const backend = join(this.directory, ".pulumi");
    const files = readdirSync(backend, { recursive: true, withFileTypes: true });
    return files
      .filter((entry) => entry.isFile())
      .map((entry) => readFileSync(join(entry.parentPath, entry.name), "utf8"))
      .join("\n");
  }
}

/** For stacks whose tests call the API in plaintext. */
export const withoutTls = { "tls.enabled": "false" };

function copySources(checkout: string, directory: string): void {
  for (const path of sources) {
    const target = join(directory, path);
    rmSync(target, { recursive: true, force: true });
    // An early release lacks some of the files.
    if (!existsSync(join(checkout, path))) continue;
    cpSync(join(checkout, path), target, { recursive: true, preserveTimestamps: true });
  }
  rmSync(join(directory, "node_modules"), { force: true });
  symlinkSync(join(checkout, "node_modules"), join(directory, "node_modules"));
}

/** Returns true if Pulumi's Docker provider is installed. */
async function hasDockerProvider(): Promise<boolean> {
  if (findExecutableOnPath("pulumi-resource-docker", process.env) !== undefined) return true;
  const plugins = JSON.parse(await runForOutput("pulumi", ["plugin", "ls", "--json"])) as {
    name: string;
  }[];
  return plugins.some(({ name }) => name === "docker");
}

function buildImageConfig({ url, keyUrl }: PackageRepository): Record<string, string> {
  return {
    "image.build.registry": getTestRegistry() ?? "",
    "image.build.network": "host",
    "image.build.packageRepository": url,
    "image.build.packageKey": keyUrl,
  };
}

/** Returns the configuration that selects the shared test image. */
export async function getTestImageConfig(): Promise<Record<string, string>> {
  return { "image.reference": (await getTestImage()).reference };
}

/** Removes node_modules from PATH, because npm's `pulumi` wrapper downloads its own engine. */
export function useInstalledEngine(): void {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  process.env["PATH"] = folders
    .filter((directory) => !directory.includes("node_modules"))
    .join(delimiter);
}

/** Returns the environment for a local backend in `directory`, with a test passphrase. */
export function buildEngineEnv(directory: string): Record<string, string> {
  return {
    PULUMI_BACKEND_URL: `file://${directory}`,
    PULUMI_CONFIG_PASSPHRASE: "only for tests",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
  };
}

/** Runs an operation that must fail, and returns its error message. */
export async function captureFailure(run: () => Promise<unknown>): Promise<string> {
  try {
    await run();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  throw new Error("The run was expected to fail, and it succeeded.");
}
