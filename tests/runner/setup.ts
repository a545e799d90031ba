// Isolates specs from the developer's environment, also in a plain `mocha` run, and from each other.
import { createRequire } from "node:module";
import { config } from "chai";
import { hideUndeclaredTools } from "../support/mocha/tools";
import { integrationTools } from "../support/tools/catalog";
import { type Access, isolatedVariable, isolateEnvironment } from "./environment";

function findAccess(args: readonly string[]): Access {
  if (args.some((arg) => /tests[/\\]long\b/.test(arg))) return "long";
  return args.some((arg) => /tests[/\\](image|cluster|engine)\b/.test(arg))
    ? "integration"
    : "local";
}

if (process.env[isolatedVariable] === undefined) {
  const env = isolateEnvironment(process.env, findAccess(process.argv));
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, env);
  process.umask(0o022);
}

const access = process.env[isolatedVariable];
if (access !== "long") hideUndeclaredTools(access === "integration" ? integrationTools : []);

// The summary of a run has an error's message without its diff, where "[ Array(4) ]" would hide the cause.
config.truncateThreshold = 0;

export const mochaHooks = {
  // In parallel mode, Mocha calls this once per spec file. A mocked preview would otherwise outlast its file.
  beforeAll(): void {
    const settings = createRequire(__filename)("@pulumi/pulumi/runtime/settings") as {
      _setIsDryRun: (isDryRun: boolean) => void;
    };
    settings._setIsDryRun(false);
  },

  // A parallel run reports a spec file only at its end, which a long test may not reach within the time limit.
  afterEach(this: Mocha.Context): void {
    if (access !== "long" || process.env["MOCHA_WORKER_ID"] === undefined) return;
    const { state = "skipped", title = "", err } = this.currentTest ?? {};
    process.stdout.write(`${[`[${state}] ${title}`, err?.stack ?? []].flat().join("\n")}\n`);
  },
};
