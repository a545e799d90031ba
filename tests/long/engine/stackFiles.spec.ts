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

// tests/component/stackFileParsing.spec.ts compares our own reading with the record.
describe("what Pulumi's engine reads in a stack's file", () => {
  const folder = new Scratch();
  const now: Record<string, FileReading> = {};
  let env: NodeJS.ProcessEnv;

  const pulumi = (...args: string[]) =>
    runCommand("pulumi", [...args, "--stack", "dev", "--non-interactive"], {
      cwd: folder.path,
      env,
    });

  before(async () => {
    useInstalledEngine();
    folder.path = temporaryFolder();
    env = { ...process.env, ...engineEnvironment(folder.path) };
    folder.write("Pulumi.yaml", "name: a\nruntime: nodejs\n");
    await pulumi("stack", "init");
  });

  after(() => {
    if (process.env["UPDATE_SNAPSHOTS"] !== "1") return;
    writeFileSync(recordFile, `${JSON.stringify(now, null, 2)}\n`);
  });

  for (const [title, text] of Object.entries(writtenFiles)) {
    it(`is what is recorded: ${title}`, async () => {
      folder.write("Pulumi.dev.yaml", text);
      const { code, stdout } = await pulumi("config", "--json");
      const known = code === 0 ? (JSON.parse(stdout) as Record<string, { value: string }>) : {};
      const values = Object.entries(known).map(([key, { value }]) => [key, value] as const);
      now[title] = code === 0 ? readingOf(values) : null;
      if (process.env["UPDATE_SNAPSHOTS"] === "1") return;
      expect(now[title]).to.deep.equal(recordedReadings()[title]);
    });
  }
});
