import { describePlugins } from "../support/engine/plugins";
import { getConfiguredRepository } from "../support/image/packageRepository";
import { getTestRegistry } from "../support/mocha/prerequisites";
import { findExecutableOnPath } from "../support/util/findExecutable";
import { runCommand } from "../support/util/runCommand";
import type { Shard } from "./shards";

/** What a shard ran with. */
export interface Versions {
  /** The kind of OpenNebula packages. `none` if the shard builds no image. */
  packages: "real" | "stub" | "none";
  versions: Record<string, string | undefined>;
  /** For the `engine` level: the version of each real provider and of the language host, or else "stub" or "missing". */
  plugins?: Record<string, string>;
}

// A run that has lost its cluster or lacks a tool must still be recorded as failed.
async function readVersion(command: string, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await runCommand(
    findExecutableOnPath(command, process.env) ?? command,
    args,
    {
      seconds: 30,
    },
  );
  const version = /\bv(\d+\.\d+\.\d+)/.exec(stdout)?.[1];
  if (version === undefined) process.stderr.write(`${command} reported no version. ${stderr}\n`);
  return version ?? "unknown";
}

/** Returns the versions of the software that a shard's level uses. */
export async function describeVersions({ specs }: Shard): Promise<Versions> {
  const level = specs[0]?.split("/")[0];
  const { node } = process.versions;
  if (level === "component") return { packages: "none", versions: { node } };
  const repository = getConfiguredRepository();
  const hasCluster = level !== "image" && getTestRegistry() !== undefined;
  return {
    packages: repository === undefined ? "stub" : "real",
    versions: {
      node,
      opennebula: repository?.version,
      formerOpennebula: repository && process.env["OPENNEBULA_TEST_FORMER_VERSION"],
      kubernetes: hasCluster ? await readVersion("kubectl", "get", "--raw", "/version") : undefined,
      pulumi: level === "engine" ? await readVersion("pulumi", "version") : undefined,
    },
    plugins: level === "engine" ? await describePlugins() : undefined,
  };
}
