import { execFile } from "node:child_process";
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
import type { Maker } from "../../lib/images/loadIntoCluster";
import { Failure } from "../../lib/util/errors";
import { findExecutable } from "../../lib/util/pulumiBinaries";
import { allMakers, makers } from "./clusterTools";

/** A cluster that this command has made. */
export interface MadeCluster {
  readonly maker: Maker;
  /** Its name has a number that nobody else gives, so a cluster of that name is this one. */
  readonly name: string;
  /** Its own kubeconfig, since the user's stays as it is. Empty until the cluster is made. */
  readonly kubeconfig: string;
}

/** The clusters that this command has made, each with a file that says so. */
export class MadeClusters {
  constructor(private readonly env: NodeJS.ProcessEnv) {}

  /** The cluster that an earlier demo made, or began to make. */
  get existing(): MadeCluster | undefined {
    const names = existsSync(this.folder) ? readdirSync(this.folder) : [];
    const found = names.flatMap((file) => {
      const [, maker, number = ""] = /^demo-([a-z0-9]+?)(-[0-9a-f]{8})?\.yaml$/.exec(file) ?? [];
      const known = allMakers.find((one) => one === maker);
      return known === undefined ? [] : [this.cluster(known, number)];
    });
    return found[0];
  }

  /** The command that could make one; undefined if none is installed. */
  get maker(): Maker | undefined {
    return allMakers.find((one) => findExecutable(one) !== undefined);
  }

  async make(maker: Maker): Promise<MadeCluster> {
    const made = this.cluster(maker, `-${randomBytes(4).toString("hex")}`);
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    // Written first: after a kill, the next command knows what to delete.
    writeFileSync(made.kubeconfig, "", { mode: 0o600 });
    writeFileSync(noteOf(made), String(process.pid));
    try {
      await this.run(made, makers[maker].make(made.name));
    } catch (error) {
      await this.remove(made).catch(() => undefined);
      throw error;
    } finally {
      rmSync(noteOf(made), { force: true });
    }
    return made;
  }

  /** True if a cluster is still there; its user may have deleted it. */
  async isThere(made: MadeCluster): Promise<boolean> {
    const names = await this.run(made, makers[made.maker].list);
    return names.split(/[\s",]+/).includes(made.name);
  }

  /** Deletes a cluster, if it is still there. */
  async remove(made: MadeCluster): Promise<void> {
    if (await this.isThere(made)) await this.run(made, removal(made));
    rmSync(made.kubeconfig, { force: true });
  }

  private get folder(): string {
    const { XDG_CONFIG_HOME, HOME } = this.env;
    return join(XDG_CONFIG_HOME || join(HOME ?? homedir(), ".config"), "opennebula-kubernetes");
  }

  private cluster(maker: Maker, number: string): MadeCluster {
    const kubeconfig = join(this.folder, `demo-${maker}${number}.yaml`);
    return { maker, name: `opennebula-demo${number}`, kubeconfig };
  }

  // All these commands write the cluster into the file that KUBECONFIG names.
  private run({ maker, kubeconfig }: MadeCluster, args: readonly string[]): Promise<string> {
    const env = { ...this.env, KUBECONFIG: kubeconfig };
    return new Promise((resolve, reject) => {
      execFile(findExecutable(maker) ?? maker, args, { env }, (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else if (error.code === "ENOENT") reject(new Error(missing(maker)));
        else reject(new Error(`${maker} can't do it: ${reasonIn(stderr) || error.message}`));
      });
    });
  }
}

function missing(maker: Maker): string {
  return `${maker} has made a cluster for the demo, and there is no ${maker} command any more; install it again, or choose another cluster with --context.`;
}

/** The file with the number of the process that makes a cluster. */
function noteOf({ kubeconfig }: MadeCluster): string {
  return `${kubeconfig}.process`;
}

/** Refuses to touch a cluster that a command in another terminal is making. */
export function refuseUnfinished(made: MadeCluster): void {
  const note = noteOf(made);
  // After a restart of the machine, another process may have the number.
  const isNew = existsSync(note) && Date.now() - statSync(note).mtimeMs < 900_000;
  if (isNew && runs(Number(readFileSync(note, "utf8")))) {
    throw new Failure("Another `demo` is making its cluster; try again when that has ended.");
  }
}

function runs(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** True once the command that makes a cluster has written how to log in. */
export function isWhole({ kubeconfig }: MadeCluster): boolean {
  return readFileSync(kubeconfig, "utf8").trim() !== "";
}

/** The words that delete a cluster. */
export function removal({ maker, name }: MadeCluster): readonly string[] {
  return makers[maker].remove(name);
}

/** The last line of what a command says of its failure, without the advice and the box with which minikube ends. */
function reasonIn(text: string): string {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.filter((line) => /^[^*│╭╰]/.test(line)).at(-1) ?? "";
}
