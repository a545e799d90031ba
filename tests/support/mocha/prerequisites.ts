import { listMissingTools } from "../tools/toolbox";
import { findExecutableOnPath, listExecutablesOnPath } from "../util/findExecutable";
import { runCommand } from "../util/runCommand";

/** The reason why a test can't run on this machine, or undefined if it can. */
export type SkipReason = string | undefined;

/** Returns the registry for test images. Setting one also permits the tests to modify the current cluster. */
export function getTestRegistry(): string | undefined {
  const configured =
    process.env["OPENNEBULA_TEST_REGISTRY"] ?? process.env["TESTBED_REGISTRY"] ?? "";
  return configured === "" ? undefined : configured;
}

function getLastLine(text: string): string {
  return text.trim().split("\n").at(-1) ?? "";
}

async function checkCommand(
  command: string,
  args: readonly string[],
  failure: string,
): Promise<SkipReason> {
  const found = findExecutableOnPath(command, process.env);
  if (found === undefined) return `${command} is not on PATH`;
  const result = await runCommand(found, args, { seconds: 15 });
  return result.code === 0 ? undefined : `${failure} (${getLastLine(result.stderr)})`;
}

// Docker 20 and earlier include BuildKit in the client. Docker 23 and later need the buildx plugin.
async function supportsBuildKit(client: string): Promise<boolean> {
  const { code, stdout } = await runCommand(client, ["--version"]);
  if (code !== 0) {
    return false;
  }
  const major = Number(/version (\d+)/.exec(stdout)?.[1] ?? "0");
  return major < 23 || (await runCommand(client, ["buildx", "version"])).code === 0;
}

/** Returns the first Docker client on PATH that supports BuildKit. */
export async function findDockerClient(): Promise<string | undefined> {
  const configured = process.env["TEST_DOCKER"];
  for (const client of configured === undefined
    ? listExecutablesOnPath("docker", process.env)
    : [configured]) {
    if (await supportsBuildKit(client)) {
      return client;
    }
  }
  return undefined;
}

export async function getDockerSkipReason(): Promise<SkipReason> {
  const client = await findDockerClient();
  if (client === undefined) {
    return "no docker command on PATH supports BuildKit (Docker 23 and later need the buildx plugin)";
  }
  const { code, stderr } = await runCommand(client, ["version"], { seconds: 15 });
  return code === 0
    ? checkLevelTools()
    : `the Docker engine is unreachable (${getLastLine(stderr)})`;
}

/** Checks for the tools that issue certificates and, without real OpenNebula packages, build the stubs. */
function checkLevelTools(): SkipReason {
  const stubTools = process.env["OPENNEBULA_TEST_REPOSITORY"] ? [] : ["dpkg-deb", "gpg"];
  const missing = listMissingTools(["bash", "openssl", ...stubTools]);
  return missing.length === 0 ? undefined : `missing ${missing.join(", ")}`;
}

export async function getClusterSkipReason(): Promise<SkipReason> {
  if (getTestRegistry() === undefined) {
    return "OPENNEBULA_TEST_REGISTRY is not set. Setting it allows the tests to modify the cluster of the current kubeconfig context";
  }
  return (
    (await checkCommand(
      "kubectl",
      ["get", "--raw", "/version", "--request-timeout=10s"],
      "the cluster of the current kubeconfig context is unreachable",
    )) ?? getDockerSkipReason()
  );
}

/**
 * CI compiles Pulumi while other tests run. OPENNEBULA_TEST_ENGINE is a command that waits for it and prints the new
 * PATH.
 */
async function waitForEngineBuild(): Promise<SkipReason> {
  const command = process.env["OPENNEBULA_TEST_ENGINE"];
  if (command === undefined) return undefined;
  const { code, stdout, stderr } = await runCommand("bash", ["-c", command], { seconds: 2700 });
  if (code !== 0) return `the Pulumi engine failed to build (${getLastLine(stderr)})`;
  process.env["PATH"] = stdout.trim();
  return undefined;
}

export async function getEngineSkipReason(): Promise<SkipReason> {
  return (
    (await waitForEngineBuild()) ??
    (await checkCommand("pulumi", ["version"], "the Pulumi CLI failed to start")) ??
    getClusterSkipReason()
  );
}
