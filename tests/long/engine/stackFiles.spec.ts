import { writeFileSync } from "node:fs";
import { expect } from "chai";
import { runCommand } from "../../support/command";
import { engineEnvironment, useInstalledEngine } from "../../support/project";
import { Scratch, temporaryFolder } from "../../support/scratch";
import {
  type FileReading,
  readingOf,
  recordFile,
  recordedReadings,
} from "../../support/stackFiles";
import { writtenFiles } from "../../support/writtenFiles";

// The unit tests of the stack configuration parser compare it with the same recording.
describe("Pulumi's parsing of stack configuration files", () => {
  const scratch = new Scratch();
  const readings: Record<string, FileReading> = {};
  let env: NodeJS.ProcessEnv;

  const pulumi = (...args: string[]) =>
    runCommand("pulumi", [...args, "--stack", "dev", "--non-interactive"], {
      cwd: scratch.path,
      env,
    });

  before(async () => {
    useInstalledEngine();
    scratch.path = temporaryFolder();
    env = { ...process.env, ...engineEnvironment(scratch.path) };
    scratch.write("Pulumi.yaml", "name: a\nruntime: nodejs\n");
    await pulumi("stack", "init");
  });

  after(() => {
    if (process.env["UPDATE_SNAPSHOTS"] !== "1") return;
    writeFileSync(recordFile, `${JSON.stringify(readings, null, 2)}\n`);
  });

  for (const [title, text] of Object.entries(writtenFiles)) {
    it(`matches the recording: ${title}`, async () => {
      scratch.write("Pulumi.dev.yaml", text);
      const { code, stdout } = await pulumi("config", "--json");
      const config = code === 0 ? (JSON.parse(stdout) as Record<string, { value: string }>) : {};
      const values = Object.entries(config).map(([key, { value }]) => [key, value] as const);
      readings[title] = code === 0 ? readingOf(values) : null;
      if (process.env["UPDATE_SNAPSHOTS"] === "1") return;
      expect(readings[title]).to.deep.equal(recordedReadings()[title]);
    });
  }
});
