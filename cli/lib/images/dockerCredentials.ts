import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { jsonIn, textAt } from "../util/json";

export interface Credentials {
  readonly username: string;
  readonly password: string;
}

/** Reads the credentials that `docker login` stored for a registry. Returns undefined if there are none. */
export async function credentialsFor(
  host: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<Credentials | undefined> {
  const directory = env["DOCKER_CONFIG"] ?? join(env["HOME"] ?? homedir(), ".docker");
  const file = join(directory, "config.json");
  const config = existsSync(file) ? jsonIn(readFileSync(file, "utf8")) : {};
  // Docker stores the Docker Hub credentials under this legacy URL.
  const key = host === "docker.io" ? "https://index.docker.io/v1/" : host;
  const helper = textAt(config, "credHelpers", key) ?? textAt(config, "credsStore");
  if (helper !== undefined) return runCredentialHelper(`docker-credential-${helper}`, key, env);
  const encoded = textAt(config, "auths", key, "auth");
  if (encoded === undefined) return undefined;
  const [username = "", ...password] = Buffer.from(encoded, "base64").toString().split(":");
  return { username, password: password.join(":") };
}

function runCredentialHelper(
  command: string,
  key: string,
  env: NodeJS.ProcessEnv,
): Promise<Credentials | undefined> {
  return new Promise((resolve) => {
    const child = execFile(command, ["get"], { env, timeout: 15_000 }, (error, stdout) => {
      const stored = error === null ? jsonIn(stdout) : {};
      const [username, password] = [textAt(stored, "Username"), textAt(stored, "Secret")];
      resolve(username && password ? { username, password } : undefined);
    });
    child.stdin?.on("error", () => undefined).end(key);
  });
}
