import { spawn } from "node:child_process";
import { once } from "node:events";
import { delimiter } from "node:path";
import { expect } from "chai";
import {
  findFreeLoadBalancerIp,
  loadBalancerIpAnnotation,
} from "../../../support/cluster/loadBalancer";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { Writers } from "../../../support/cluster/writers";
import {
  buildEngineEnv,
  EngineProject,
  getTestImageConfig,
} from "../../../support/engine/engineProject";
import { execInPod, readJsonPath, removeNamespace } from "../../../support/kubernetes/kubectl";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { findExecutableOnPath } from "../../../support/util/findExecutable";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import { Guests } from "../hosts/guests";
import { password } from "./sourceServer";

/** A stack that takes over a source, and the workstation on which `migrate` runs. */
export class Migration {
  readonly guests = new Guests((script) => this.run(script));
  private readonly printed: { readonly time: number; readonly text: string }[] = [];

  private constructor(
    readonly name: string,
    readonly project: EngineProject,
    /** The new front-end's address. */
    readonly address: string,
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  static async create(remains: Cleanup, name: string): Promise<Migration> {
    const project = await EngineProject.withFrontEnd(name, await getTestImageConfig());
    const address = requireInitialized(await findFreeLoadBalancerIp());
    project.setInput("expose", {
      type: "LoadBalancer",
      annotations: { [loadBalancerIpAnnotation]: address },
    });
    project.setInput("services", { ...lowCpuServices, ...coreServices, hem: lowCpuServices.hem });
    const bin = new TempDir(createTempDir());
    const key = bin.write("key", sampleKeys.openssh.privateKey, 0o600);
    const ssh = `${findExecutableOnPath("ssh", process.env) ?? "ssh"} -i ${key} -o UserKnownHostsFile=${bin.resolve("known")}`;
    bin.write(
      "ssh",
      `#!/bin/sh\nexec ${ssh} -o StrictHostKeyChecking=accept-new -o LogLevel=ERROR "$@"\n`,
      0o755,
    );
    const path = [bin.path, process.env["PATH"]].join(delimiter);
    remains.add(async () => {
      await project.remove(name);
      await removeNamespace(/staging\.(migration-\w+)/.exec(project.configText)?.[1] ?? name);
    });
    return new Migration(name, project, address, {
      ...process.env,
      ...buildEngineEnv(project.directory),
      PATH: path,
    });
  }

  /** Runs `migrate`, and returns its exit code and all output. Kills it and its children when it prints `killAt`. */
  async migrate(
    args: readonly string[],
    killAt?: string,
  ): Promise<{ code: number | null; output: string }> {
    const command = ["bin/cli/main.js", "migrate", ...args, "--stack", "test"];
    const child = spawn(process.execPath, command, {
      cwd: this.project.directory,
      env: this.env,
      detached: true,
    });
    let output = "";
    const onData = (data: Buffer): void => {
      const wasDue = killAt !== undefined && output.includes(killAt);
      output += data.toString();
      this.printed.push({ time: Date.now(), text: data.toString() });
      if (killAt !== undefined && !wasDue && output.includes(killAt)) {
        process.kill(-requireInitialized(child.pid), "SIGKILL");
      }
    };
    child.stdout.on("data", onData);
    child.stderr.on("data", onData);
    await once(child, "close");
    return { code: child.exitCode, output };
  }

  /** Runs a `migrate` that must succeed, and returns its output. */
  async succeed(...args: readonly string[]): Promise<string> {
    const { code, output } = await this.migrate(args);
    expect(code, output).to.equal(0);
    return output;
  }

  /** Returns the seconds between the last occurrences of two messages. */
  measureBetween(...messages: readonly [string, string]): number {
    const [start = NaN, end = NaN] = messages.map(
      (message) => this.printed.filter(({ text }) => text.includes(message)).at(-1)?.time,
    );
    return (end - start) / 1000;
  }

  /** Returns true once a rollback has begun to stop the front-end. */
  async isHeld(): Promise<boolean> {
    const path = "{.spec.template.spec.initContainers[*].env[*].name}";
    const variables = await readJsonPath(path, "statefulset", this.name, "-n", this.name);
    return variables.includes("OPENNEBULA_HANDED_BACK");
  }

  run(script: string): Promise<string> {
    return execInPod({ namespace: this.name, pod: `${this.name}-0`, container: "oned" }, script);
  }

  /**
   * Runs `move` while a client writes to whichever front-end answers. Expects every acknowledged write at `to`, and no jump in the
   * IDs. Returns the longest time without a write, in seconds.
   */
  async expectNoLostWrite(from: string, to: string, move: () => Promise<unknown>): Promise<number> {
    let hasMoved = false;
    const access = {
      password,
      get address(): string {
        return hasMoved || writers.failures % 2 === 1 ? to : from;
      },
    };
    const writers: Writers = new Writers(access, { interval: 500 });
    await writers.start();
    const start = Date.now();
    try {
      await move();
      hasMoved = true;
      await writers.advance(1);
    } finally {
      await writers.stop();
    }
    expect(await writers.findLost()).to.deep.equal([]);
    const ids = writers.acknowledged.map(({ id }) => Number(id));
    expect(new Set(ids).size, "IDs that were given once").to.equal(ids.length);
    expect(Math.max(...ids) - Math.min(...ids)).to.be.below(ids.length + writers.failures);
    return Math.max(...writers.listPausesSince(start));
  }
}
