// Isolates specs from the developer's environment, also in a plain `mocha` run, and from each other.
import { createRequire } from "node:module";
import { config } from "chai";
import { isolatedVariable, isolateEnvironment } from "./environment";

if (process.env[isolatedVariable] === undefined) {
  const keepsHome = process.argv.some((arg) => /tests[/\\](image|cluster|engine|long)\b/.test(arg));
  const env = isolateEnvironment(process.env, keepsHome);
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, env);
  process.umask(0o022);
}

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
};
