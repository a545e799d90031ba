import { writeFileSync } from "node:fs";
import { expect } from "chai";
import { buildEngineEnv, useInstalledEngine } from "../../support/engine/engineProject";
import { runCommand } from "../../support/util/runCommand";
import { TempDir, createTempDir } from "../../support/util/tempDir";
import {
  type ParsedConfig,
  toParsedConfig,
  recordedConfigsFile,
  readRecordedConfigs,
} from "../../support/validation/configParsing";
import { configSamples } from "../../support/validation/configSamples";

// The unit tests of the stack configuration parser compare it with the same recording.
describe("Pulumi's parsing of stack configuration files", () => {
  const scratch = new TempDir();
  const readings: Record<string, ParsedConfig> = {};
  let env: NodeJS.ProcessEnv;

  const pulumi = (...args: string[]) =>
    runCommand("pulumi", [...args, "--stack", "dev", "--non-interactive"], {
      cwd: scratch.path,
      env,
    });

  before(async () => {
    useInstalledEngine();
    scratch.path = createTempDir();
    env = { ...process.env, ...buildEngineEnv(scratch.path) };
    scratch.write("Pulumi.yaml", "name: a\nruntime: nodejs\n");
    await pulumi("stack", "init");
  });

  after(() => {
    if (process.env["UPDATE_SNAPSHOTS"] !== "1") return;
    writeFileSync(recordedConfigsFile, `${JSON.stringify(readings, null, 2)}\n`);
  });

  for (const [title, text] of Object.entries(configSamples)) {
    it(`matches the recording: ${title}`, async () => {
      scratch.write("Pulumi.dev.yaml", text);
      const { code, stdout } = await pulumi("config", "--json");
      const config = code === 0 ? (JSON.parse(stdout) as Record<string, { value: string }>) : {};
      const values = Object.entries(config).map(([key, { value }]) => [key, value] as const);
      readings[title] = code === 0 ? toParsedConfig(values) : null;
      if (process.env["UPDATE_SNAPSHOTS"] === "1") return;
      expect(readings[title]).to.deep.equal(readRecordedConfigs()[title]);
    });
  }
});
