import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { openFrontEnd } from "../../../../cli/commands/migrate/pod";
import { call, type Program } from "../../../../cli/commands/migrate/program";
import { libraryDirectory } from "../../../../components/util";
import {
  extractCommit,
  releaseWithoutAddressWait,
  releaseWithoutDrain,
  requireCommit,
} from "../../../support/image/release";
import { useTools } from "../../../support/mocha/tools";
import { copyImageScripts } from "../../../support/scripts/imageScripts";
import { runForOutput } from "../../../support/util/runCommand";

/** Returns a program that runs the CLI's script locally instead of in a pod, with the library and home directory in `directory`. */
function openLocalFrontEnd(directory: string): Program {
  const run: Parameters<typeof openFrontEnd>[0]["run"] = async (_, __, command, streams) => {
    const script = String(streams.stdin?.read())
      .replace(`image=${libraryDirectory}`, 'image="$PWD/library"')
      .replace("HOME=/var/lib/one", 'HOME="$PWD/home"');
    const args = ["-c", 'bash -c "$@" >output.tar', "--", script, "--", ...command.slice(-1)];
    await runForOutput("bash", args, { cwd: directory });
    return 0;
  };
  return openFrontEnd({ run }, { apiVersion: "v1", kind: "Pod", name: "one-0" }, "restore");
}

describe("The scripts that `migrate` sends to a pod", () => {
  useTools("bash", "git", "sqlite3", "tar");

  for (const commit of [releaseWithoutDrain, releaseWithoutAddressWait, "HEAD"]) {
    it(`export a SQLite database with the library of ${commit}`, async function () {
      await requireCommit(this, commit);
      const cwd = await extractCommit(commit, "docker");
      copyImageScripts(join(cwd, "library"), join(cwd, "docker"));
      mkdirSync(join(cwd, "home"));
      const query = (file: string, sql: string) => runForOutput("sqlite3", [file, sql], { cwd });
      await query("home/one.db", "CREATE TABLE user_pool AS SELECT 'kept' AS name");

      await call(openLocalFrontEnd(cwd), "export");

      await runForOutput("tar", ["-xf", "output.tar", "database.sqlite", "complete"], { cwd });
      expect(await query("database.sqlite", "SELECT name FROM user_pool")).to.equal("kept\n");
    });
  }
});
