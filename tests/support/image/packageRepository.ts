import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join, normalize } from "node:path";
import { readBuildContext } from "../../../components/image/buildContext";
import { projectRoot } from "../projectFiles";
import { listen, closeServer } from "../servers/fakeHttpServer";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

const stubSources = join(projectRoot, "tests", "standin");
const stubVersion = "7.4.0";
// The URL is a build argument, so a different port would invalidate the build cache.
const preferredPort = 28099;

export interface PackageRepository {
  /** The value of the build argument OPENNEBULA_REPOSITORY. */
  readonly url: string;
  readonly keyUrl: string;
  readonly version: string;
  /** True for stub packages, false for real OpenNebula packages. */
  readonly isStub: boolean;
  readonly stop: () => Promise<void>;
}

/** The environment variable with the URL of the stub repository that parallel test processes share. */
const sharedVariable = "OPENNEBULA_TEST_STANDINS";

/** Returns the configured repository, or else the shared stub repository, or else starts a new stub repository. */
export async function startRepository(): Promise<PackageRepository> {
  return getConfiguredRepository() ?? getSharedStubRepository() ?? serveStubPackages();
}

/** Starts a repository and shares it with future child processes. With a single URL, each image is built only once. */
export async function shareRepository(): Promise<PackageRepository> {
  const repository = await startRepository();
  if (repository.isStub) process.env[sharedVariable] = repository.url;
  return repository;
}

function getSharedStubRepository(): PackageRepository | undefined {
  const url = process.env[sharedVariable];
  return url === undefined
    ? undefined
    : buildStubRepository(url, stubVersion, () => Promise.resolve());
}

function buildStubRepository(
  url: string,
  version: string,
  stop: () => Promise<void>,
): PackageRepository {
  return { url, keyUrl: `${url}/repo2.key`, version, isStub: true, stop };
}

/** Returns the repository of real OpenNebula packages in OPENNEBULA_TEST_REPOSITORY, if that is set. */
export function getConfiguredRepository(): PackageRepository | undefined {
  const url = process.env["OPENNEBULA_TEST_REPOSITORY"] ?? "";
  if (url === "") return undefined;
  return {
    url,
    keyUrl: process.env["OPENNEBULA_TEST_KEY"] ?? `${url}/repo2.key`,
    version: process.env["OPENNEBULA_TEST_VERSION"] ?? stubVersion,
    isStub: false,
    stop: () => Promise.resolve(),
  };
}

/** Returns the Docker build arguments that select a repository's packages. */
export function getPackageBuildArgs({
  url,
  keyUrl,
  version,
}: PackageRepository): Record<string, string> {
  return { OPENNEBULA_REPOSITORY: url, OPENNEBULA_KEY: keyUrl, OPENNEBULA_VERSION: version };
}

/** Builds and serves the stub packages. Upgrade tests pass a different version. */
export async function serveStubPackages(version = stubVersion): Promise<PackageRepository> {
  const directory = createTempDir();
  // The digest is part of the URL, so that changed stubs invalidate the build cache.
  const digest = readBuildContext(stubSources).digest.slice(0, 12);
  await runForOutput("bash", [join(stubSources, "build"), join(directory, digest), version]);
  const server = createServer(({ url = "" }, response) => {
    try {
      response.end(readFileSync(join(directory, normalize(decodeURIComponent(url)))));
    } catch {
      response.writeHead(404).end();
    }
  });
  const host = await listen(server, preferredPort).catch(() => listen(server));
  return buildStubRepository(`http://${host}/${digest}/repo`, version, () => {
    closeServer(server);
    return Promise.resolve();
  });
}
