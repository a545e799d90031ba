import { join } from "node:path";
import { runCommand } from "./command";
import { Programs } from "./programs";
import { temporaryFolder } from "./scratch";

/** A local MariaDB server that only the current user can reach. */
export class LocalServer {
  /** Path of the socket, which accepts root without a password. */
  socket = "";

  /** Runs a server for the duration of the suite. */
  static forChapter(): LocalServer {
    const server = new LocalServer();
    const programs = new Programs();
    before(async () => {
      const directory = temporaryFolder();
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
