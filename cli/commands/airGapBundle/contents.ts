import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import * as v from "valibot";
import { splitNameAndTag } from "../../../components/image";
import { packageName } from "../../../components/util";
import type { ImageBuild } from "../../lib/evaluate/resources/imageBuilds";
import type { Container, CronJob, Job, KubeObject } from "../../lib/kubernetes/kinds";
import { toPulumiError, type ExecOptions, type PulumiCli } from "../../lib/pulumi/cli/runner";
import type { InputPath } from "../../lib/pulumi/componentValues";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import { UsageError } from "../../lib/util/errors";
import { findPlugin } from "../../lib/util/executables";
import { listKnownItems } from "../../lib/util/serialized";
import { flag, maybe, maybeString, parseShape, recordOf } from "../../lib/util/shape";

export interface BundledImage {
  /** Name and tag in the target registry, without host and path. */
  readonly name: string;
  /** Property path of the input that references the image. */
  readonly setting: InputPath;
  /** Platform of the image, such as "linux/amd64". */
  readonly platform: string;
}

/** Describes the contents of a bundle. `bundle --json` prints it. */
export interface BundleManifest {
  readonly stack: string;
  /** OS and architecture of the bundled binaries, as `uname -sm` prints them. */
  readonly platform: string;
  /** Node.js version with which the npm packages were installed. */
  readonly node: string;
  readonly pulumi: string;
  readonly plugins: readonly Plugin[];
  readonly images: readonly BundledImage[];
}

/** Formats the `contents` file that `install` reads: one entry per line, starting with its kind. */
export function formatManifest({ stack, platform, plugins, images }: BundleManifest): string {
  const lines = [
    `stack ${stack}`,
    `platform ${platform}`,
    ...plugins.map(({ name, version }) => `plugin ${name} ${version}`),
    ...images.map((image) => `image ${image.name} ${image.setting} ${image.platform}`),
  ];
  return `${lines.join("\n")}\n`;
}

export function formatReadme(contents: BundleManifest): string {
  const { stack, platform, node, pulumi, plugins, images } = contents;
  const rows = [
    ["the project, with npm packages", `installed with Node ${node}`, "project.tar.gz"],
    ["Pulumi", pulumi, "pulumi.tar.gz"],
    ...plugins.map(({ name, version }) => [
      `Pulumi plugin ${name}`,
      version,
      getPluginArchiveName(name),
    ]),
    ...images.map(({ name, platform }) => [`image ${name}`, platform, getImageArchiveName(name)]),
  ];
  return `# OpenNebula front-end for an air-gapped installation

This bundle was created for the stack ${stack}. Install it on a ${platform} host with Node.js ${node.split(".")[0] ?? ""} or newer and Docker:

    bash install registry.example.net:5000/cloud

Replace the argument with the registry from which your cluster pulls images. \`install\` verifies all checksums and prints the next steps.

| Item | Version | File |
| - | - | - |
${rows.map((row) => `| ${row.join(" | ")} |\n`).join("")}`;
}

export function getPluginArchiveName(name: string): string {
  return `plugin-${name}.tar.gz`;
}

/** Returns the file name of an image's archive. Some file systems don't allow colons. */
export function getImageArchiveName(name: string): string {
  return `${name.replace(":", "-")}.tar.gz`;
}

export interface UsedImage {
  /** The image reference, as it appears in the pod specs. */
  readonly reference: string;
  /** Property path of the input that references the image. */
  readonly setting: InputPath;
  /** Name and tag in the target registry, without host and path. */
  readonly name: string;
  /** How to build the image, or undefined if the stack uses an existing one. */
  readonly build: ImageBuild | undefined;
  /** Whether `image.pullPolicy` is "Never", so that the image may exist only on this workstation. */
  readonly isLocal: boolean;
}

export function listUsedImages({ resources, images }: DesiredState): UsedImage[] {
  const found = new Map<string, UsedImage>();
  const containers = resources.flatMap(({ object = {} }) => listContainers(object));
  const isLocal = containers.some((container) => container.imagePullPolicy === "Never");
  for (const container of containers) {
    const reference = container.image ?? "";
    found.set(reference, {
      reference,
      setting: container.name === "server" ? "database.bundled.reference" : "image.reference",
      name: getBundleName(reference),
      build: images.find(({ name }) => name === reference),
      isLocal,
    });
  }
  return [...found.values()];
}

/** An object of any kind that may have a pod template or a Job template. */
type Workload = KubeObject & { spec?: Job["spec"] & CronJob["spec"] };

function listContainers({ spec }: Workload): Container[] {
  return [spec?.template?.spec, spec?.jobTemplate?.spec?.template?.spec].flatMap((pod) => [
    ...listKnownItems(pod?.initContainers),
    ...listKnownItems(pod?.containers),
  ]);
}

/** Returns the last path segment of a reference with a tag, which is derived from the digest if there is none. */
function getBundleName(reference: string): string {
  const [named = "", digest = ""] = reference.split("@");
  const { name, tag = digest.slice("sha256:".length).slice(0, 12) || "latest" } =
    splitNameAndTag(named);
  return `${name.split("/").at(-1) ?? ""}:${tag}`;
}

export interface Plugin {
  readonly name: string;
  readonly version: string;
}

/** Lists the provider plugins that a project's npm dependencies require, including those of this package. */
export function listRequiredPlugins(directory: string): Plugin[] {
  const plugins = new Map<string, Plugin>();
  for (const plugin of listDependencyPlugins(directory)) {
    const { name, version } = plugins.get(plugin.name) ?? plugin;
    if (version !== plugin.version) {
      throw new UsageError(
        "PluginVersionConflict",
        `The project uses the provider ${name} in versions ${version} and ${plugin.version}, but a bundle holds only one. Update it in package.json, and run \`npm dedupe\`.`,
      );
    }
    plugins.set(name, plugin);
  }
  return [...plugins.values()];
}

function listDependencyPlugins(directory: string): Plugin[] {
  const packages = Object.keys(readPackage(directory).dependencies);
  const { resolve } = createRequire(join(realpathSync(directory), "package.json"));
  return packages.flatMap((name) => {
    const candidates = (resolve.paths(name) ?? []).map((modules) => join(modules, name));
    const path = candidates.find(existsSync) ?? join(directory, "node_modules", name);
    if (name === packageName) return listDependencyPlugins(path);
    const found = readPackage(path);
    const plugin = found.pulumi;
    // Skip the Docker provider: it only builds images, and the bundle already contains the built images.
    if (plugin?.resource !== true || name === "@pulumi/docker") return [];
    const version = plugin.version ?? found.version ?? "";
    return [{ name: plugin.name ?? name.split("/").at(-1) ?? "", version }];
  });
}

/** Returns the path of a plugin's executable, and installs the plugin if it is missing. */
export async function ensurePlugin(
  pulumi: PulumiCli,
  execOptions: ExecOptions,
  { name, version }: Plugin,
): Promise<string> {
  const found = findPlugin(name, version);
  if (found !== undefined) return found;
  const result = await pulumi.query(["plugin", "install", "resource", name, version], execOptions);
  if (result.code !== 0) throw toPulumiError(result);
  const file = findPlugin(name, version);
  if (file === undefined) {
    throw new Error(`The plugin ${name} ${version} is missing after \`pulumi plugin install\`.`);
  }
  return file;
}

const packageShape = v.object({
  version: maybeString,
  dependencies: recordOf(v.unknown()),
  pulumi: maybe(v.object({ resource: flag, name: maybeString, version: maybeString })),
});

function readPackage(directory: string) {
  const file = join(directory, "package.json");
  if (!existsSync(file)) throw new Error(`${file} doesn't exist. Run npm ci.`);
  return parseShape(packageShape, readFileSync(file, "utf8"), file);
}
