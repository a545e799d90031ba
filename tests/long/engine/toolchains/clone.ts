import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildEngineEnv, useInstalledEngine } from "../../../support/engine/engineProject";
import { projectRoot } from "../../../support/projectFiles";
import { findInstalledCommand } from "../../../support/tools/toolbox";
import { runForOutput } from "../../../support/util/runCommand";
import { createTempDir, TempDir } from "../../../support/util/tempDir";

let clone: Promise<string> | undefined;

/** Returns a built clone of the last commit, with the newest Pulumi SDK. All specs share it. */
export function getClone(): Promise<string> {
  clone ??= createClone();
  return clone;
}

async function createClone(): Promise<string> {
  const cwd = join(createTempDir(), "opennebula-kubernetes");
  const options = { cwd, seconds: 900 };
  await runForOutput("git", ["clone", "--quiet", projectRoot, cwd]);
  await runForOutput(
    "npm",
    ["install", "--no-audit", "--save-dev", "@pulumi/pulumi@latest"],
    options,
  );
  await runForOutput("npm", ["run", "build"], options);
  return cwd;
}

/** Returns a function that runs commands in a project, with the clone's providers. */
export async function createShell(cwd: string): Promise<(commands: string) => Promise<string>> {
  useInstalledEngine();
  const env = {
    ...process.env,
    ...buildEngineEnv(cwd),
    // A workstation without providers on PATH must download them into the empty home.
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: String(
      findInstalledCommand("pulumi-resource-kubernetes") !== undefined,
    ),
    PULUMI_HOME: createPulumiHome(await getClone()),
  };
  return (commands) => runForOutput("bash", ["-ec", commands], { cwd, env, seconds: 1100 });
}

/**
 * Creates a Pulumi home whose plugin cache has the providers on PATH, under the versions that a checkout requires. Pulumi
 * downloads the others.
 */
export function createPulumiHome(checkout: string): string {
  const home = new TempDir(createTempDir());
  const versions = ["docker", "kubernetes", "random", "tls"].map((name) => {
    const manifest = readFileSync(
      join(checkout, "node_modules/@pulumi", name, "package.json"),
      "utf8",
    );
    return [name, (JSON.parse(manifest) as { version: string }).version] as const;
  });
  for (const [name, version] of [...versions, ["terraform-provider", "1.0.0"]]) {
    const command = `pulumi-resource-${name}`;
    const installed = findInstalledCommand(command);
    if (installed === undefined) continue;
    home.write(
      `plugins/resource-${name}-v${version}/${command}`,
      `#!/bin/sh\nexec '${installed}' "$@"\n`,
      0o755,
    );
  }
  return home.path;
}
