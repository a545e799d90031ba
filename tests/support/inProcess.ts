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
} from "../../cli/lib/evaluate/evaluate";
import { runInProcess } from "../../cli/lib/evaluate/monitor/inProcess";
import { MockMonitor } from "../../cli/lib/evaluate/monitor/mockMonitor";
import { type StackSnapshot, createSnapshot } from "../../cli/lib/plan/compare/snapshot";
import * as ownPackage from "../../index";
import { projectFolder } from "./projectFiles";
import { temporaryFolder } from "./scratch";
import { settle, withOwnState } from "./settle";

/** Runs a program in the process of the tests, which has the SDKs loaded. */
export function evaluating(program?: () => unknown): ProgramRunner {
  return async (launch) => {
    const { cwd, config, secretKeys } = launch;
    const monitor = new MockMonitor(launch);
    const load = program ?? (() => exportsOf(resolve(cwd, launch.program)));
    const before = process.cwd();
    process.chdir(cwd);
    try {
      const { errors } = await withOwnState(() => {
        pulumi.runtime.setAllConfig({ ...config }, [...secretKeys]);
        return settle(() => runInProcess(load, pulumi, monitor));
      });
      monitor.errors.push(...errors);
      return { code: errors.length, errorOutput: "", findings: monitor };
    } finally {
      process.chdir(before);
    }
  };
}

/** What a module exports, loaded anew; the package that it imports is the one of the sources. */
function exportsOf(file: string): unknown {
  const load = createRequire(file);
  const compiled = join(projectFolder, "bin", "index.js");
  Object.assign(load.cache, { [compiled]: { exports: ownPackage, loaded: true, children: [] } });
  const path = load.resolve(file);
  Reflect.deleteProperty(load.cache, path);
  return load(path);
}

/** Rehearses a project's own program, without a process for it. */
export function rehearseHere(options: EvaluationOptions): Promise<Evaluation> {
  return evaluateProgram(options, evaluating());
}

/** Rehearses a function as the program of a project of its own; without one, what the options name. */
export function rehearseFunction(
  program: (() => unknown) | undefined,
  files: Readonly<Record<string, string>> = {},
  options: EvaluationOptions = {},
): Promise<Evaluation> {
  const cwd = temporaryFolder();
  const all = { "Pulumi.yaml": "name: sample\nruntime: nodejs\n", ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(cwd, name), text);
  return evaluateProgram({ cwd, ...options }, evaluating(program));
}

const key = "key";

/**
 * What a program declares that runs in this process; as a text, it is JavaScript. `config` is what the file of its stack
 * says.
 */
export async function sideInProcess(
  program: string | (() => unknown),
  config: object = {},
): Promise<StackSnapshot> {
  const files = {
    "Pulumi.yaml": "name: cloud\nruntime: nodejs\n",
    "Pulumi.dev.yaml": JSON.stringify({ config }),
  };
  const run = typeof program === "string" ? runScript.bind(undefined, program) : program;
  return createSnapshot(await rehearseFunction(run, files, { key }), {}, key);
}

function runScript(source: string): void {
  const run = compileFunction(source, ["require"]) as (load: NodeJS.Require) => void;
  run(createRequire(join(projectFolder, "program.js")));
}
