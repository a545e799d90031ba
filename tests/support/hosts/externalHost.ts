import { type ChildProcessByStdio, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { buildHypervisorImage } from "../image/auxiliaryImages";
import { dockerCommand, docker } from "../image/docker";
import { projectRoot } from "../projectFiles";
import { eventually } from "../util/eventually";
import { runForOutput, runCommand, type CommandResult } from "../util/runCommand";
import { getTestbedCommand, runTestbed } from "./testbed";

const oneadminUid = 9869;
const home = "/var/lib/one";

type Spawned = ChildProcessByStdio<null, Readable, Readable>;

/** A host outside the cluster: a network namespace and the root file system of an image. */
export class ExternalHost {
  private constructor(
    readonly name: string,
    readonly address: string,
    /** The directory that is the host's root file system. */
    readonly root: string,
  ) {}

  /**
   * Adds a host. With `hasFiles`, it has an SSH server and, if real packages are configured, OpenNebula's node package.
   * Otherwise it only provides an IP address.
   */
  static async add(hasFiles = true): Promise<ExternalHost> {
    const name = `kvm-${randomBytes(3).toString("hex")}`;
    const root = hasFiles ? await unpackImage() : "";
    await runTestbed("host", "add", name);
    const line = (await runTestbed("host", "list"))
      .split("\n")
      .find((entry) => entry.startsWith(`${name} `));
    return new ExternalHost(name, line?.split(" ")[1] ?? "", root);
  }

  /** Writes a file in oneadmin's home directory, owned by oneadmin. */
  write(path: string, content: string): void {
    const file = join(this.root, home, path);
    fs.writeFileSync(file, content);
    fs.chmodSync(file, 0o600);
    fs.chownSync(file, oneadminUid, oneadminUid);
  }

  /** Starts sshd and, if installed, libvirt. Both stop when the host is removed. */
  async startSshd(): Promise<void> {
    // Generate only an Ed25519 key, because an RSA key costs a second of CPU time.
    const key = "/etc/ssh/ssh_host_ed25519_key";
    const generateKey = `[ -e ${key} ] || ssh-keygen -q -t ed25519 -N '' -f ${key}`;
    await this.runAsRoot(generateKey);
    // The mounts are private to this process and disappear with it.
    const script = `mount --bind /dev "$1/dev" && mount -t proc proc "$1/proc" && mount -t sysfs sysfs "$1/sys" &&
      if [ -e "$1/usr/sbin/libvirtd" ]; then chroot "$1" virtlogd -d && chroot "$1" libvirtd -d; fi &&
      exec chroot "$1" /usr/sbin/sshd -D -e`;
    const isolated = ["unshare", "--mount", "--propagation", "private", "sh", "-c", script];
    await this.waitForSshd(this.spawn(...isolated, "sh", this.root));
  }

  /** Waits until the process `server` accepts SSH connections. */
  async waitForSshd(server: Spawned): Promise<void> {
    let stderr = "";
    server.stderr.on("data", (data: Buffer) => (stderr += data.toString()));
    await eventually(`the SSH server of ${this.name} accepts connections`, async () => {
      const exit = server.exitCode ?? server.signalCode;
      if (exit !== null) {
        throw new Error(`The SSH server of ${this.name} exited with ${exit}:\n${stderr}`);
      }
      return (await this.listUnreachablePorts(this.address, [22])).length === 0;
    });
  }

  /** Runs a command on the host as oneadmin. */
  run(command: string): Promise<CommandResult> {
    const user = ["--userspec", `${oneadminUid}:${oneadminUid}`, this.root];
    const shell = ["env", `HOME=${home}`, "bash", "-c", `cd && ${command}`];
    return this.exec("chroot", ...user, ...shell);
  }

  /** Runs a command on the host as root. Throws if the command fails. */
  async runAsRoot(command: string): Promise<void> {
    const { code, stderr } = await this.exec("chroot", this.root, "bash", "-c", command);
    if (code !== 0) throw new Error(`${this.name}: ${stderr}`);
  }

  /** Lists the TCP ports that the host cannot connect to. */
  async listUnreachablePorts(address: string, ports: readonly number[]): Promise<number[]> {
    const probe = 'timeout 5 bash -c "</dev/tcp/$1/$port" 2>/dev/null || echo $port';
    const script = `for port in "\${@:2}"; do ${probe} & done; wait`;
    const { stdout } = await this.exec("bash", "-c", script, "bash", address, ...ports.map(String));
    return stdout.split("\n").filter(Boolean).map(Number);
  }

  /** Adds an entry to the host's /etc/hosts. */
  addHostsEntry(name: string, address: string): void {
    fs.appendFileSync(join(this.root, "etc", "hosts"), `${address} ${name}\n`);
  }

  /** Reads the public SSH host key, which exists after `startSshd`. */
  readHostKey(): string {
    return fs.readFileSync(join(this.root, "etc/ssh/ssh_host_ed25519_key.pub"), "utf8").trim();
  }

  /** Returns the host's entry for the `hypervisors` argument. Call `startSshd` first. */
  toHypervisorArgs(name = this.name): { name: string; address: string; sshHostKey: string } {
    return { name, address: this.address, sshHostKey: this.readHostKey() };
  }

  /** Drops matching packets in an iptables chain, and returns a function that removes the rule. */
  async block(chain: string, ...match: string[]): Promise<() => Promise<void>> {
    const rule = (action: string) =>
      this.exec("iptables", "-w", action, chain, ...match, "-j", "DROP");
    const { code, stderr } = await rule("-I");
    if (code !== 0) throw new Error(`${this.name}: ${stderr}`);
    return async () => {
      await rule("-D");
    };
  }

  /** Starts a local program in the host's network namespace. Removing the host kills the program. */
  spawn(...command: string[]): Spawned {
    const args = ["host", "exec", this.name, "--", ...command];
    return spawn(getTestbedCommand(), args, { stdio: ["ignore", "pipe", "pipe"] });
  }

  /**
   * Runs a program from tests/outside-host in the host's network namespace, and calls `onLine` for each line of output.
   */
  async runProgram(
    name: string,
    args: readonly string[],
    onLine: (line: string) => void,
  ): Promise<void> {
    const script = join(projectRoot, "tests", "outside-host", `${name}.ts`);
    const child = this.spawn(process.execPath, "--import", require.resolve("tsx"), script, ...args);
    createInterface(child.stdout).on("line", onLine);
    const closed = once(child, "close") as Promise<[number | null]>;
    const [stderr, [code]] = await Promise.all([text(child.stderr), closed]);
    if (code !== 0) throw new Error(`${name} failed: ${stderr}`);
  }

  /** Sends a message as one datagram or over a new TCP connection. */
  async send(
    address: string,
    port: number,
    message: string | Buffer,
    protocol: "udp" | "tcp" = "udp",
  ): Promise<void> {
    // dd collects the message, so that it leaves in one write.
    const script = `base64 -d <<<"$1" | dd bs=64k iflag=fullblock >/dev/${protocol}/${address}/${port}`;
    await this.exec("bash", "-c", script, "bash", Buffer.from(message).toString("base64"));
  }

  async remove(): Promise<void> {
    await runTestbed("host", "rm", this.name);
    if (this.root !== "") await removeRoot(this.root);
  }

  /** Runs a local program in the host's network namespace. */
  exec(...command: string[]): Promise<CommandResult> {
    return runCommand(getTestbedCommand(), ["host", "exec", this.name, "--", ...command], {
      seconds: 60,
    });
  }
}

/** Unpacks the hypervisor image into a tmpfs, because writing and deleting so many files on disk is slow. */
async function unpackImage(): Promise<string> {
  const container = (await docker(["create", await buildHypervisorImage(), "true"])).trim();
  const root = fs.mkdtempSync(join(tmpdir(), "outside-host-"));
  try {
    // sshd requires a root directory that only root can write to.
    await runForOutput("mount", ["-t", "tmpfs", "-o", "mode=755,size=2g", "outside-host", root]);
    const unpack = '"$1" export "$2" | tar -x -C "$3" && chmod 755 "$3"';
    await runForOutput("bash", [
      "-o",
      "pipefail",
      "-c",
      unpack,
      "bash",
      dockerCommand,
      container,
      root,
    ]);
    return root;
  } finally {
    await docker(["rm", container]);
  }
}

async function removeRoot(root: string): Promise<void> {
  await runForOutput("umount", ["--lazy", root]);
  fs.rmdirSync(root);
}
