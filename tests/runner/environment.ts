import { accessSync, constants } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { createTempDir } from "../support/util/tempDir";

/** Variables that locate commands, package registries and CA certificates, or that configure the tests. */
const sharedVariables = [
  /^(PATH|TMPDIR|TERM|USER|CI|DEBIAN_FRONTEND)$/,
  /^(TEST|UPDATE_|OPENNEBULA_TEST_|GO|PIP_|PYENV_|NODE_EXTRA_)/,
  /CERT|_CA_|CAINFO|cafile$|_proxy$|registry$/i,
];

/** Variables that give access to the user's settings, cluster and Docker engine. */
const userVariables = /^(HOME|KUBECONFIG|DOCKER_.*|BUILDKIT_.*)$/;

/**
 * What specs may use. `local`: the tools that they declare. `integration`: also the user's home directory, cluster and
 * Docker engine. `long`: also every installed tool, because a long run needs all of them.
 */
export type Access = "local" | "integration" | "long";

/** Environment variable that marks an environment as already isolated. Its value is the `Access`. */
export const isolatedVariable = "OPENNEBULA_TEST_ISOLATED";

/** Returns the environment for specs, without unrelated variables of the developer's shell. */
export function isolateEnvironment(env: NodeJS.ProcessEnv, access: Access): NodeJS.ProcessEnv {
  const keepsHome = access !== "local";
  const patterns = keepsHome ? [...sharedVariables, userVariables] : sharedVariables;
  const kept = Object.entries(env).filter(([name]) =>
    patterns.some((pattern) => pattern.test(name)),
  );
  return {
    ...Object.fromEntries(kept),
    LANG: "C.UTF-8",
    TZ: "UTC",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    [isolatedVariable]: access,
    ...(keepsHome ? {} : createEmptyHome()),
  };
}

/** Returns the variables for an empty home directory. npm keeps the user's configuration and cache, and RuboCop its cache. */
function createEmptyHome(): NodeJS.ProcessEnv {
  const cache = join(homedir(), ".npm");
  const userconfig = join(homedir(), ".npmrc");
  const userCache = join(homedir(), ".cache");
  return {
    HOME: createTempDir(),
    // Many specs start Node.js and load the same modules.
    NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"] ?? createTempDir(),
    ...(canAccess(userCache, constants.W_OK) ? { RUBOCOP_CACHE_ROOT: userCache } : {}),
    ...(canAccess(cache, constants.W_OK) ? { npm_config_cache: cache } : {}),
    ...(canAccess(userconfig, constants.R_OK) ? { npm_config_userconfig: userconfig } : {}),
  };
}

function canAccess(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
