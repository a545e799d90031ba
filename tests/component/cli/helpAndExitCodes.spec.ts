import { join } from "node:path";
import { expect } from "chai";
import { commandRegistry } from "../../../cli/commands/registry";
import { dispatch } from "../../../cli/run";
import { FakePulumiCli } from "../../support/cli/fakePulumiCli";
import { projectRoot } from "../../support/projectFiles";
import { runCommand } from "../../support/util/runCommand";

describe("the opennebula-kubernetes CLI", () => {
  async function run(line: string): ReturnType<typeof runCommand> {
    const cli = join(projectRoot, "bin", "cli", "main.js");
    const env = { PATH: "/nowhere", HOME: "/nowhere" };
    const args = [cli, ...line.split(" ").filter((arg) => arg !== "")];
    return runCommand(process.execPath, args, { cwd: projectRoot, env });
  }

  for (const [line, code, text] of [
    ["help up", 0, "npx opennebula-kubernetes up --stack live"],
    ["statsu", 2, "Did you mean status?"],
    ["status --stack=gone", 2, '"gone"'],
  ] as const) {
    it(`exits with ${String(code)} for "${line}"`, async () => {
      const result = await run(line);
      expect(result.stdout + result.stderr).to.contain(text);
      expect(result.code).to.equal(code);
    });
  }

  for (const command of Object.keys(commandRegistry)) {
    it(`shows an example in the help of ${command}`, async () => {
      const context = {
        execOptions: { cwd: projectRoot, env: {} },
        pulumi: new FakePulumiCli(),
        evaluate: () => Promise.reject(new Error("--help must not evaluate the program")),
        log: () => undefined,
      };
      // `pulumi --help` is forwarded to Pulumi.
      const { text, code } = await dispatch(
        command === "pulumi" ? [command] : [command, "-h"],
        context,
      );
      expect(text).to.match(new RegExp(`^Example: npx opennebula-kubernetes ${command}`, "m"));
      expect(code).to.equal(0);
    });
  }

  it("prints help without loading the Pulumi SDKs, which takes most of a second", async () => {
    const program =
      'process.on("exit", () => console.log(Object.keys(require.cache).filter((file) => file.includes("@pulumi"))));' +
      'process.argv.splice(1, 0, "command"); require("./bin/cli/main.js");';
    for (const command of ["up", "status"]) {
      const args = ["-e", program, command, "--help"];
      const { stdout } = await runCommand(process.execPath, args, { cwd: projectRoot });
      expect(stdout)
        .to.contain(`opennebula-kubernetes ${command}`)
        .and.to.match(/^\[\]$/m);
    }
  });
});
