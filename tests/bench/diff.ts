import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { UserProject } from "../support/cli/userProject";
import { stackReferenceProgram } from "../support/engine/userPrograms";
import { compileCommit, previousRelease } from "../support/image/release";
import { projectRoot } from "../support/projectFiles";
import { minimal } from "../support/scenarios";
import { runForOutput } from "../support/util/runCommand";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Duration of `diff` for an edit of a TypeScript program. Needs neither a cluster nor Pulumi. */
export const part: Benchmark = { runs: 7, measure };

const programs = {
  "known inputs": `import { OpenNebula } from "opennebula-kubernetes";
    new OpenNebula("one", ${JSON.stringify({ ...minimal, hostname: "COLOR.example.net" })});`,
  "a StackReference": stackReferenceProgram.files["index.ts"] ?? "",
};

async function measure(runs: number): Promise<readonly string[]> {
  const release = await compileCommit(previousRelease);
  const lines: string[] = [];
  for (const [title, program] of Object.entries(programs)) {
    const { current, baseline } = await measureRounds(runs, {
      current: await prepareDiff(program, projectRoot),
      baseline: await prepareDiff(program, release),
    });
    lines.push(
      formatFigure(
        "s",
        [`\`diff\` with ${title}`, current],
        [`commit ${previousRelease}`, baseline],
      ),
    );
  }
  return lines;
}

/** Creates an edited project that uses a built checkout. Returns a function that times `diff`, with warm caches. */
async function prepareDiff(program: string, checkout: string): Promise<() => Promise<number>> {
  const source = program.replace(
    '"opennebula-kubernetes"',
    JSON.stringify(join(checkout, "bin/index.js")),
  );
  const project = new UserProject({
    ".gitignore": "node_modules\n",
    "package.json": '{ "main": "index.ts" }',
    "site.json": JSON.stringify({ args: minimal }),
    "index.ts": source.replace("COLOR", "blue"),
  });
  rmSync(project.resolve("node_modules"));
  symlinkSync(join(checkout, "node_modules"), project.resolve("node_modules"));
  project.commit();
  project.write("index.ts", source.replace("COLOR", "green"));
  const args = [join(checkout, "bin/cli/main.js"), "diff", "--base=main", "--fail-on=never"];
  const run = () => runForOutput(process.execPath, args, { cwd: project.path });
  await run();
  return () => measureSeconds(run);
}
