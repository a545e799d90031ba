import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { isAtLeast } from "../../../components/util";
import { getTestRegistry } from "../mocha/prerequisites";
import { projectRoot } from "../projectFiles";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";
import { buildImage, docker } from "./docker";
import {
  getPackageBuildArgs,
  type PackageRepository,
  shareRepository,
  startRepository,
} from "./packageRepository";
import { extractCommit, previousRelease } from "./release";

/** The front-end's image. */
export interface TestImage {
  /** A digest reference if a registry is configured, so that a cluster can pull the image. */
  reference: string;
  version: string;
  /** True if the image contains stub packages instead of OpenNebula's. */
  isStub: boolean;
}

/** The environment variable that passes the built image to child processes. */
const sharedVariable = "OPENNEBULA_TEST_BUILT_IMAGE";

let cachedImage: Promise<TestImage> | undefined;

/** Returns the image that all test levels share. It is built and pushed once per run. */
export function getTestImage(): Promise<TestImage> {
  const shared = process.env[sharedVariable];
  cachedImage ??=
    shared === undefined ? buildTestImage() : Promise.resolve(JSON.parse(shared) as TestImage);
  return cachedImage;
}

/** Builds the image for future child processes, and serves the packages that it was built from. */
export async function shareImage(): Promise<PackageRepository> {
  const repository = await shareRepository();
  // The tests that need the image report the build error themselves.
  const image = await getTestImage().catch(() => undefined);
  if (image !== undefined) process.env[sharedVariable] = JSON.stringify(image);
  return repository;
}

/** Returns the reference of an image with this OpenNebula version, built from the configured repository. */
export async function getImageForVersion(version: string): Promise<string> {
  const defaultImage = await getTestImage();
  if (defaultImage.version === version) return defaultImage.reference;
  const repository = await startRepository();
  return (await buildTestImage({ ...repository, version })).reference;
}

/** Builds the image of a commit, by default that of the previous release, from the test image's repository. */
export async function buildImageOfCommit(
  commit = previousRelease,
  version?: string,
): Promise<TestImage> {
  const repository = await startRepository();
  return buildTestImage({ ...repository, version: version ?? repository.version }, commit);
}

async function buildTestImage(source?: PackageRepository, commit?: string): Promise<TestImage> {
  const repository = source ?? (await startRepository());
  const { version, isStub } = repository;
  const registry = getTestRegistry();
  const base = process.env["OPENNEBULA_TEST_BASE_IMAGE"];
  const kind = [version, isStub ? "standin" : "packages", ...(base?.match(/\w+/g) ?? [])];
  if (commit !== undefined) kind.push(commit);
  const prefix = registry === undefined ? "" : `${registry}/`;
  const tag = `${prefix}opennebula-test:${kind.join("-")}`;
  const args = {
    ...(base === undefined ? {} : { BASE_IMAGE: base }),
    ...getPackageBuildArgs(repository),
    // OneKS needs 7.4. Only upgrade tests use an older version.
    OPENNEBULA_ROLES: isAtLeast(version, "7.4") ? "oneform oneks" : "",
  };
  try {
    await buildImage({ context: await copyBuildContext(commit), tag, args });
  } finally {
    await repository.stop();
  }
  return { reference: registry === undefined ? tag : await pushTestImage(tag), version, isStub };
}

/** Copies the build context with group-writable files, as a Git clone has them under umask 002. */
async function copyBuildContext(commit?: string): Promise<string> {
  const root = commit === undefined ? projectRoot : await extractCommit(commit, "docker");
  const directory = createTempDir();
  cpSync(join(root, "docker"), directory, { recursive: true });
  await runForOutput("chmod", ["-R", "g+w", directory]);
  // Giving the package layer's files the component's modes lets both builds share that layer.
  const packageFiles = ["build", "caretaker/enrolment/package-login"].map((path) =>
    join(directory, path),
  );
  await runForOutput("chmod", ["-R", "g-w", ...packageFiles.filter((path) => existsSync(path))]);
  return directory;
}

/** Pushes an image and returns its digest reference. */
export async function pushTestImage(tag: string): Promise<string> {
  const push = (): Promise<string> => docker(["push", "--quiet", tag]);
  // Retry once, because a registry can fail when it looks up a blob that it is still writing.
  await push().catch(push);
  const name = tag.slice(0, tag.lastIndexOf(":"));
  const text = await docker(["image", "inspect", "--format", "{{json .RepoDigests}}", tag]);
  const found = (JSON.parse(text) as string[]).find((digest) => digest.startsWith(`${name}@`));
  if (found === undefined) throw new Error(`${tag} has no digest in its registry: ${text}`);
  return found;
}
