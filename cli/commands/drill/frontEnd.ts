import { randomBytes } from "node:crypto";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { KubeContext } from "../../../components/kubeClient";
import { CodedError, packageRoot } from "../../../components/util";
import { buildCliArguments, ProcessRunner, SubprocessError } from "../../lib/pulumi/cli/subprocess";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { InterruptibleSession } from "../../lib/temporary/interrupts";
import { writeProject } from "../../lib/temporary/project";

const project = "opennebula-drill";

/** Returns the directory of the temporary Pulumi project and state of the drill in `namespace`. */
export function getProjectDirectory(namespace: string): string {
  return join(tmpdir(), `${project}-${namespace}`);
}

/** Deploys the drill's front-end with `up`, as a failover does, but from a temporary project with a throwaway state. */
export async function deployDrillFrontEnd(
  frontEnd: { readonly name: string; readonly namespace: string; readonly args: FrontEndInputs },
  { kubeconfig }: KubeContext,
  parentEnv: NodeJS.ProcessEnv,
  session: InterruptibleSession,
): Promise<void> {
  const { name, namespace, args } = frontEnd;
  const cwd = getProjectDirectory(namespace);
  // The files contain passwords, so only the current user can open the directory.
  mkdirSync(cwd, { mode: 0o700 });
  const files = {
    "package.json": { name: project, main: "index.js" },
    ...(kubeconfig && { kubeconfig }),
  };
  writeProject(
    cwd,
    { project, stack: "drill", name, args: { ...args, namespace } satisfies FrontEndInputs },
    files,
  );
  const program = join(packageRoot(), "bin/cli/commands/drill/program.js");
  writeFileSync(join(cwd, "index.js"), `require(${JSON.stringify(program)});\n`);
  const modules = resolve(require.resolve("@pulumi/pulumi/package.json"), "../../..");
  symlinkSync(modules, join(cwd, "node_modules"), "junction");
  const env = {
    ...parentEnv,
    ...(kubeconfig && { KUBECONFIG: join(cwd, "kubeconfig") }),
    PULUMI_BACKEND_URL: `file://${cwd}`,
    PULUMI_CONFIG_PASSPHRASE: randomBytes(24).toString("hex"),
  };
  const up = buildCliArguments("up", "--stack=drill", "--yes");
  const shell = new ProcessRunner({ cwd, env }, session.signal);
  try {
    // After an interrupt, this waits until Pulumi has exited, so that Pulumi can't recreate the deleted state.
    await shell.follow(session.log, process.execPath, ...up);
  } catch (error) {
    session.signal.throwIfAborted();
    if (!(error instanceof SubprocessError)) throw error;
    const message = "The front-end couldn't be restored, for the reason above.";
    throw new CodedError("DrillFailed", message, { cause: error });
  }
}
