import { type FakeCloudCall, FakeCloud, serveradminPassword } from "../scripts/fakeCloud";
import { imageLibraryDir, FakeCloudScripts } from "../scripts/fakeCloudScripts";
import { buildFakeRestic } from "./fakeRestic";

const server = "one.example.net";
const volume = { password: "a-password-of-12", keepLast: 7, machines: "all", server };
const keys = { accessKeyId: "id", secretAccessKey: "key" };
export const s3BackupSettings = {
  ...volume,
  s3: { endpoint: "https://s3.example.net", bucket: "vms", ...keys },
};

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
export class VmBackupHarness {
  cloud = new FakeCloud();
  /** The VMs and disks that each host reports. */
  host: object = emptyHost;
  private readonly scripts = new FakeCloudScripts();

  constructor() {
    beforeEach(() => {
      this.cloud = new FakeCloud();
      this.host = emptyHost;
    });
  }

  /** Runs a `back-up` task, with `commands` as stub scripts. The default restic stub has a repository with one disk. */
  async runTask(
    args: string,
    settings: object = s3BackupSettings,
    commands: Record<string, string> = {},
    options: Parameters<FakeCloudScripts["run"]>[2] = {},
  ) {
    const { ssh = "", ...others } = commands;
    const hosts = `if [[ $* == *" ruby "* ]]; then\ncat <<END\n${JSON.stringify(this.host)}\nEND\nelse\n:\n${ssh}\nfi`;
    const stubs = Object.entries({ restic: buildFakeRestic(), ...others, ssh: hosts }).map(
      ([name, text]) => `printf '#!/bin/bash\\n%s\\n' '${text}' >/tmp/bin/${name}`,
    );
    return this.runScript(
      `mkdir -p /tmp/bin
      echo serveradmin:${serveradminPassword} >~/.one/sunstone_auth
      ${stubs.join("\n")}
      chmod +x /tmp/bin/* && export PATH=/tmp/bin:$PATH
      played ${imageLibraryDir}/caretaker.rb back-up ${args}`,
      { ...options, input: JSON.stringify(settings) },
    );
  }

  /** Runs a script as oneadmin against the fake cloud. */
  async runScript(text: string, options: Parameters<FakeCloudScripts["run"]>[2] = {}) {
    const result = await this.scripts.run(text, this.cloud, options);
    this.cloud.read(this.scripts.readState());
    return result;
  }

  /** Lists the API calls that changed something. */
  listCalls(): readonly FakeCloudCall[] {
    return this.cloud.calls;
  }

  /** Lists the IDs of the VMs that aren't DONE. OpenNebula keeps terminated VMs in its pool. */
  listLiveVmIds(): string[] {
    const { vms } = this.cloud;
    return [...vms.keys()].filter((id) => vms.get(id)?.fields["STATE"] !== "6");
  }

  /** Lists the method names of the API calls that changed something. */
  listCalledMethods(): string[] {
    return this.listCalls().map(([method]) => method);
  }
}
