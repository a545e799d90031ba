import { join } from "node:path";
import { runCommand } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";
import { ServerProcesses } from "./serverProcesses";

/** A local MariaDB server that only the current user can reach. */
export class MariaDbServer {
  /** Path of the socket, which accepts root without a password. */
  socket = "";

  /** Runs a server for the duration of the suite. */
  static forSuite(): MariaDbServer {
    const server = new MariaDbServer();
    const programs = new ServerProcesses();
    before(async () => {
      const directory = createTempDir();
      server.socket = join(directory, "s");
      const data = ["--no-defaults", "--user=root", `--datadir=${directory}`];
      await runCommand("mariadb-install-db", [
        ...data,
        "--auth-root-authentication-method=normal",
        "--skip-test-db",
      ]);
      const serverArgs = [...data, "--skip-networking", `--socket=${server.socket}`];
      const probeArgs = ["--no-defaults", `--socket=${server.socket}`, "-uroot", "-e", "SELECT 1"];
      await programs.start("mariadbd", serverArgs, async () => {
        return (await runCommand("mysql", probeArgs)).code === 0;
      });
    });
    after(() => programs.stop());
    return server;
  }
}
