import { type Call, PlayedCloud, serveradmin } from "./playedCloud";
import { library, PlayedScripts } from "./playedScripts";
import { resticWith } from "./savedDisks";

const server = "one.example.net";
const volume = { password: "a-password-of-12", keepLast: 7, machines: "all", server };
const keys = { accessKeyId: "id", secretAccessKey: "key" };
export const s3 = { ...volume, s3: { endpoint: "https://s3.example.net", bucket: "vms", ...keys } };

/** The output of docker/caretaker/check/probe.rb on a host without VMs. */
export const emptyHost = {
  version: 1,
  domains: [],
  processes: [],
  folders: [],
  images: [],
  files: [],
};

/** Runs the `vm-backup` entrypoint command against a fake cloud, which is reset before each test. */
export class VmBackupRole {
  cloud = new PlayedCloud();
  /** The VMs and disks that each host reports. */
  host: object = emptyHost;
  private readonly scripts = new PlayedScripts();

  constructor() {
    beforeEach(() => {
      this.cloud = new PlayedCloud();
      this.host = emptyHost;
    });
  }

  /** Runs a `back-up` task, with `commands` as stub scripts. The default restic stub has a repository with one disk. */
  async task(
    args: string,
    settings: object = s3,
    commands: Record<string, string> = {},
    options: Parameters<PlayedScripts["run"]>[2] = {},
  ) {
    const { ssh = "", ...others } = commands;
    const hosts = `if [[ $* == *" ruby "* ]]; then\ncat <<END\n${JSON.stringify(this.host)}\nEND\nelse\n:\n${ssh}\nfi`;
    const stubs = Object.entries({ restic: resticWith(), ...others, ssh: hosts }).map(
      ([name, text]) => `printf '#!/bin/bash\\n%s\\n' '${text}' >/tmp/bin/${name}`,
    );
    return this.script(
      `mkdir -p /tmp/bin
      echo serveradmin:${serveradmin} >~/.one/sunstone_auth
      ${stubs.join("\n")}
      chmod +x /tmp/bin/* && export PATH=/tmp/bin:$PATH
      played ${library}/caretaker.rb back-up ${args}`,
      { ...options, input: JSON.stringify(settings) },
    );
  }

  /** Runs a script as oneadmin against the fake cloud. */
  async script(text: string, options: Parameters<PlayedScripts["run"]>[2] = {}) {
    const result = await this.scripts.run(text, this.cloud, options);
    this.cloud.read(this.scripts.left());
    return result;
  }

  /** Lists the API calls that changed something. */
  calls(): readonly Call[] {
    return this.cloud.calls;
  }

  /** Lists the IDs of the VMs that aren't DONE. OpenNebula keeps terminated VMs in its pool. */
  living(): string[] {
    const { machines } = this.cloud;
    return [...machines.keys()].filter((id) => machines.get(id)?.fields["STATE"] !== "6");
  }

  /** Lists the method names of the API calls that changed something. */
  changes(): string[] {
    return this.calls().map(([method]) => method);
  }
}
