import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { realpathSync } from "node:fs";
import { requireInitialized } from "../mocha/requireInitialized";
import { findInstalledCommand } from "../tools/toolbox";
import { eventually } from "../util/eventually";
import { runForOutput } from "../util/runCommand";
import { createTempDir, TempDir } from "../util/tempDir";
import { TestCa } from "../util/testCa";
import { findFreeLoopbackAddress } from "./fakeHttpServer";

/** Oracle's MySQL server, with a certificate for its address. */
export class MySqlServer {
  readonly ca = new TestCa();
  port = 0;
  private readonly directory = new TempDir(createTempDir());
  private server: ChildProcess | undefined;

  constructor(readonly address: string) {}

  /** Starts a version that .ci/tools installs, such as "8.4". A later start upgrades the data of an earlier one. */
  async start(version: string, ...options: readonly string[]): Promise<void> {
    const { directory } = this;
    const command = realpathSync(requireInitialized(findInstalledCommand(`mysqld@${version}`)));
    const data = ["--no-defaults", "--user=root", `--datadir=${directory.resolve("data")}`];
    if (this.port === 0) {
      this.port = Number((await findFreeLoopbackAddress()).split(":")[1]);
      const files = await this.ca.issue([this.address]);
      for (const [name, text] of Object.entries(files)) directory.write(name, text);
      await runForOutput(command, [...data, "--initialize-insecure"]);
    }
    const args = [
      ...[...data, `--bind-address=${this.address}`, `--port=${this.port}`, "--mysqlx=OFF"],
      ...[`--socket=${directory.resolve("s")}`, "--skip-name-resolve", ...options],
      `--ssl-cert=${directory.resolve("tls.crt")}`,
      `--ssl-key=${directory.resolve("tls.key")}`,
    ];
    this.server = spawn(command, args, { stdio: "ignore" });
    const isReady = async () =>
      (await this.query("SELECT VERSION()").catch(String)).startsWith(version);
    await eventually(`MySQL ${version} accepts connections`, isReady, 300);
  }

  /** Runs SQL as root, and returns the rows. */
  async query(input: string): Promise<string> {
    const args = ["--no-defaults", `--socket=${this.directory.resolve("s")}`, "-uroot", "-N"];
    return (
      await runForOutput("mysql", [...args, "--default-character-set=utf8mb4"], { input })
    ).trim();
  }

  /** Shuts the server down cleanly, which an upgrade needs. */
  async stop(): Promise<void> {
    if (this.server?.exitCode === null && this.server.kill()) await once(this.server, "exit");
  }
}
