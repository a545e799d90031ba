import { existsSync } from "node:fs";
import * as path from "node:path";
import type { ImageArgs } from "@pulumi/docker";
import { type JsonObject, mapObject } from "../../util/json";
import { getKnownObject, listKnownItems, type SerializedFields } from "../../util/serialized";
import type { Registration } from "./registration";
import { maskSecrets, placeholderPrefix, revealSecrets } from "./secrets";

/** Replaces the value of a secret build argument in `ImageBuild.args`. */
export const maskedArgument = "[secret]";

/** Key for the plaintext values of secret build arguments. A symbol, so that JSON output omits them. */
export const secretArguments = Symbol("secretArguments");

export interface ImageBuild {
  readonly name: string;
  readonly context: string;
  readonly dockerfile: string | undefined;
  readonly platform: string | undefined;
  /** Network of the build's RUN steps. */
  readonly network?: string | undefined;
  readonly args: Readonly<Record<string, string>>;
  readonly [secretArguments]?: Readonly<Record<string, string>>;
  readonly registry: string | undefined;
  readonly push: boolean;
}

const buildReaders: Readonly<Record<string, (inputs: JsonObject) => ImageBuild>> = {
  "docker:index/image:Image": parseDockerBuild,
  "docker-build:index:Image": parseBuildKitBuild,
};

/** Lists the image builds among the resources, sorted by name. Build contexts are relative to `projectDir`. */
export function listImageBuilds(
  registrations: Iterable<Registration>,
  programDir: string,
  projectDir: string,
): ImageBuild[] {
  const builds: ImageBuild[] = [];
  const toRelative = (context: string): string => {
    // Treat a Docker build context that doesn't exist on disk as a URL.
    const resolved = path.resolve(programDir, context);
    return existsSync(resolved) ? path.relative(projectDir, resolved) || "." : context;
  };
  for (const { type, inputs } of registrations) {
    const readBuild = buildReaders[type];
    if (readBuild === undefined) continue;
    // Registry credentials are never read, since not every program marks them as secret.
    const build = readBuild(mapObject(inputs, (value) => maskSecrets(value, maskedArgument)));
    const secrets = Object.entries(readBuild(mapObject(inputs, revealSecrets)).args).filter(
      ([key, value]) => build.args[key] === maskedArgument && !value.includes(placeholderPrefix),
    );
    builds.push(
      secrets.length === 0 ? build : { ...build, [secretArguments]: Object.fromEntries(secrets) },
    );
  }
  builds.sort((a, b) => (a.name < b.name ? -1 : 1));
  return builds.map((build) => ({ ...build, context: toRelative(build.context) }));
}

function parseDockerBuild(inputs: SerializedFields<ImageArgs>): ImageBuild {
  return {
    name: inputs.imageName || "",
    context: inputs.build?.context || ".",
    dockerfile: inputs.build?.dockerfile || undefined,
    platform: inputs.build?.platform || undefined,
    network: inputs.build?.network || undefined,
    args: parseBuildArgs(getKnownObject(inputs.build?.args)),
    registry: inputs.registry?.server || undefined,
    push: inputs.skipPush !== true,
  };
}

/** The inputs of an image of @pulumi/docker-build, which isn't a dependency. */
interface BuildKitArgs {
  tags: string[];
  context: { location: string };
  dockerfile: { location: string };
  platforms: string[];
  network: string;
  buildArgs: Record<string, string>;
  registries: { address: string }[];
  push: boolean;
}

function parseBuildKitBuild(inputs: SerializedFields<BuildKitArgs>): ImageBuild {
  const toList = (list?: string[] | string): string[] => (Array.isArray(list) ? list : []);
  return {
    name: toList(inputs.tags)[0] ?? "",
    context: inputs.context?.location || ".",
    dockerfile: inputs.dockerfile?.location || undefined,
    platform: toList(inputs.platforms).join(", ") || undefined,
    network: inputs.network || undefined,
    args: parseBuildArgs(getKnownObject(inputs.buildArgs)),
    registry: listKnownItems(inputs.registries)[0]?.address || undefined,
    push: inputs.push === true,
  };
}

function parseBuildArgs(values: JsonObject = {}): Record<string, string> {
  const entries = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    entries.map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)]),
  );
}
