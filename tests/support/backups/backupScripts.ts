import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { readFixture } from "../projectFiles";
import { ScriptSandbox } from "../scripts/scriptSandbox";
import type { CommandResult } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

/** Asserts that a command succeeded, and returns its stdout. */
export function expectSuccess({ code, stdout, stderr }: CommandResult): string {
  expect(code, stdout + stderr).to.equal(0);
  return stdout;
}

/** Runs the image's backup scripts locally, with real restic and a directory in place of the front-end. */
export class BackupScripts {
  private readonly library = ScriptSandbox.forSuite("restic", "jq", "ruby");
  private readonly directory = createTempDir();
  private readonly shortSleepFile = join(this.directory, "short_sleep.rb");
  /** The repository location in restic's syntax. */
  repository = join(this.directory, "repository");

  constructor() {
    mkdirSync(join(this.directory, "secrets"));
    this.writeSecret("password", "a-password-of-the-repository");
    writeFileSync(
      this.shortSleepFile,
      "class Object; def sleep(seconds) = super([seconds, 0.2].min); end\n",
    );
  }

  /** Writes a repository secret for the scripts, or removes it if `value` is undefined. */
  writeSecret(name: string, value?: string): void {
    const file = join(this.directory, "secrets", name);
    if (value === undefined) rmSync(file);
    else writeFileSync(file, value);
  }

  /** Runs a Bash script with the backup fixture loaded. */
  run(
    text: string,
    variables: Readonly<Record<string, string>> = {},
    seconds?: number,
  ): Promise<CommandResult> {
    const environment = {
      REPOSITORY_SECRETS: join(this.directory, "secrets"),
      OPENNEBULA_BACKUP_REPOSITORY: this.repository,
      OPENNEBULA_BACKUP_HOST: "clouds/one",
      OPENNEBULA_BACKUP_RETENTION: "--keep-last 1",
      OPENNEBULA_LOCK_SECONDS: "0",
      OPENNEBULA_SETTLE_SECONDS: "0",
      RUBYOPT: `-r${this.shortSleepFile}`,
      ...variables,
    };
    return this.library.script(
      `${readFixture("backup-set.sh")}\n${text}`,
      "",
      environment,
      seconds,
    );
  }

  /** Runs an entrypoint command, such as "backup". */
  runEntrypoint(
    name: string,
    variables?: Readonly<Record<string, string>>,
  ): Promise<CommandResult> {
    return this.run(`ROLE=${name} bash "$LIBRARY/roles/${name}"`, variables);
  }

  /** Fetches a backup into /tmp/restored as a restore does, and prints its oneadmin credentials file. */
  restore(variables?: Readonly<Record<string, string>>): Promise<CommandResult> {
    const script = `
      . "$LIBRARY/load" backup/restoring
      fetch_set /tmp/restored
      refuse_newer /tmp/restored
      cat /tmp/restored/home/.one/one_auth`;
    return this.run(script, variables);
  }

  /** Runs restic directly and returns its stdout. */
  async restic(
    command: string,
    password = "a-password-of-the-repository",
    repository = this.repository,
  ): Promise<string> {
    const repositoryEnv = { RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: password };
    const key = { AWS_ACCESS_KEY_ID: "an-id", AWS_SECRET_ACCESS_KEY: "a-key" };
    const { stdout } = await this.run(`restic -q --no-cache ${command}`, {
      ...repositoryEnv,
      ...key,
    });
    return stdout;
  }
}
