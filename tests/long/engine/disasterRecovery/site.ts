import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { coreServices, lowCpuServices, slowProbes } from "../../../support/cluster/replicaSettings";
import { buildEngineEnv, EngineProject } from "../../../support/engine/engineProject";
import { getTestImage } from "../../../support/image/testImage";
import {
  deleteNamespace,
  kubectl,
  removeNamespace,
  waitForJob,
} from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import { killSession } from "../../../support/util/processSession";
import type { CommandResult } from "../../../support/util/runCommand";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import { addServer, createDatastoreDirectory } from "../../cluster/faults/realCloud";

const monitoringSettings = [
  // Backups wait until OpenNebula has monitored their datastore, by default for up to 5 minutes.
  { file: "/etc/one/oned.conf", path: "MONITORING_INTERVAL_DATASTORE", value: "120" },
  // STATE_VM keeps its period, because the probe may report a stopped VM as running for three periods.
  ...slowProbes(170, "EXEC_VM", "MONITOR_VM", "MONITOR_HOST"),
];

/** A running CLI command. */
export interface RunningCommand {
  /** The CLI's process, which leads a session. */
  readonly process: ChildProcess;
  /** Returns stdout and stderr so far. */
  readonly readOutput: () => string;
  readonly ended: Promise<CommandResult>;
}

/** Waits until a command has printed a line, and throws if the command exits first. */
export async function waitForOutput(command: RunningCommand, pattern: RegExp): Promise<void> {
  const hasPrinted = () => {
    if (pattern.test(command.readOutput())) return Promise.resolve(true);
    if (command.process.exitCode === null) return Promise.resolve(false);
    throw new Error(`The command exited before it printed ${pattern}:\n${command.readOutput()}`);
  };
  await eventually(`the command prints ${pattern}`, hasPrinted, 1800);
}

/** Kills a command with its children, as canceling a CI job does. */
export async function kill(command: RunningCommand): Promise<void> {
  await killSession(requireInitialized(command.process.pid));
  await command.ended;
}

/** A data center: KVM hosts with local disks, and a Pulumi project with its state. */
export class Site {
  private isDestroyed = false;

  private constructor(
    readonly namespace: string,
    readonly project: EngineProject,
    readonly servers: readonly KvmHost[],
    private readonly remains: Cleanup,
  ) {}

  /** Starts the hosts and writes the stack configuration, with `args` as additional component arguments. */
  static async create(
    namespace: string,
    args: object,
    { hosts = 2, stack }: { hosts?: number; stack?: EngineProject } = {},
  ): Promise<Site> {
    const remains = new Cleanup();
    const servers = [];
    for (let number = 0; number < hosts; number++) {
      const server = await addServer(remains, number, createDatastoreDirectory());
      // Unpacking the host's image drops the capability that oneadmin needs to ping the guests.
      await server.exec("chmod", "u+s", "/bin/ping");
      servers.push(server);
    }
    const { reference, version } = await getTestImage();
    const config = Object.entries({
      name: "one",
      namespace,
      version,
      image: { reference },
      expose: { type: "LoadBalancer" },
      storage: { size: "2Gi" },
      services: { ...lowCpuServices, ...coreServices, onegate: { enabled: false } },
      hypervisors: servers.map((server) => server.toHypervisorArgs()),
      settings: monitoringSettings,
      startTimeoutSeconds: 1200,
      enrolment: { timeoutSeconds: 900 },
      ...args,
    }).map(([key, value]) => `  opennebula-kubernetes:${key}: ${JSON.stringify(value)}\n`);
    const project = stack ?? (await EngineProject.create("test"));
    project.configText += `config:\n${config.join("")}`;
    return new Site(namespace, project, servers, remains);
  }

  /** Starts a command of the CLI for this site's stack. */
  start(...args: string[]): RunningCommand {
    const { directory: cwd } = this.project;
    const env = { ...process.env, ...buildEngineEnv(cwd) };
    const command = [
      join(projectRoot, "bin", "cli", "main.js"),
      ...args,
      `--stack=${this.project.stack.name}`,
    ];
    const child = spawn(process.execPath, command, { cwd, env, detached: true });
    child.stdin.end();
    const output = { stdout: "", stderr: "" };
    child.stdout.on("data", (data: Buffer) => (output.stdout += data.toString()));
    child.stderr.on("data", (data: Buffer) => (output.stderr += data.toString()));
    const ended = once(child, "close").then(() => ({
      ...output,
      code: child.exitCode ?? undefined,
    }));
    return { process: child, readOutput: () => output.stdout + output.stderr, ended };
  }

  /** Runs a command of the CLI and returns its stdout. Throws if the command fails. */
  async run(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.start(...args).ended;
    if (code !== 0) throw new Error(`${args.join(" ")} exited with ${code}:\n${stdout}\n${stderr}`);
    return stdout;
  }

  /** Runs a script as oneadmin in the front-end's pod, and returns its stdout. */
  async exec(script: string, input = ""): Promise<string> {
    const target = ["exec", "-i", "-n", this.namespace, "svc/one", "-c", "sshd"];
    return (await kubectl([...target, "--", "bash", "-c", script], { input, seconds: 900 })).trim();
  }

  /** Runs a CronJob of the front-end now. Throws if the Job fails. */
  async runJob(cronJob: string, name: string): Promise<void> {
    await kubectl(["create", "job", "-n", this.namespace, `--from=cronjob/one-${cronJob}`, name]);
    await this.waitForJob(name);
  }

  /** Waits for a Job of the front-end. Throws if the Job fails. */
  async waitForJob(name: string): Promise<void> {
    const job = ["-n", this.namespace, `job/${name}`];
    // Backing up 12 VMs can take longer than `waitForJob` waits.
    const ended = "--for=jsonpath={.status.conditions[?(@.status=='True')].type}";
    await kubectl(["wait", ...job, ended, "--timeout=1800s"], { seconds: 1810 });
    await waitForJob(this.namespace, name);
  }

  /** Deletes the namespace, and waits until it is gone. */
  async removeNamespace(): Promise<void> {
    await deleteNamespace(this.namespace);
  }

  /** Deletes the hosts with their disks, the namespace with its volumes, and the project with its state. */
  async destroy(): Promise<void> {
    if (this.isDestroyed) return;
    await removeNamespace(this.namespace);
    await this.remains.run();
    this.isDestroyed = true;
    rmSync(this.project.directory, { recursive: true, force: true });
    await deleteNamespace(this.namespace);
  }
}
