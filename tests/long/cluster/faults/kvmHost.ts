import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Hypervisor } from "../../../../index";
import type { ExternalHost } from "../../../support/hosts/externalHost";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { runForOutput, runCommand } from "../../../support/util/runCommand";

const everywhere = "0.0.0.0/0";
const boot = join(__dirname, "..", "..", "..", "outside-host", "boot");

/** The hosts' OpenNebula driver. Their VMs are always emulated, but libvirt accepts KVM domains only with /dev/kvm. */
export const hostDriver = existsSync("/dev/kvm") ? "kvm" : "qemu";

/** The processes of a host that is powered on. */
interface Running {
  /** The PID of the parent of the host's init process. */
  readonly parent: string;
  readonly ended: Promise<unknown>;
}

/** A KVM host in Linux namespaces that runs real VMs. It can lose power, freeze, and lose its network or storage. */
export class KvmHost {
  /** Whether the host's BMC responds. */
  hasBmc = true;
  /** Whether the host is being powered off. */
  isPoweringOff = false;
  private running: Running | undefined;
  private undoSteps: (() => Promise<void>)[] = [];
  private isCutOff = false;

  constructor(
    readonly host: ExternalHost,
    /** The directory with the datastores that all hosts share. */
    private readonly shared: string,
    readonly uuid: string,
  ) {}

  get isOn(): boolean {
    return this.running !== undefined;
  }

  /** Returns the host's entry for the `hypervisors` argument. */
  toHypervisorArgs(): Hypervisor {
    return { ...this.host.toHypervisorArgs(), imDriver: hostDriver, vmDriver: hostDriver };
  }

  /** Powers the host on and waits for its SSH server. */
  async start(): Promise<void> {
    await this.restore();
    if (this.isOn) return;
    // A time namespace makes the host's uptime start at zero.
    const uptime = Math.floor(Number(readFileSync("/proc/uptime", "utf8").split(" ")[0]));
    const namespaces = [
      "--mount",
      "--propagation",
      "private",
      "--ipc",
      "--pid",
      "--fork",
      "--time",
    ];
    const command = ["unshare", ...namespaces, `--boottime=-${uptime}`, "--", "bash", boot];
    const child = this.host.spawn(...command, this.host.root, this.shared, this.uuid);
    reserveCpuShare(requireInitialized(child.pid));
    this.running = { parent: String(child.pid), ended: once(child, "exit") };
    await this.host.waitForSshd(child);
  }

  /** Cuts the power. When the promise resolves, all processes of the host have exited. */
  async powerOff(): Promise<void> {
    const { running } = this;
    if (running === undefined) return;
    this.isPoweringOff = true;
    if (!this.isCutOff) await this.loseNetwork();
    // Killing init ends the PID namespace, and then the parent exits.
    await runCommand("pkill", ["-KILL", "-P", running.parent]);
    await running.ended;
    this.running = undefined;
    this.isPoweringOff = false;
  }

  /** Suspends all processes and the network until `restore`. */
  async freeze(): Promise<void> {
    await this.loseNetwork();
    await this.signal("STOP", "-1");
    this.undoSteps.push(() => this.signal("CONT", "-1"));
  }

  /** Drops all traffic, or only that with these networks. */
  async loseNetwork(networks: readonly string[] = [everywhere]): Promise<void> {
    const blocks = networks.flatMap((network) => [
      this.host.block("INPUT", "-s", network),
      this.host.block("OUTPUT", "-d", network),
    ]);
    this.undoSteps.push(...(await Promise.all(blocks)));
    this.isCutOff ||= networks.includes(everywhere);
  }

  /** Makes the shared storage hang. */
  async loseStorage(): Promise<void> {
    const storage = await this.exec("pgrep", "-x", "bindfs");
    await this.signal("STOP", storage);
    this.undoSteps.push(() => this.signal("CONT", storage));
  }

  /** Undoes all faults except a power loss. */
  async restore(): Promise<void> {
    const undoSteps = this.undoSteps.reverse();
    this.undoSteps = [];
    this.isCutOff = false;
    for (const undo of undoSteps) await undo();
  }

  /** Signals processes on the host. Ignores failures, because the host may be fenced meanwhile. */
  private async signal(name: string, ...processes: string[]): Promise<void> {
    await this.exec("kill", `-${name}`, "--", ...processes).catch(() => undefined);
  }

  /** Runs a command on the host and returns its output. */
  async exec(...command: string[]): Promise<string> {
    const initPid = await runForOutput("pgrep", ["-P", requireInitialized(this.running).parent]);
    const target = ["--target", initPid.trim(), "--pid", "--mount", "--net"];
    const chroot = ["--", "chroot", this.host.root];
    return (await runForOutput("nsenter", [...target, ...chroot, ...command])).trim();
  }

  /** Lists the mounted NFS exports as SERVER:PATH. Reads them from fstab, because the stub client mounts a directory. */
  async listNfsMounts(): Promise<string[]> {
    const mounted = await this.runAsRoot(`findmnt --fstab -t nfs -rno SOURCE,TARGET |
      while read -r source target; do if mountpoint -q "$target"; then echo "$source"; fi; done`);
    return mounted.split("\n").filter(Boolean);
  }

  runAsRoot(script: string): Promise<string> {
    return this.exec("bash", "-ec", script);
  }
}

/** Gives the hosts the same CPU share as all pods. Real hosts have dedicated CPUs, but busy pods would starve these. */
function reserveCpuShare(process: number): void {
  const [pods = "", hypervisors = ""] = ["kubepods", "hypervisors"].map((name) =>
    join("/sys/fs/cgroup/cpu", name),
  );
  if (!existsSync(join(pods, "cpu.shares"))) return;
  mkdirSync(hypervisors, { recursive: true });
  writeFileSync(join(hypervisors, "cpu.shares"), readFileSync(join(pods, "cpu.shares")));
  writeFileSync(join(hypervisors, "cgroup.procs"), String(process));
}
