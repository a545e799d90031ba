import { homedir } from "node:os";
import * as v from "valibot";
import { shell } from "../../../components/util";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { isNotOnPath, ProcessRunner } from "../pulumi/cli/subprocess";
import { getErrorMessage } from "../util/errors";
import { isObject } from "../util/json";
import { checkShape, maybe, maybeString, recordOf, type Shape, stringOrEmpty } from "../util/shape";
import { pass, fail, type PreflightFinding } from "./check";

export interface DockerCheck {
  readonly finding: PreflightFinding;
  /** The registries that Docker accesses without TLS. */
  readonly insecure: readonly string[];
}

const serverShape = v.object({ Version: stringOrEmpty, Os: stringOrEmpty, Arch: stringOrEmpty });
const infoShape = v.object({
  RegistryConfig: maybe(
    v.object({ IndexConfigs: recordOf(v.object({ Secure: maybe(v.boolean()) })) }),
  ),
});
const endpointShape = v.object({ Host: maybeString });

/** Checks the Docker engine that Pulumi's Docker provider connects to. */
export async function checkDocker(
  builds: readonly ImageBuild[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<DockerCheck> {
  if (builds.length === 0) {
    return { finding: pass("Not needed: the stack builds no image."), insecure: [] };
  }
  try {
    const { host, server } = await findEngine(env);
    const info = await queryDocker(host, "info", "{{json .}}", infoShape);
    const registries = info.RegistryConfig?.IndexConfigs ?? {};
    return {
      finding: pass(`Engine ${server.Version} for ${server.Os}/${server.Arch}.`),
      insecure: Object.keys(registries).filter((name) => registries[name]?.Secure === false),
    };
  } catch (error) {
    return { finding: fail(getErrorMessage(error)), insecure: [] };
  }
}

/** Finds a running engine as the provider does: by DOCKER_HOST or the default sockets, ignoring Docker contexts. */
async function findEngine(env: NodeJS.ProcessEnv) {
  const home = env["HOME"] ?? homedir();
  const sockets = [
    "/var/run/docker.sock",
    `${home}/.docker/run/docker.sock`,
    `${home}/.docker/desktop/docker.sock`,
  ];
  const isSet = Boolean(env["DOCKER_HOST"]) || process.platform === "win32";
  const hosts = isSet ? [env] : sockets.map((path) => ({ ...env, DOCKER_HOST: `unix://${path}` }));
  const reasons: string[] = [];
  for (const host of hosts) {
    try {
      return { host, server: await queryDocker(host, "version", "{{json .Server}}", serverShape) };
    } catch (error) {
      reasons.push(getErrorMessage(error));
    }
  }
  const context = isSet ? undefined : await getContextHost(env);
  throw new Error(
    context === undefined
      ? `This stack builds its image, but ${reasons[0] ?? ""}. Install and start Docker, or set image.reference.`
      : `The current Docker context has a running engine, but Pulumi ignores Docker contexts. Run ${shell`export DOCKER_HOST=${context}`}.`,
  );
}

/** Returns the engine address of the current Docker context, or undefined if that engine doesn't respond. */
async function getContextHost(env: NodeJS.ProcessEnv): Promise<string | undefined> {
  try {
    await queryDocker(env, "version", "{{json .Server}}", serverShape);
    const endpoint = await queryDocker(
      env,
      "context inspect",
      "{{json .Endpoints.docker}}",
      endpointShape,
    );
    return endpoint.Host;
  } catch {
    return undefined;
  }
}

async function queryDocker<T>(
  env: NodeJS.ProcessEnv,
  command: string,
  format: string,
  shape: Shape<T>,
): Promise<T> {
  const args = [...command.split(" "), "--format", format];
  const runner = new ProcessRunner({ env }, AbortSignal.timeout(15_000));
  const { code, stdout, stderr } = await runner.capture("docker", args).catch((error: unknown) => {
    if (isNotOnPath(error)) throw new Error("docker was not found on PATH");
    return { code: 1, stdout: "", stderr: getErrorMessage(error) };
  });
  const result: unknown = code === 0 && JSON.parse(stdout);
  if (isObject(result)) return checkShape(shape, result, "the Docker engine's response");
  const reason = stderr.trim().split("\n").at(-1)?.replace(/\.$/, "");
  throw new Error(`no Docker engine responds${reason ? ` (${reason})` : ""}`);
}
