#!/usr/bin/env node
/* oxlint-disable typescript/no-require-imports -- import() would scan the whole bundle for its exports, which takes 0.3 s. */
import "./lib/util/compileCache";
import type * as RootCommand from "./rootCommand";
import type * as Run from "./run";

const args = process.argv.slice(2);
// The top-level help has its own small bundle, because compiling all commands would add half to its start-up time.
if (args.every((arg) => arg === "--help" || arg === "-h")) {
  (require("./rootCommand") as typeof RootCommand).printProgramHelp();
} else {
  (require("./run") as typeof Run).run(args);
}
