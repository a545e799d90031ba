import { accessSync, constants } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { temporaryFolder } from "./scratch";

/** What finds commands, registries and their certificates, and what tests are told by name. */
const kept = [
  /^(PATH|TMPDIR|TERM|USER|CI|DEBIAN_FRONTEND)$/,
  /^(TEST|UPDATE_|OPENNEBULA_TEST_|GO|PIP_|PYENV_|NODE_EXTRA_)/,
  /CERT|_CA_|CAINFO|cafile$|_proxy$|registry$/i,
];

/** What leads to the user's settings, cluster and Docker engine. */
const personal = /^(HOME|KUBECONFIG|DOCKER_.*|BUILDKIT_.*)$/;

/**
 * The environment of specs: nothing that somebody has set for other work changes what they see. Most don't find the user's
 * home either, nor the cluster and the Docker engine.
 */
export function surroundings(given: NodeJS.ProcessEnv, home: boolean): NodeJS.ProcessEnv {
  const patterns = home ? [...kept, personal] : kept;
  const names = Object.keys(given).filter((name) => patterns.some((each) => each.test(name)));
  const common = { LANG: "C.UTF-8", TZ: "UTC", PULUMI_SKIP_UPDATE_CHECK: "true" };
  return {
    ...Object.fromEntries(names.map((name) => [name, given[name]])),
    ...common,
    ...(home ? {} : ownHome()),
  };
}

/** An empty home, but for npm, which keeps its registry and its cache. */
function ownHome(): NodeJS.ProcessEnv {
  const cache = join(homedir(), ".npm");
  const userconfig = join(homedir(), ".npmrc");
  return {
    HOME: temporaryFolder(),
    ...(may(cache, constants.W_OK) ? { npm_config_cache: cache } : {}),
    ...(may(userconfig, constants.R_OK) ? { npm_config_userconfig: userconfig } : {}),
  };
}

function may(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
