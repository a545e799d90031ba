import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { tryParseJson, getString } from "../util/json";

export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
}

/** Reads the credentials that `docker login` stored for a registry. Returns undefined if there are none. */
export async function readRegistryCredentials(
  host: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<RegistryCredentials | undefined> {
  const directory = env["DOCKER_CONFIG"] ?? join(env["HOME"] ?? homedir(), ".docker");
  const file = join(directory, "config.json");
  const config = existsSync(file) ? tryParseJson(readFileSync(file, "utf8")) : {};
  // Docker stores the Docker Hub credentials under this legacy URL.
  const key = host === "docker.io" ? "https://index.docker.io/v1/" : host;
  const helper = getString(config, "credHelpers", key) ?? getString(config, "credsStore");
  if (helper !== undefined) return runCredentialHelper(`docker-credential-${helper}`, key, env);
  const encoded = getString(config, "auths", key, "auth");
  if (encoded === undefined) return undefined;
  const [username = "", ...password] = Buffer.from(encoded, "base64").toString().split(":");
  return { username, password: password.join(":") };
}

function runCredentialHelper(
  command: string,
  key: string,
  env: NodeJS.ProcessEnv,
): Promise<RegistryCredentials | undefined> {
  return new Promise((resolve) => {
    const child = execFile(command, ["get"], { env, timeout: 15_000 }, (error, stdout) => {
      const stored = error === null ? tryParseJson(stdout) : {};
      const [username, password] = [getString(stored, "Username"), getString(stored, "Secret")];
      resolve(username && password ? { username, password } : undefined);
    });
    child.stdin?.on("error", () => undefined).end(key);
  });
}
