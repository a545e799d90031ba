import { join } from "node:path";
import { expect } from "chai";
import { verbs } from "../../cli/commands/registry";
import { answerTo } from "../../cli/run";
import { runCommand } from "../support/command";
import { projectFolder } from "../support/projectFiles";
import { PulumiStub } from "../support/pulumiStub";

describe("the command opennebula-kubernetes", () => {
  async function run(line: string): ReturnType<typeof runCommand> {
    const cli = join(projectFolder, "bin", "cli", "main.js");
    const env = { PATH: "/nowhere", HOME: "/nowhere" };
    const args = [cli, ...line.split(" ").filter((word) => word !== "")];
    return runCommand(process.execPath, args, { cwd: projectFolder, env });
  }

  for (const [line, code, text] of [
    ["help up", 0, "npx opennebula-kubernetes up --stack live"],
    ["statsu", 2, '"statsu" isn\'t a command; did you mean status?'],
    ["status --stack=gone", 2, 'There is no stack "gone"'],
  ] as const) {
    it(`${line} ends with ${String(code)}`, async () => {
      const result = await run(line);
      expect(result.stdout + result.stderr).to.contain(text);
      expect(result.code).to.equal(code);
    });
  }

  for (const verb of Object.keys(verbs)) {
    it(`explains ${verb} by an example`, async () => {
      const tools = {
        place: { folder: projectFolder, env: {} },
        pulumi: new PulumiStub(),
        rehearse: () => Promise.reject(new Error("an explanation needs no rehearsal")),
        say: () => undefined,
      };
      // `pulumi --help` is Pulumi's own.
      const { text, code } = await answerTo(verb === "pulumi" ? [verb] : [verb, "-h"], tools);
      expect(text).to.match(new RegExp(`^Example: npx opennebula-kubernetes ${verb}`, "m"));
      expect(code).to.equal(0);
    });
  }

  it("starts without Pulumi's SDKs, which take most of a second", async () => {
    const program =
      'process.on("exit", () => console.log(Object.keys(require.cache).filter((one) => one.includes("@pulumi"))));' +
      'process.argv.splice(1, 0, "command"); require("./bin/cli/main.js");';
    for (const verb of ["up", "status"]) {
      const args = ["-e", program, verb, "--help"];
      const { stdout } = await runCommand(process.execPath, args, { cwd: projectFolder });
      expect(stdout)
        .to.contain(`opennebula-kubernetes ${verb}`)
        .and.to.match(/^\[\]$/m);
    }
  });
});
