import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { compileFunction } from "node:vm";
import * as pulumi from "@pulumi/pulumi";
import {
  type ProgramRunner,
  type Evaluation,
  type EvaluationOptions,
  evaluateProgram,
} from "../../../cli/lib/evaluate/evaluation";
import { runInProcess } from "../../../cli/lib/evaluate/monitor/inProcess";
import { MockMonitor } from "../../../cli/lib/evaluate/monitor/mockMonitor";
import { trackOrigins } from "../../../cli/lib/evaluate/monitor/originTracking";
import { type StackSnapshot, createSnapshot } from "../../../cli/lib/plan/compare/snapshot";
import * as ownPackage from "../../../index";
import { projectRoot } from "../projectFiles";
import { createTempDir } from "../util/tempDir";
import { runUntilSettled, withIsolatedSdkState } from "./sdkInternals";

/** Creates a runner that evaluates programs in the test process, which avoids loading the SDKs for each program. */
export function createInProcessRunner(program?: () => unknown): ProgramRunner {
  return async (launch) => {
    const { cwd, config, secretKeys } = launch;
    const monitor = new MockMonitor(launch);
    const load = program ?? (() => loadProgram(resolve(cwd, launch.program)));
    const previousCwd = process.cwd();
    process.chdir(cwd);
    try {
      const { errors } = await withIsolatedSdkState(() => {
        pulumi.runtime.setAllConfig({ ...config }, [...secretKeys]);
        const undo = trackOrigins(createRequire(__filename), launch.project.directory);
        return runUntilSettled(() => runInProcess(load, pulumi, monitor)).finally(undo);
      });
      monitor.errors.push(...errors);
      return { code: errors.length, errorOutput: "", findings: monitor };
    } finally {
      process.chdir(previousCwd);
    }
  };
}

/**
 * Loads a program and returns its exports. The CLI needs no equivalent, because it starts a process for each program.
 *
 * Node.js has no API to reload or redirect a CommonJS module, so this edits `require.cache`. Evicting the program makes
 * it run again. Seeding bin/index.js makes it import the already loaded sources, not a second, compiled copy.
 */
function loadProgram(file: string): unknown {
  const load = createRequire(file);
  const compiled = join(projectRoot, "bin", "index.js");
  Object.assign(load.cache, { [compiled]: { exports: ownPackage, loaded: true, children: [] } });
  const path = load.resolve(file);
  Reflect.deleteProperty(load.cache, path);
  return load(path);
}

/** Evaluates a project's program in the test process. */
export function evaluateInProcess(options: EvaluationOptions): Promise<Evaluation> {
  return evaluateProgram(options, createInProcessRunner());
}

/** Evaluates a function as the program of a temporary project. Without a function, `options` selects the program. */
export function evaluateFunction(
  program: (() => unknown) | undefined,
  files: Readonly<Record<string, string>> = {},
  options: EvaluationOptions = {},
): Promise<Evaluation> {
  const cwd = createTempDir();
  const all = { "Pulumi.yaml": "name: sample\nruntime: nodejs\n", ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(cwd, name), text);
  return evaluateProgram({ cwd, ...options }, createInProcessRunner(program));
}

const key = "key";

/**
 * Evaluates a function or JavaScript source in the test process, and returns its snapshot. `config` is the stack
 * configuration.
 */
export async function snapshotInProcess(
  program: string | (() => unknown),
  config: object = {},
): Promise<StackSnapshot> {
  const files = {
    "Pulumi.yaml": "name: cloud\nruntime: nodejs\n",
    "Pulumi.dev.yaml": JSON.stringify({ config }),
  };
  const run = typeof program === "string" ? runScript.bind(undefined, program) : program;
  return createSnapshot(await evaluateFunction(run, files, { key }), {}, key);
}

function runScript(source: string): void {
  const run = compileFunction(source, ["require"]) as (load: NodeJS.Require) => void;
  run(createRequire(join(projectRoot, "program.js")));
}
