import { chmodSync, readFileSync } from "node:fs";
import { expect } from "chai";
import {
  type HostSetupOptions,
  buildHostSetupScript,
  buildPackageInstallScript,
} from "../../../components/hypervisors/hostSetup";
import { useTools } from "../mocha/tools";
import { resolveOutput } from "../pulumi/sdkInternals";
import { type CommandResult, runCommand } from "../util/runCommand";
import { useTempDir } from "../util/tempDir";

const keys = { inUse: { publicKey: "" }, valid: ["ssh-rsa AAAAfirst", "ssh-ed25519 AAAAsecond"] };

const packages: HostSetupOptions = {
  version: "7.4.1",
  packageRepository: "https://mirror.example.net/it's one/",
  packageKey: "https://mirror.example.net/repo2.key",
  timeoutSeconds: 300,
};

/** A stub command that records its call, then sources the file with its name in does/. */
const stubCommand = `#!/bin/sh
name=\${0##*/}
echo "$name $*" >>"$FOLDER/calls"
[ ! -e "$FOLDER/does/$name" ] || . "$FOLDER/does/$name"
`;

/** A script that creates the libvirt configuration, as installing OpenNebula's packages does. */
export const installLibvirtScript = `mkdir -p "$FOLDER/etc/libvirt" && touch "$FOLDER/etc/libvirt/libvirtd.conf"`;

const commands = [
  "apt-get",
  "apt-cache",
  "apt-mark",
  "apt-helper",
  "dpkg",
  "dpkg-query",
  "dnf",
  "rpm",
  "crb",
  "chown",
  "systemctl",
  "id",
  "install",
  "sleep",
  "df",
  "systemd-detect-virt",
  "modprobe",
  "usermod",
  "sanlock",
  "setsebool",
  "virsh",
  "apparmor_parser",
  "dpkg-divert",
  "pgrep",
  "ps",
];

/** Runs the hypervisor setup script in a temporary directory, with stubs for the commands that modify the system. */
export class HostSetupSandbox {
  constructor() {
    useTools("bash");
  }

  readonly directory = useTempDir();

  /**
   * Creates a fresh host. `system` is "ID VERSION" from os-release, and `behaviors` maps stub commands to shell code.
   */
  create(system: string, behaviors: Readonly<Record<string, string>> = {}): void {
    for (const name of commands) {
      this.directory.write(`bin/${name}`, stubCommand);
      chmodSync(this.directory.resolve(`bin/${name}`), 0o755);
    }
    const scripts = {
      id: "echo 0",
      install: `for last; do :; done; mkdir -p "$last"`,
      "apt-helper": `for last; do :; done; echo "-----BEGIN PGP PUBLIC KEY BLOCK-----" >"$last"`,
      "apt-get": `case "$*" in *node-kvm) ${installLibvirtScript} ;; esac`,
      ...behaviors,
    };
    for (const [name, action] of Object.entries(scripts)) {
      this.directory.write(`does/${name}`, action);
    }
    const [id = "", version = ""] = system.split(" ");
    this.directory.write(
      "etc/os-release",
      `ID=${id}\nVERSION_ID="${version}"\nVERSION="not ours"\n`,
    );
    const directories = [
      "etc/apt/sources.list.d",
      "etc/apt/preferences.d",
      "etc/yum.repos.d",
      "home",
    ];
    for (const directory of [...directories, "run/systemd/system"]) {
      this.directory.write(`${directory}/.keep`);
    }
  }

  /** Runs the complete setup script. */
  private async run(
    overrides: Partial<HostSetupOptions> = {},
    hostname = "one.example.net",
  ): Promise<CommandResult> {
    const secrets = { ssh: keys, host: { ...keys, valid: ["ssh-ed25519 AAAAhost"] } };
    const script = await resolveOutput(
      buildHostSetupScript({ ...packages, ...overrides }, { hostname } as never, secrets as never),
    );
    return this.execute(script);
  }

  private execute(script: string): Promise<CommandResult> {
    const relocated = script
      .replaceAll(/(?<![\w"'])\/(etc|run|sys|usr\/lib\/libvirt)\//g, `${this.directory.path}/$1/`)
      .replaceAll("/usr/lib/apt/", "")
      .replaceAll("/dev/watchdog", this.directory.resolve("dev/watchdog"))
      // Shorten the 10-minute timeout, because each call of the `sleep` stub still starts a process.
      .replace("patience=600", "patience=120")
      .replaceAll("~oneadmin", this.directory.resolve("home"));
    const env = {
      FOLDER: this.directory.path,
      PATH: `${this.directory.resolve("bin")}:${process.env["PATH"] ?? ""}`,
    };
    // Pass the script on stdin, as ssh does. "whole" is printed only if no command consumed stdin.
    return runCommand("sh", ["-s"], { env, input: `${relocated}\necho whole\n` });
  }

  /** Installs only the packages, as `quickstart` does before it runs the complete script. */
  async installPackages(): Promise<void> {
    const { code, stdout } = await this.execute(buildPackageInstallScript(packages));
    expect(code, stdout).to.equal(0);
  }

  /** Runs the setup script, asserts that it succeeds, and returns its stdout. */
  async expectSuccess(overrides?: Partial<HostSetupOptions>, hostname?: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(overrides, hostname);
    expect(code, stdout + stderr).to.equal(0);
    return stdout;
  }

  /** Runs the setup script, and returns its exit code and last line of output. */
  async runToFailure(overrides?: Partial<HostSetupOptions>): Promise<string> {
    const { code, stdout } = await this.run(overrides);
    return `${code} ${stdout.trimEnd().split("\n").at(-1) ?? ""}`;
  }

  readFile(file: string): string {
    return readFileSync(this.directory.resolve(file), "utf8");
  }

  /** Lists the recorded calls of the stub commands. */
  listCalls(): string[] {
    return this.readFile("calls").split("\n").filter(Boolean);
  }
}
