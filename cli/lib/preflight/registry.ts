import { shell } from "../../../components/util";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { credentialsFor } from "../images/dockerCredentials";
import { type Answer, Registry, type Repository, repositoryOf } from "../images/registryClient";
import { ok, fails, warning, type Finding } from "./result";

/** Checks whether the registry of each image that is built accepts a push. `insecure` are those without TLS. */
export function pushFindings(
  builds: readonly ImageBuild[],
  insecure: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<Finding[]> {
  const pushed = builds.filter(({ push }) => push);
  return Promise.all(
    pushed.map(async ({ name }) => {
      const repository = repositoryOf(name);
      const credentials = await credentialsFor(repository.host, env);
      const isInsecure = isLocal(repository.host) || insecure.includes(repository.host);
      const registry = new Registry(repository, "pull,push", credentials, isInsecure);
      return pushFinding(repository, await registry.tryPush(), credentials !== undefined);
    }),
  );
}

/** Checks whether an image that the stack names exists. */
export async function imageFinding(
  image: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<Finding> {
  const repository = repositoryOf(image);
  const { host } = repository;
  const credentials = await credentialsFor(host, env);
  const registry = new Registry(repository, "pull", credentials, isLocal(host));
  const { status, reason, isAirPlay } = await registry.findImage();
  if (isAirPlay) return airPlayFinding(host);
  if (status === 200) return ok(`${image} exists.`);
  if (status === 404) {
    return fails(`${host} has no ${image}; push it, or correct image.reference.`);
  }
  return status === 0
    ? warning(`${host} can't be reached from here (${reason}); the nodes have to reach it.`)
    : warning(
        `${host} doesn't show ${image} to this user (${reason}); if the nodes need a login, set image.pullSecrets.`,
      );
}

function pushFinding(
  { host, path }: Repository,
  { status, reason, isAirPlay }: Answer,
  isLoggedIn: boolean,
): Finding {
  if (isAirPlay) return airPlayFinding(host);
  if (status === 202) return ok(`${host} accepts a push to ${path}.`);
  if (status === 0) {
    return fails(
      `${host} can't be reached (${reason}); start it, or set image.build.registry to one that Docker and the nodes reach.`,
    );
  }
  const refusal = `${host} refuses a push to ${path} (${reason})`;
  if (status !== 401 && status !== 403) {
    return fails(
      `${refusal}; create the repository there, or choose another image.build.registry.`,
    );
  }
  return isLoggedIn
    ? fails(`${refusal}; run ${shell`docker login ${host}`} as a user who may push.`)
    : warning(
        `${host} needs a login; run ${shell`docker login ${host}`}, unless image.build.username and password are set.`,
      );
}

function airPlayFinding(host: string): Finding {
  return fails(
    `${host} is this Mac's AirPlay, not a registry; run the registry at another port, such as 5001, or turn off AirPlay Receiver in System Settings.`,
  );
}

// Docker uses these without TLS.
function isLocal(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/.test(host);
}
