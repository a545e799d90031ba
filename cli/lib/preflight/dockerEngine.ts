import { execFile } from "node:child_process";
import { homedir } from "node:os";
import { promisify } from "node:util";
import { shell } from "../../../components/util";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { errorText } from "../util/errors";
import { type JsonObject, isObject, objectAt, textAt, valueAt } from "../util/json";
import { ok, fails, type Finding } from "./result";

/** State of the Docker engine. */
export interface Docker {
  readonly finding: Finding;
  /** Registries that it uses without TLS. */
  readonly insecure: readonly string[];
}

/** Asks the engine that Pulumi's provider for Docker connects to. */
export async function askDocker(
  builds: readonly ImageBuild[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<Docker> {
  if (builds.length === 0) {
    return { finding: ok("isn't needed: the stack builds no image."), insecure: [] };
  }
  try {
    const { host, server } = await findEngine(env);
    const info = await docker(host, "info", "{{json .}}");
    const registries = objectAt(info, "RegistryConfig", "IndexConfigs");
    const platform = `${textAt(server, "Os") ?? ""}/${textAt(server, "Arch") ?? ""}`;
    return {
      finding: ok(`engine ${textAt(server, "Version") ?? ""} for ${platform}.`),
      insecure: Object.keys(registries).filter(
        (name) => valueAt(registries, name, "Secure") === false,
      ),
    };
  } catch (error) {
    return { finding: fails(errorText(error)), insecure: [] };
  }
}

/** An engine that answers, with the variables by which the `docker` command finds it. */
interface Engine {
  readonly host: NodeJS.ProcessEnv;
  readonly server: JsonObject;
}

/** The provider ignores Docker's contexts: it asks DOCKER_HOST, or else the places of a local engine. */
async function findEngine(env: NodeJS.ProcessEnv): Promise<Engine> {
  const home = env["HOME"] ?? homedir();
  const places = [
    "/var/run/docker.sock",
    `${home}/.docker/run/docker.sock`,
    `${home}/.docker/desktop/docker.sock`,
  ];
  const isSet = Boolean(env["DOCKER_HOST"]) || process.platform === "win32";
  const hosts = isSet ? [env] : places.map((path) => ({ ...env, DOCKER_HOST: `unix://${path}` }));
  const reasons: string[] = [];
  for (const host of hosts) {
    try {
      return { host, server: await docker(host, "version", "{{json .Server}}") };
    } catch (error) {
      reasons.push(reasonOf(error));
    }
  }
  const context = isSet ? undefined : await contextHost(env);
  throw new Error(
    context === undefined
      ? `${reasons[0] ?? ""}, and this stack builds its image; install and start Docker, or set image.reference.`
      : `the engine of the current context answers, but Pulumi doesn't read Docker's contexts; run ${shell`export DOCKER_HOST=${context}`}.`,
  );
}

/** Address of the current context's engine; undefined if it doesn't answer. */
async function contextHost(env: NodeJS.ProcessEnv): Promise<string | undefined> {
  try {
    await docker(env, "version", "{{json .Server}}");
    return textAt(await docker(env, "context inspect", "{{json .Endpoints.docker}}"), "Host");
  } catch {
    return undefined;
  }
}

async function docker(
  env: NodeJS.ProcessEnv,
  command: string,
  format: string,
): Promise<JsonObject> {
  const args = [...command.split(" "), "--format", format];
  const { stdout } = await promisify(execFile)("docker", args, { env, timeout: 15_000 });
  const answer: unknown = JSON.parse(stdout);
  if (!isObject(answer)) throw new Error("no Docker engine answers");
  return answer;
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ("code" in error && error.code === "ENOENT") return "there is no docker command on PATH";
  const output = "stderr" in error ? String(error.stderr).trim().split("\n").at(-1) : "";
  return output ? `no engine answers (${output.replace(/\.$/, "")})` : error.message;
}
