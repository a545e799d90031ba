import { enableCompileCache, getCompileCacheDir } from "node:module";
import { dirname } from "node:path";

// Compiling the SDKs dominates offline evaluation. NODE_COMPILE_CACHE sets the cache's location, and
// NODE_DISABLE_COMPILE_CACHE=1 disables it.
enableCompileCache();
// Share the cache with the Pulumi program. Node.js reports a version-specific subdirectory of the cache root.
const directory = getCompileCacheDir();
if (directory !== undefined) process.env["NODE_COMPILE_CACHE"] ??= dirname(directory);
