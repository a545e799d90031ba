import { Writers } from "../../support/cluster/writers";
import { docker, tryDocker } from "../../support/image/docker";
import { type TestImage, getTestImage } from "../../support/image/testImage";
import { eventually } from "../../support/util/eventually";
import type { CommandResult } from "../../support/util/runCommand";
import { backupEnvironment, repositoryEnvironment } from "./backupRepository";
import { type Environment, Pod } from "./pod";
import type { RunningContainer } from "./runningContainer";

const busyBackupEnvironment: Environment = {
  ...backupEnvironment,
  OPENNEBULA_BACKUP_RETENTION: "--keep-last 3",
};

/** SQL that makes a database look like that of the previous OpenNebula version. */
export const downgradeSchemaSql =
  "UPDATE local_db_versioning SET version = '7.2.0'; DROP TABLE IF EXISTS migrated";

/** An external database server for the front-end. */
export interface DatabaseServer {
  readonly start: (pod: Pod) => Promise<RunningContainer>;
  readonly environment: Environment;
}

export interface FrontEndOptions {
  /** Size of the volumes, which are then in memory. Default: unlimited, on disk. */
  readonly megabytes?: number;
  /** Default: SQLite. */
  readonly database?: DatabaseServer;
  /** Whether clients continuously create users. Default: true. */
  readonly write?: boolean;
  /** Initial image. Default: the shared test image. */
  readonly image?: string;
  /** Environment variables of the entrypoint commands. Default: none. */
  readonly environment?: Environment;
}

/** The result that the `backup` command reports. */
export interface BackupResult {
  /** Size of the backed-up files, in bytes. */
  readonly size: number;
  /** Bytes added to the repository. */
  readonly added: number;
}

/** A front-end whose clients keep writing while faults are injected. */
export class BusyFrontEnd {
  private oned: RunningContainer | undefined;
  private sshd: RunningContainer | undefined;
  private restores = 0;

  private constructor(
    readonly pod: Pod,
    private readonly image: TestImage,
    /** The MariaDB container, unless the front-end uses SQLite. */
    readonly server: RunningContainer | undefined,
    readonly writers: Writers,
    private readonly environment: Environment,
  ) {}

  /** Starts a front-end on empty volumes, and its writers unless `write` is false. */
  static async start(options: FrontEndOptions = {}): Promise<BusyFrontEnd> {
    const { megabytes, database, write = true } = options;
    const image = await getTestImage();
    const pod = new Pod();
    await pod.create(options.image ?? image.reference, megabytes);
    await pod.write("repository-secrets/password", "a-password-of-the-repository");
    const server = await database?.start(pod);
    // The interval is short so that every fault interrupts a write. The timeout is long because oned still executes
    // abandoned calls: on a slow disk, they would pile up until every call times out.
    const writers = new Writers(
      { address: await pod.address(), password: pod.password },
      { prefix: "user", interval: 50, timeout: 60 },
    );
    const environment = { ...options.environment, ...database?.environment };
    const frontEnd = new BusyFrontEnd(pod, image, server, writers, environment);
    try {
      await frontEnd.up();
    } catch (error) {
      await pod.remove();
      throw error;
    }
    if (write) await writers.start();
    return frontEnd;
  }

  /** Whether the image contains stand-ins instead of OpenNebula's packages. */
  get standin(): boolean {
    return this.image.isStub;
  }

  get version(): string {
    return this.image.version;
  }

  async remove(): Promise<void> {
    await this.writers.stop();
    await this.pod.remove();
  }

  /** Starts the containers of a new pod and waits for oned. Like a kubelet, restarts oned if it exits. */
  async up(): Promise<void> {
    await this.pod.complete("prepare", this.environment);
    if (this.sshd === undefined) {
      this.sshd = await this.pod.start("sshd");
      await this.sshd.waitUntilHealthy("sshd");
    }
    for (let attempt = 1; attempt < 8; attempt += 1) {
      if (await this.tryStartOned()) return;
    }
    if (!(await this.tryStartOned())) throw new Error(await this.oned?.log());
  }

  private async tryStartOned(): Promise<boolean> {
    const oned = await this.pod.start("oned", this.environment, "no");
    this.oned = oned;
    await eventually(
      "oned responds or has exited",
      async () => (await oned.isHealthy("oned")) || (await oned.state("Running")) === "false",
      180,
    );
    return this.isUp();
  }

  /** Stops oned gracefully ("ends") or with SIGKILL ("killed"). */
  async down(how: "ends" | "killed"): Promise<void> {
    if (how === "ends") await this.oned?.stop();
    else await tryDocker(["kill", this.oned?.container ?? ""]);
  }

  /** Replaces the data volume with an empty volume. */
  async loseVolume(): Promise<void> {
    await this.sshd?.kill();
    this.sshd = undefined;
    await this.pod.asRoot("find /pod/data -mindepth 1 -delete");
  }

  /** Returns whether oned's container is running, regardless of its health. */
  async isUp(): Promise<boolean> {
    return (await this.oned?.state("Running")) === "true";
  }

  /** Returns the log of oned's container. */
  async readLog(): Promise<string> {
    return (await this.oned?.log()) ?? "";
  }

  /** Waits until oned has acknowledged `count` more writes. Otherwise throws, with oned's state and the end of its log. */
  async waitForWrites(count: number): Promise<void> {
    await this.writers.advance(count).catch(async (error: unknown) => {
      const state = (await this.isUp()) ? "is running" : "has exited";
      const log = (await this.readLog()).trim().split("\n").slice(-6).join("\n");
      throw new Error(`${String(error)}\noned ${state}:\n${log}`, { cause: error });
    });
  }

  /** Runs an entrypoint command in oned's container. */
  exec(...command: string[]): Promise<CommandResult> {
    return tryDocker(["exec", this.oned?.container ?? "", "entrypoint", ...command]);
  }

  /** Starts an entrypoint command and kills it after `delayMs`, unless it has already exited. */
  async interrupt(command: string, delayMs: number): Promise<void> {
    const environment = command === "backup" ? busyBackupEnvironment : this.environment;
    const running = await this.pod.start(command, environment, "no");
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    await tryDocker(["kill", running.container]);
    await docker(["rm", "-f", running.container]);
  }

  async backUp(): Promise<BackupResult> {
    const { code, stdout, stderr } = await this.pod.run("backup", busyBackupEnvironment);
    if (code !== 0) throw new Error(`The backup failed: ${stderr}`);
    return JSON.parse(/^result: (.*)$/m.exec(stdout)?.[1] ?? "{}") as BackupResult;
  }

  /** Makes the SQLite database look like that of the previous version, for the stand-in's migrator. */
  async downgradeSchema(): Promise<void> {
    await this.pod.asRoot(`sqlite3 /pod/data/home/one.db "${downgradeSchemaSql}" && {
      sqlite3 /pod/data/home/one.db "ALTER TABLE user_pool DROP COLUMN migrated" 2>/dev/null || true; }`);
  }

  /**
   * Verifies the latest backup. Repairable errors are accepted, because killing a real oned can leave a user without a
   * group.
   */
  async verifyBackup(): Promise<void> {
    const { code, stderr } = await this.pod.run("backup-verify", busyBackupEnvironment);
    if (code !== 0 && !stderr.includes("Total unrepairable errors: 0")) throw new Error(stderr);
  }

  restore(): Promise<CommandResult> {
    this.restores += 1;
    return this.pod.run("restore", {
      ...repositoryEnvironment,
      ...this.environment,
      OPENNEBULA_RESTORE_REQUEST: `the ${this.restores}th`,
      OPENNEBULA_RESTORE_FORCE: "yes",
    });
  }
}
