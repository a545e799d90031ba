// Each process of mocha loads what the specs need. Most of that time would go to Pulumi's rare parts, and to the 600 files of the
// Kubernetes client, which are one file where the package is compiled.
import { register } from "node:module";
import { pathToFileURL } from "node:url";
import "../../stack/quickly";
import { projectFolder } from "./projectFiles";

const compiled = new URL(
  "bin/cli/lib/kubernetes/clientNode.mjs",
  pathToFileURL(`${projectFolder}/`),
).href;
const hooks = `export const resolve = (name, context, next) =>
  name.endsWith("/clientNode.mjs")
    ? { url: ${JSON.stringify(compiled)}, shortCircuit: true }
    : next(name, context);`;
register(`data:text/javascript,${encodeURIComponent(hooks)}`);
