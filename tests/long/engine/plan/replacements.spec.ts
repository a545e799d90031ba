import { mkdirSync } from "node:fs";
import { join } from "node:path";
import * as automation from "@pulumi/pulumi/automation";
import { expect } from "chai";
import { DiffProject } from "../../../support/cli/diffProject";
import { buildEngineEnv, useInstalledEngine } from "../../../support/engine/engineProject";
import {
  cascadeNamespace,
  cascadingProgram,
  lifecycleProgram,
  expectedReplacements,
} from "../../../support/engine/replacementPrograms";
import { recordResourceChanges } from "../../../support/engine/resourceChanges";
import { kubectl } from "../../../support/kubernetes/kubectl";

describe("engine replacements match the plan", () => {
  before(useInstalledEngine);
  after(async () => {
    await kubectl(["delete", "namespace", cascadeNamespace, "--wait=false", "--ignore-not-found"]);
  });

  // Before 4.32, the Kubernetes provider doesn't render YAML files if a kubeconfig is set.
  const noKubeconfig = { KUBECONFIG: "" };
  for (const [title, program, text, directoryName, steps, env] of [
    [
      "for resources that depend on a replaced Secret",
      cascadingProgram,
      "bc",
      "files",
      expectedReplacements.cascading,
      {},
    ],
    [
      "for lifecycle options in the program",
      lifecycleProgram,
      "b",
      "files",
      expectedReplacements.lifecycle,
      noKubeconfig,
    ],
    [
      "for a provider with a different target",
      lifecycleProgram,
      "a",
      "others",
      expectedReplacements.moved,
      noKubeconfig,
    ],
  ] as const) {
    it(title, async () => {
      const project = new DiffProject();
      const configure = (value: string, name: string): void => {
        const folder = join(project.directory, name);
        mkdirSync(folder, { recursive: true });
        project.writeStackConfig({ text: value, folder });
      };
      project.write("index.js", program);
      const stack = await automation.LocalWorkspace.createOrSelectStack(
        { stackName: "dev", workDir: project.directory },
        { envVars: { ...buildEngineEnv(project.directory), ...env } },
      );
      configure("a", "files");
      await stack.up();
      configure(text, directoryName);
      expect(await recordResourceChanges((options) => stack.preview(options))).to.have.members(
        steps.map((step) => step.replace(" Provider ", " kubernetes ")),
      );
    });
  }
});
