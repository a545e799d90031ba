import type { Context } from "mocha";
import { getDockerSkipReason } from "../mocha/prerequisites";
import { skipBecause } from "../mocha/skip";
import {
  type CommandOptions,
  type CommandResult,
  runForOutput,
  runCommand,
} from "../util/runCommand";

/** The Docker client's command. */
export const dockerCommand = process.env["TEST_DOCKER"] ?? "docker";

const buildOptions = (input = "", seconds = 900): CommandOptions => {
  return { input, seconds, env: { DOCKER_BUILDKIT: "1", ...process.env } };
};

/** Runs the Docker client and returns its output, whatever its exit code. */
export const tryDocker = (
  args: readonly string[],
  ...optionArgs: Parameters<typeof buildOptions>
): Promise<CommandResult> => runCommand(dockerCommand, args, buildOptions(...optionArgs));

/** Runs the Docker client and returns its stdout. Throws if the command fails. */
export const docker = (args: readonly string[], input?: string): Promise<string> =>
  runForOutput(dockerCommand, args, buildOptions(input));

/** Skips the current test or suite if Docker is unavailable. */
export async function requireDocker(context: Context): Promise<void> {
  const reason = await getDockerSkipReason();
  if (reason !== undefined) skipBecause(context, reason);
}

export interface DockerBuildOptions {
  readonly context: string;
  readonly tag: string;
  readonly args: Readonly<Record<string, string>>;
}

/** Builds an image on the host network, where the tests serve the package repository. */
export async function buildImage(build: DockerBuildOptions): Promise<string> {
  const args = Object.entries(build.args).flatMap(([name, value]) => [
    "--build-arg",
    `${name}=${value}`,
  ]);
  const network = ["--network", "host"];
  await docker(["build", ...network, "--tag", build.tag, ...args, build.context]);
  return build.tag;
}
