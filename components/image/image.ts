import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Scope } from "../kubernetes";
import {
  checkFields,
  mapInput,
  mergeHooks,
  objectNameRule,
  type Problems,
  type Rule,
  type WithDefaults,
} from "../validation";
import { type BuildContext, getPackagedBuildContext, stageBuildContext } from "./buildContext";
import { explainBuildFailure } from "./buildFailure";
import { buildDefaults, nameImage, officialPackages } from "./imageName";
import {
  buildLoginArgument,
  checkPackageUrl,
  isLoginFor,
  type PackageLoginSettings,
} from "./packageLogin";
import { buildProxyVariables, type ProxySettings } from "./proxy";
import { findPublishedImage } from "./publishedImages";
import { imageReferenceRule, platformRule, registryRule } from "./reference";

export const PullPolicy = {
  IfNotPresent: "IfNotPresent",
  Always: "Always",
  Never: "Never",
} as const;
export type PullPolicy = (typeof PullPolicy)[keyof typeof PullPolicy];

/** Settings for building the image from this package's Dockerfile. */
export interface ImageBuild {
  /**
   * Registry that the image is pushed to and that nodes pull from, with an optional path. "registry.example.net/cloud"
   * produces "registry.example.net/cloud/opennebula". Required unless `skipPush` is true.
   */
  registry?: pulumi.Input<string>;
  /** Registry username. Requires `password`. Default: the credentials from `docker login`. */
  username?: pulumi.Input<string>;
  /** Registry password or token, stored as a secret. Requires `username`. */
  password?: pulumi.Input<string>;
  /** Base image: Debian 12 or 13, or Ubuntu 24.04, which is experimental. Default: "debian:12-slim". */
  baseImage?: string;
  /** Base URL of OpenNebula's package repository or of a mirror. Default: `packageLogin.repository`, or the Community Edition's repository. */
  packageRepository?: string;
  /** URL of the package repository's signing key. Default: the official key. */
  packageKey?: string;
  /** Target platform. "linux/arm64" is experimental, and OpenNebula's packages for it are in beta. Default: "linux/amd64". */
  platform?: string;
  /** Network for the build's RUN steps (`docker build --network`), such as "host". Default: Docker's default. */
  network?: string;
  /**
   * Keeps the image on the Docker engine that built it, for a cluster that shares that engine. `opennebula-kubernetes
   * up` loads the image into kind, k3d and minikube clusters. Default: false.
   */
  skipPush?: boolean;
  /**
   * Patches that this OpenNebula release no longer needs, by the names in the build's error. Any other patch that has
   * no effect fails the build, and a guard can't be waived. Check the release's source first, because patches protect data.
   * Default: none.
   */
  waivedPatches?: string[];
}

/** The front-end's container image. Set `reference` or `build`, or neither to use this release's published image. */
export interface Image {
  /** An image built from this version of the package, preferably by digest: "registry/name@sha256:…". Does not require Docker. Excludes `build`. */
  reference?: pulumi.Input<string>;
  /** Builds the image and pushes it to a registry. Excludes `reference`. */
  build?: ImageBuild;
  /**
   * Image pull policy: "IfNotPresent", "Always" or "Never". With "Never", sidecars and the bundled database use
   * "IfNotPresent". Default: "IfNotPresent".
   */
  pullPolicy?: PullPolicy;
  /** Names of image pull Secrets in the same namespace. Default: none. */
  pullSecrets?: pulumi.Input<pulumi.Input<string>[]>;
}

export type ImageBuildSettings = WithDefaults<
  ImageBuild,
  "baseImage" | "packageRepository" | "packageKey" | "platform" | "skipPush"
>;

export interface ImageSettings extends WithDefaults<Image, "pullPolicy" | "pullSecrets"> {
  readonly build?: ImageBuildSettings;
}

export function resolveImage(
  problems: Problems,
  { reference: userReference, build, ...pullSettings }: Image = {},
  version = "",
  packageRepository = officialPackages.packageRepository,
): ImageSettings {
  const isOmitted = userReference === undefined && build === undefined;
  const reference = isOmitted ? findPublishedImage(version) : userReference;
  if (isOmitted && reference === undefined) {
    const violation = `requires \`reference\` or \`build\`, because this release has no published image for OpenNebula ${version}. Set \`build: { registry: localhost:5000 }\` to a registry that you can push to, or \`reference\` to an existing image.`;
    problems.addWithoutValue("image", violation, "Required");
  }
  if (userReference !== undefined && build !== undefined) {
    const violation = "sets both `reference` and `build`. Remove one of the two.";
    problems.addWithoutValue("image", violation, "Conflict");
  }
  const settings = {
    pullPolicy: PullPolicy.IfNotPresent,
    pullSecrets: [],
    ...pullSettings,
    reference,
  };
  const rules = { pullSecrets: objectNameRule, reference: imageReferenceRule };
  return {
    ...checkFields(problems, "image", settings, rules),
    build: build && resolveBuild(problems, { packageRepository, ...build }),
  };
}

/** Returns the image name in its registry, and the build arguments for the optional `roles`. */
export function planImage(
  version: string,
  build: ImageBuildSettings,
  context: BuildContext,
  roles: readonly string[] = [],
) {
  const { name, buildArgs } = nameImage(version, build, context, roles);
  const { registry } = build;
  const imageName =
    registry === undefined ? name : mapInput(registry, (registryPath) => `${registryPath}/${name}`);
  return { imageName, buildArgs };
}

/** Builds the image if requested, and returns its reference. A pushed image is referenced by digest. */
export function createImage(
  { name, version, opts }: Pick<Scope, "name" | "version" | "opts">,
  { build, reference }: ImageSettings,
  roles: readonly string[],
  { proxy, login }: { proxy: ProxySettings | undefined; login: PackageLoginSettings | undefined },
): pulumi.Output<string> {
  if (build === undefined) return pulumi.output(reference ?? "");
  const { registry, username, password, platform, network } = build;
  const packaged = getPackagedBuildContext();
  const { imageName, buildArgs } = planImage(version, build, packaged, roles);
  const context = stageBuildContext(packaged, process.cwd());
  // Docker excludes the proxy arguments from the image history and the build cache.
  const privateArgs = {
    ...(proxy && buildProxyVariables(proxy, "localhost,127.0.0.1")),
    ...(login && isLoginFor(login, build.packageRepository) && buildLoginArgument(login)),
  };
  const options = { context, platform, network };
  const explain = explainBuildFailure(name, { ...options, args: buildArgs, privateArgs });
  const built = new docker.Image(
    `${name}-image`,
    {
      imageName,
      build: {
        ...options,
        args: { ...buildArgs, ...privateArgs },
        builderVersion: docker.BuilderVersion.BuilderBuildKit,
      },
      skipPush: build.skipPush,
      registry:
        registry === undefined
          ? undefined
          : {
              server: mapInput(registry, (registryPath) => registryPath.replace(/\/.*/, "")),
              username,
              password,
            },
    },
    { ...opts, hooks: mergeHooks(opts.hooks, explain) },
  );
  return build.skipPush ? built.imageName : built.repoDigest;
}

function resolveBuild(problems: Problems, build: ImageBuild): ImageBuildSettings {
  const path = "image.build";
  const settings = { ...buildDefaults, skipPush: false, ...build };
  checkPackageUrl(problems, `${path}.packageRepository`, settings.packageRepository);
  checkPackageUrl(problems, `${path}.packageKey`, settings.packageKey);
  if (settings.registry === undefined && !settings.skipPush) {
    const violation =
      "is required, because nodes pull the image from a registry. Set it to a registry that you can push to, such as `registry: localhost:5000`, or set `skipPush: true` if the cluster shares your Docker engine.";
    problems.addWithoutValue(`${path}.registry`, violation, "Required");
  }
  if ((settings.username === undefined) !== (settings.password === undefined)) {
    const violation =
      "must be set together with `username`. Set both, or neither to use the credentials from `docker login`.";
    problems.addWithoutValue(`${path}.password`, violation, "Required");
  }
  return checkFields(problems, path, settings, {
    baseImage: imageReferenceRule,
    platform: platformRule,
    registry: registryRule,
    password: registryPasswordRule,
    waivedPatches: patchNameRule,
  });
}

const patchNameRule: Rule<string> = (value) =>
  /^[a-z][\w-]*$/.test(value)
    ? undefined
    : 'is not the name of a patch. Use the name in the build\'s error, such as "kvm-save".';

const registryPasswordRule: Rule<string> = (value) =>
  value === ""
    ? "is empty. Set the registry's password or token, or omit the property."
    : undefined;
