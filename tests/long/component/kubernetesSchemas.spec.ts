import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { load } from "js-yaml";
import { skipBecause } from "../../support/mocha/skip";
import { evaluateInProcess } from "../../support/pulumi/evaluateInProcess";
import {
  isBuiltInKind,
  type Manifest,
  listShippedStacks,
} from "../../support/pulumi/renderedManifests";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { runCommand } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";

const validator = "kubernetes-validate";
/** Kubernetes 1.29 is the oldest version that enables native sidecars by default. */
const supported = ["1.29", "1.37"];
const newestWithoutSidecars = "1.27";

describe("Kubernetes schema validation of all shipped stacks", function () {
  this.timeout(300_000);
  const directory = createTempDir();
  const files: string[] = [];

  before(async function () {
    if (findExecutableOnPath(validator, process.env) === undefined) {
      skipBecause(this, `${validator} isn't on PATH (pip install ${validator})`);
    }
    for (const [index, { directory: cwd, stack, program }] of listShippedStacks().entries()) {
      const evaluation = await evaluateInProcess({ cwd, stack, program });
      for (const { file, text } of evaluation.files) {
        if (!isBuiltInKind(load(text) as Manifest)) continue;
        files.push(join(directory, `${index}-${stack}-${file}`));
        writeFileSync(files.at(-1) ?? "", text);
      }
    }
  });

  /** Validates manifests against a Kubernetes version and returns the errors. Unknown fields are errors. */
  async function findSchemaErrors(version = "", manifests = files): Promise<string> {
    const args = ["-k", version, "--strict", "--quiet", ...manifests];
    const { code, stdout, stderr } = await runCommand(validator, args, { seconds: 240 });
    expect(code).to.equal(stdout + stderr === "" ? 0 : 1);
    return stdout + stderr;
  }

  // A field that exists in both versions also exists in every version between them.
  it("passes for the oldest and the newest supported version", async () => {
    expect(files).not.to.be.empty;
    for (const version of supported) expect(await findSchemaErrors(version)).to.equal("");
  });

  it("fails for a version without native sidecars", async () => {
    const statefulSets = files.filter((file) => file.includes("statefulset"));
    expect(await findSchemaErrors(newestWithoutSidecars, statefulSets.slice(0, 1))).to.contain(
      "restartPolicy",
    );
  });
});
