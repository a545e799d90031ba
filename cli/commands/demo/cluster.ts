import { randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type { LocalClusterTool } from "../../lib/images/delivery";
import { isNotOnPath, ProcessRunner } from "../../lib/pulumi/cli/subprocess";
import { UsageError, tryOrUndefined } from "../../lib/util/errors";
import { findExecutable } from "../../lib/util/executables";

export interface DemoCluster {
  readonly tool: LocalClusterTool;
  /** Name of the cluster. A random suffix keeps it from matching one of the user's clusters. */
  readonly name: string;
  /** Path of a dedicated kubeconfig, which leaves the user's unchanged. The file is empty until the cluster exists. */
  readonly kubeconfig: string;
}

/** Creates and deletes the demo's clusters. Each cluster's kubeconfig file records that it exists. */
export class DemoClusterStore {
  constructor(private readonly env: NodeJS.ProcessEnv) {}

  /** The cluster that an earlier `demo` created, or began to create. */
  get existing(): DemoCluster | undefined {
    const names = existsSync(this.directory) ? readdirSync(this.directory) : [];
    const found = names.flatMap((file) => {
      const [, name, suffix = ""] = /^demo-([a-z0-9]+?)(-[0-9a-f]{8})?\.yaml$/.exec(file) ?? [];
      const tool = clusterTools.find((candidate) => candidate === name);
      return tool === undefined ? [] : [this.describeCluster(tool, suffix)];
    });
    return found[0];
  }

  /** The first installed tool that can create a cluster. */
  get installedTool(): LocalClusterTool | undefined {
    return clusterTools.find((candidate) => findExecutable(candidate) !== undefined);
  }

  async create(tool: LocalClusterTool): Promise<DemoCluster> {
    const cluster = this.describeCluster(tool, `-${randomBytes(4).toString("hex")}`);
    mkdirSync(this.directory, { recursive: true, mode: 0o700 });
    // Write the kubeconfig file before creating the cluster, so that the next run can clean up after a kill.
    writeFileSync(cluster.kubeconfig, "", { mode: 0o600 });
    writeFileSync(getPidFile(cluster), String(process.pid));
    try {
      await this.run(cluster, clusterToolCommands[tool].create(cluster.name));
    } catch (error) {
      await this.remove(cluster).catch(() => undefined);
      throw error;
    } finally {
      rmSync(getPidFile(cluster), { force: true });
    }
    return cluster;
  }

  /** Returns true if the cluster still exists. The user may have deleted it. */
  async exists(cluster: DemoCluster): Promise<boolean> {
    const names = await this.run(cluster, clusterToolCommands[cluster.tool].list);
    return names.split(/[\s",]+/).includes(cluster.name);
  }

  /** Deletes a cluster if it exists, and its kubeconfig. */
  async remove(cluster: DemoCluster): Promise<void> {
    if (await this.exists(cluster)) await this.run(cluster, getDeleteArgs(cluster));
    rmSync(cluster.kubeconfig, { force: true });
  }

  private get directory(): string {
    const { XDG_CONFIG_HOME, HOME } = this.env;
    return join(XDG_CONFIG_HOME || join(HOME ?? homedir(), ".config"), "opennebula-kubernetes");
  }

  private describeCluster(tool: LocalClusterTool, suffix: string): DemoCluster {
    const kubeconfig = join(this.directory, `demo-${tool}${suffix}.yaml`);
    return { tool, name: `opennebula-demo${suffix}`, kubeconfig };
  }

  // kind, k3d and minikube all write the new cluster's context to the file in KUBECONFIG.
  private async run({ tool, kubeconfig }: DemoCluster, args: readonly string[]): Promise<string> {
    const env = { ...this.env, KUBECONFIG: kubeconfig };
    const { code, stdout, stderr } = await new ProcessRunner({ env })
      .capture(findExecutable(tool) ?? tool, args)
      .catch((error: unknown) => {
        throw isNotOnPath(error) ? new Error(describeMissingTool(tool)) : error;
      });
    if (code === 0) return stdout;
    throw new Error(`${tool} failed: ${extractFailureReason(stderr) || `exit code ${code}`}`);
  }
}

function describeMissingTool(tool: LocalClusterTool): string {
  return `The demo's cluster was created with ${tool}, which is no longer on PATH. Install it again, or choose another cluster with --context.`;
}

/** Returns the file with the PID of the process that is creating the cluster. */
function getPidFile({ kubeconfig }: DemoCluster): string {
  return `${kubeconfig}.process`;
}

/** Rejects if another `demo` process is still creating the cluster. */
export function checkNotBeingCreated(cluster: DemoCluster): void {
  const pidFile = getPidFile(cluster);
  // Ignore an old PID file, because PIDs are reused after a reboot.
  const isRecent = existsSync(pidFile) && Date.now() - statSync(pidFile).mtimeMs < 900_000;
  const pid = isRecent ? Number(readFileSync(pidFile, "utf8")) : undefined;
  if (pid !== undefined && tryOrUndefined(() => process.kill(pid, 0))) {
    throw new UsageError(
      "DemoInProgress",
      "Another `demo` is creating its cluster. Try again when it has finished.",
    );
  }
}

/** Returns true once the tool has written the cluster's kubeconfig. */
export function isCreated({ kubeconfig }: DemoCluster): boolean {
  return readFileSync(kubeconfig, "utf8").trim() !== "";
}

export function getDeleteArgs({ tool, name }: DemoCluster): readonly string[] {
  return clusterToolCommands[tool].remove(name);
}

/** Returns the last line of a tool's error output, ignoring the hints and the box that minikube appends. */
function extractFailureReason(text: string): string {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.filter((line) => /^[^*│╭╰]/.test(line)).at(-1) ?? "";
}

/** Arguments with which a tool creates, lists and deletes a local cluster. */
interface ToolCommands {
  readonly create: (name: string) => readonly string[];
  readonly list: readonly string[];
  readonly remove: (name: string) => readonly string[];
}

const clusterToolCommands: Readonly<Record<LocalClusterTool, ToolCommands>> = {
  kind: {
    create: (name) => ["create", "cluster", "--name", name],
    list: ["get", "clusters"],
    remove: (name) => ["delete", "cluster", "--name", name],
  },
  k3d: {
    create: (name) => ["cluster", "create", name],
    list: ["cluster", "list"],
    remove: (name) => ["cluster", "delete", name],
  },
  minikube: {
    create: (name) => ["start", "--profile", name],
    list: ["profile", "list", "--output", "json"],
    remove: (name) => ["delete", "--profile", name],
  },
};

const clusterTools: readonly LocalClusterTool[] = ["kind", "k3d", "minikube"];
