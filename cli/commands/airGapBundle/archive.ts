import { createHash } from "node:crypto";
import { copyFileSync, createReadStream, existsSync, readdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { packageRoot } from "../../../components/util";
import { hasImage } from "../../lib/images/delivery";
import { buildImage } from "../../lib/images/docker";
import { toPulumiError, PulumiUnavailableError } from "../../lib/pulumi/cli/runner";
import type { ProcessRunner } from "../../lib/pulumi/cli/subprocess";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import { findExecutable } from "../../lib/util/executables";
import {
  type BundledImage,
  type BundleManifest,
  ensurePlugin,
  formatManifest,
  formatReadme,
  getImageArchiveName,
  getPluginArchiveName,
  listRequiredPlugins,
  listUsedImages,
  type Plugin,
  type UsedImage,
} from "./contents";

/** The source and destination of a bundle. */
export interface BundleRequest {
  readonly directory: string;
  readonly project: string;
  readonly stackName: string;
  readonly stack: DesiredState;
}

/** Writes the bundle's files. SHA256SUMS comes last, so that it covers them all. */
export async function writeBundle(
  { directory, project, stackName, stack }: BundleRequest,
  { pulumi, execOptions }: Pick<CommandContext, "pulumi" | "execOptions">,
  shell: ProcessRunner,
  log: (text: string) => void,
): Promise<BundleManifest> {
  const plugins = new Map<Plugin, string>();
  for (const plugin of listRequiredPlugins(project)) {
    plugins.set(plugin, await ensurePlugin(pulumi, execOptions, plugin));
  }
  const version = await pulumi.query(["version"], execOptions);
  if (version.code !== 0) throw toPulumiError(version);

  const images: BundledImage[] = [];
  for (const image of listUsedImages(stack)) {
    images.push(await saveImage(directory, image, shell, log));
  }
  log("Packing the project, Pulumi and its plugins.");
  await savePulumi(directory, plugins, shell);
  await saveProject(directory, project, shell);

  const contents: BundleManifest = {
    stack: stackName,
    platform: await shell.output("uname", "-sm"),
    node: process.versions.node,
    pulumi: /\d+\.\d+\.\d+\S*/.exec(version.stdout)?.[0] ?? "",
    plugins: [...plugins.keys()],
    images,
  };
  writeFileSync(join(directory, "contents"), formatManifest(contents));
  writeFileSync(join(directory, "README.md"), formatReadme(contents));
  copyFileSync(
    join(packageRoot(), "cli/commands/airGapBundle/install"),
    join(directory, "install"),
  );
  await writeSums(directory);
  return contents;
}

async function saveImage(
  directory: string,
  { reference, name, setting, build, isLocal }: UsedImage,
  shell: ProcessRunner,
  log: (text: string) => void,
): Promise<BundledImage> {
  if (build !== undefined) {
    await buildImage(build, shell, log);
  } else if (!isLocal || !(await hasImage(reference, shell))) {
    log(`Pulling the image ${reference}.`);
    await shell.output("docker", "pull", "--quiet", reference);
  }
  log(`Packing the image ${reference}.`);
  // Tag the image first, because `docker save` drops the name of an image that is referenced by digest.
  const tag = `bundle/${name}`;
  await shell.output("docker", "tag", reference, tag);
  await shell.save(join(directory, getImageArchiveName(name)), "docker", ["save", tag]);
  const format = "{{.Os}}/{{.Architecture}}";
  const platform = await shell.output("docker", "image", "inspect", "--format", format, tag);
  await shell.output("docker", "image", "rm", tag);
  return { name, setting, platform };
}

/** Archives the Pulumi CLI and the plugins' executables. */
async function savePulumi(
  directory: string,
  plugins: ReadonlyMap<Plugin, string>,
  shell: ProcessRunner,
): Promise<void> {
  const host = "pulumi-language-nodejs";
  const found = findExecutable(host);
  if (found === undefined) {
    throw new PulumiUnavailableError(`${host} isn't installed next to pulumi`);
  }
  const args = ["-chf-", "-C", dirname(found), "pulumi", host];
  await shell.save(join(directory, "pulumi.tar.gz"), "tar", args);
  for (const [{ name }, file] of plugins) {
    const args = ["-chf-", "-C", dirname(file), basename(file)];
    await shell.save(join(directory, getPluginArchiveName(name)), "tar", args);
  }
}

/** Archives the working copies of tracked files, all stack configuration files, and node_modules. */
async function saveProject(
  directory: string,
  project: string,
  shell: ProcessRunner,
): Promise<void> {
  const tracked = await shell.output("git", "ls-files", "-z");
  const stacks = await shell.output("git", "ls-files", "-z", "--others", "Pulumi.*");
  const files = [...tracked.split("\0"), ...stacks.split("\0")].filter(
    (file) => file !== "" && existsSync(join(project, file)),
  );
  const list = [...files, "node_modules"].join("\0");
  await shell.save(join(directory, "project.tar.gz"), "tar", ["-cf-", "--null", "-T-"], list);
}

async function writeSums(directory: string): Promise<void> {
  const lines: string[] = [];
  for (const file of readdirSync(directory).sort()) {
    const hash = createHash("sha256");
    await pipeline(createReadStream(join(directory, file)), hash);
    lines.push(`${hash.digest("hex")}  ${file}\n`);
  }
  writeFileSync(join(directory, "SHA256SUMS"), lines.join(""));
}
