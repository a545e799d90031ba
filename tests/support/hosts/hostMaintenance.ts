import { imageLibraryDir, FakeCloudScripts } from "../scripts/fakeCloudScripts";

/** A VM in tests/fixtures/machines.rb. */
export interface MaintenanceVm {
  readonly host: string;
  readonly state?: number;
  readonly sub?: number;
  /** In megabytes. */
  readonly memory?: number;
  readonly cpu?: number;
  readonly template?: string;
  readonly requires?: string;
  /** The datastore's transfer driver. Default: "local". */
  readonly driver?: string;
  /** The datastore ID. Default: 0. */
  readonly datastore?: number;
  /** The duration of a migration in seconds. */
  readonly moves?: number;
  /** Whether migrations fail. */
  readonly fails?: boolean;
  /** The error that OpenNebula reports for a failed migration. */
  readonly error?: string;
  readonly name?: string;
  /** The owner's user ID. */
  readonly owner?: number;
  /** The XML content of USER_TEMPLATE. */
  readonly attributes?: string;
}

interface MaintenanceResult {
  readonly code: number | undefined;
  readonly lines: readonly string[];
  /** The API calls that changed something. */
  readonly changes: readonly string[];
}

/** Runs host maintenance against the fake cloud in tests/fixtures/machines.rb. */
export class HostMaintenanceHarness {
  private readonly scripts = new FakeCloudScripts();

  /** Runs one of the image's Ruby programs against the fake cloud. */
  run(program: string, cloud: object, agent = "") {
    const variables = { OPENNEBULA_LOGIN_AGENT: agent };
    const options = { variables, play: "machines.rb" };
    return this.scripts.run(`played ${imageLibraryDir}/${program}`, cloud, options);
  }

  async maintain(
    args: string,
    machines: Readonly<Record<string, MaintenanceVm>>,
    hosts: object = { kvm1: {}, kvm2: {}, kvm3: { cluster: 1 } },
    { groups = "", clusters = "" } = {},
  ): Promise<MaintenanceResult> {
    const agent = args.startsWith("patch ") ? "agent" : "";
    const cloud = { hosts, machines, groups, clusters };
    const { code, stdout, stderr } = await this.run(`caretaker.rb maintain ${args}`, cloud, agent);
    const { changes } = JSON.parse(this.scripts.readState()) as Pick<MaintenanceResult, "changes">;
    return { code, lines: (stdout + stderr).trimEnd().split("\n"), changes };
  }
}
