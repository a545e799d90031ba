import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { skipBecause, skipWithout } from "../../../support/mocha/skip";
import { projectRoot } from "../../../support/projectFiles";
import { getRubyForkServer } from "../../../support/scripts/rubyForkServer";
import { runCommand } from "../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../support/util/tempDir";

/** The result of a Ruby test, as tests/caretaker/support.rb writes it. */
interface Outcome {
  skipped: boolean;
  text: string | null;
}

const testDirectory = join(projectRoot, "tests", "caretaker");
const image = createTempDir();
const files = readdirSync(testDirectory).filter((name) => name.endsWith("_test.rb"));

/** Runs a Ruby test file and returns the results by test name. Results are missing if Ruby exits early. */
async function runTestFile(file: string): Promise<Readonly<Record<string, Outcome>>> {
  const scratch = new TempDir(createTempDir());
  const outcomesFile = scratch.write("outcomes.json", "{}");
  const { variables } = await getRubyForkServer();
  const env = { ...process.env, ...variables, OUTCOMES: outcomesFile, IMAGE_ROOT: image };
  const { stdout, stderr } = await runCommand("ruby", [join(testDirectory, file)], {
    env,
    seconds: 600,
  });
  const outcomes = JSON.parse(readFileSync(outcomesFile, "utf8")) as Record<string, Outcome>;
  expect(outcomes, `${stdout}\n${stderr}`).not.to.deep.equal({});
  return outcomes;
}

describe("The maintenance agent's Minitest suite", function () {
  this.timeout(600_000);
  skipWithout("ruby");
  before(async function () {
    const { code } = await runCommand("ruby", ["-r", "minitest", "-r", "nokogiri", "-e", "0"]);
    if (code !== 0) skipBecause(this, "Ruby has no minitest, or no nokogiri");
  });

  for (const file of files) {
    describe(file, () => {
      let outcomes: Readonly<Record<string, Outcome>> = {};
      before(async () => {
        outcomes = await runTestFile(file);
      });

      for (const [, name = ""] of readFileSync(join(testDirectory, file), "utf8").matchAll(
        /^ *def (test_\w+)/gm,
      )) {
        it(name.slice("test_".length).replaceAll("_", " "), function () {
          const outcome = outcomes[name] ?? { skipped: false, text: "it didn't run" };
          if (outcome.skipped) skipBecause(this, outcome.text ?? "");
          expect(outcome.text, outcome.text ?? "").to.equal(null);
        });
      }
    });
  }
});
