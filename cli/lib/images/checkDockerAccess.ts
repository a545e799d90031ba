import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import type { ProcessRunner } from "../pulumi/cli/subprocess";
import { getErrorMessage } from "../util/errors";

/** Returns the error code of accessing a file, such as "EACCES", or undefined if the access is allowed. */
type Access = (path: string, mode: number) => unknown;

/** Returns why the Docker engine can't be used and how to fix that, or undefined if the engine responds. */
export async function findDockerProblem(
  runner: Pick<ProcessRunner, "output">,
  env: NodeJS.ProcessEnv,
  access: Access = tryAccess,
): Promise<string | undefined> {
  try {
    await runner.output("docker", "version", "--format", "{{.Server.Version}}");
    return undefined;
  } catch (error) {
    const executable = process.platform === "win32" ? "docker.exe" : "docker";
    const isInstalled = (env["PATH"] ?? "")
      .split(delimiter)
      .filter((directory) => directory !== "")
      .some((directory) => access(join(directory, executable), constants.X_OK) === undefined);
    if (!isInstalled) {
      return "Docker isn't installed. Install it (https://docs.docker.com/engine/install/).";
    }
    const [, socket] = /^unix:\/\/(.+)/.exec(env["DOCKER_HOST"] || defaultHost) ?? [];
    if (socket !== undefined && access(socket, constants.W_OK) === "EACCES") {
      return `You don't have permission to use Docker's socket ${socket}. Run \`sudo usermod -aG docker $USER\`, then log out and log in again.`;
    }
    return `The Docker engine doesn't answer (${getErrorMessage(error)}). Start Docker Desktop, or run \`sudo systemctl start docker\`.`;
  }
}

const defaultHost = "unix:///var/run/docker.sock";

function tryAccess(path: string, mode: number): unknown {
  try {
    accessSync(path, mode);
    return undefined;
  } catch (error) {
    return error instanceof Error && "code" in error ? error.code : error;
  }
}
