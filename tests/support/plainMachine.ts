import { chmodSync, readFileSync } from "node:fs";
import { expect } from "chai";
import {
  type HostSetupOptions,
  buildHostSetupScript,
  buildPackageInstallScript,
} from "../../components/hypervisors/hostSetupScript";
import { type CommandResult, runCommand } from "./command";
import { scratchForEach } from "./scratch";
import { valueOf } from "./settle";

const keys = { inUse: { publicKey: "" }, valid: ["ssh-rsa AAAAfirst", "ssh-ed25519 AAAAsecond"] };

const packages: HostSetupOptions = {
  version: "7.4.1",
  packageRepository: "https://mirror.example.net/it's one/",
  packageKey: "https://mirror.example.net/repo2.key",
  timeoutSeconds: 300,
};

/** Notes its call, and does what is told of it in the file of its name. */
const standIn = `#!/bin/sh
name=\${0##*/}
echo "$name $*" >>"$FOLDER/calls"
[ ! -e "$FOLDER/does/$name" ] || . "$FOLDER/does/$name"
`;

/** What comes with OpenNebula's packages. */
export const libvirt = `mkdir -p "$FOLDER/etc/libvirt" && touch "$FOLDER/etc/libvirt/libvirtd.conf"`;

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
];

/** A machine that is to become a hypervisor: a folder with stand-ins of the commands that change it. */
export class PlainMachine {
  readonly folder = scratchForEach();

  /** A new machine, in a folder. */
  make(system: string, does: Readonly<Record<string, string>> = {}): void {
    for (const name of commands) {
      this.folder.write(`bin/${name}`, standIn);
      chmodSync(this.folder.at(`bin/${name}`), 0o755);
    }
    const own = {
      id: "echo 0",
      install: `for last; do :; done; mkdir -p "$last"`,
      "apt-helper": `for last; do :; done; echo "-----BEGIN PGP PUBLIC KEY BLOCK-----" >"$last"`,
      "apt-get": `case "$*" in *node-kvm) ${libvirt} ;; esac`,
      ...does,
    };
    for (const [name, action] of Object.entries(own)) this.folder.write(`does/${name}`, action);
    const [id = "", version = ""] = system.split(" ");
    this.folder.write("etc/os-release", `ID=${id}\nVERSION_ID="${version}"\nVERSION="not ours"\n`);
    const places = ["etc/apt/sources.list.d", "etc/apt/preferences.d", "etc/yum.repos.d", "home"];
    for (const place of [...places, "run/systemd/system"]) this.folder.write(`${place}/.keep`);
  }

  /** Runs the script there. */
  private async run(
    more: Partial<HostSetupOptions> = {},
    hostname = "one.example.net",
  ): Promise<CommandResult> {
    const secrets = { ssh: keys, host: { ...keys, valid: ["ssh-ed25519 AAAAhost"] } };
    const script = await valueOf(
      buildHostSetupScript({ ...packages, ...more }, { hostname } as never, secrets as never),
    );
    return this.execute(script);
  }

  private execute(script: string): Promise<CommandResult> {
    const moved = script
      .replaceAll(/(?<![\w"'])\/(etc|run)\//g, `${this.folder.path}/$1/`)
      .replaceAll("/usr/lib/apt/", "")
      .replaceAll("/dev/watchdog", this.folder.at("dev/watchdog"))
      // Not ten minutes, since a stand-in for `sleep` takes its time, too.
      .replace("patience=600", "patience=120")
      .replace("~oneadmin", this.folder.at("home"));
    const env = {
      FOLDER: this.folder.path,
      PATH: `${this.folder.at("bin")}:${process.env["PATH"] ?? ""}`,
    };
    // As ssh gives it to a shell: from stdin, which no command may read.
    return runCommand("sh", ["-s"], { env, input: `${moved}\necho whole\n` });
  }

  /** Installs only the packages, as `quickstart` does before the whole script comes. */
  async installsPackages(): Promise<void> {
    const { code, stdout } = await this.execute(buildPackageInstallScript(packages));
    expect(code, stdout).to.equal(0);
  }

  /** Runs it, which has to go well; answers with what it says. */
  async succeeds(more?: Partial<HostSetupOptions>, hostname?: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(more, hostname);
    expect(code, stdout + stderr).to.equal(0);
    return stdout;
  }

  /** Runs it in vain; answers with the exit code and its last words. */
  async fails(more?: Partial<HostSetupOptions>): Promise<string> {
    const { code, stdout } = await this.run(more);
    return `${code} ${stdout.trimEnd().split("\n").at(-1) ?? ""}`;
  }

  text(file: string): string {
    return readFileSync(this.folder.at(file), "utf8");
  }

  /** The commands that were called. */
  calls(): string[] {
    return this.text("calls").split("\n").filter(Boolean);
  }
}
