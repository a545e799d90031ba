// Gives a plain `mocha` run the same isolated environment as `npm test`.
import { isolatedVariable, isolateEnvironment } from "./environment";

if (process.env[isolatedVariable] === undefined) {
  const keepsHome = process.argv.some((arg) => /tests[/\\](image|cluster|engine|long)\b/.test(arg));
  const env = isolateEnvironment(process.env, keepsHome);
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, env);
  process.umask(0o022);
}
