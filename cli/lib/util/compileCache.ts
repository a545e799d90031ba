import * as modules from "node:module";
import { dirname } from "node:path";

// Enables the compile cache of Node.js 22 and later, since compiling the SDKs dominates offline evaluation.
// NODE_COMPILE_CACHE sets its location, and NODE_DISABLE_COMPILE_CACHE=1 disables it.
if ("enableCompileCache" in modules) {
  modules.enableCompileCache();
  // Share the cache with the Pulumi program. Node.js reports a version-specific subdirectory of the cache root.
  const directory = modules.getCompileCacheDir();
  if (directory !== undefined) process.env["NODE_COMPILE_CACHE"] ??= dirname(directory);
}
