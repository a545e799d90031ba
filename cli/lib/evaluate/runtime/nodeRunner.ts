import "../../util/compileCache";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { serialize } from "node:v8";
import type * as pulumi from "@pulumi/pulumi";
import { Monitor, type Site } from "../monitor/mockMonitor";
import { runInProcess } from "./inProcess";
import { defer } from "./lazyRequire";
import { findingsStream } from "./runProgram";

// Rehearses a JavaScript program with the monitor in the same process. Pulumi's own runner takes twice the time: it
// attaches a debugger, loads tracing and connects to the monitor over the network.

// The SDK needs them only to deploy a program's own functions, and they are almost half of its loading time.
function deferUnused(load: NodeJS.Require): void {
  const own = createRequire(load.resolve("@pulumi/pulumi/package.json"));
  defer(own, "@npmcli/arborist", { __esModule: true });
  defer(own, "typescript");
}

async function exportsOf(program: string): Promise<unknown> {
  const loaded = (await import(pathToFileURL(program).href)) as Record<string, unknown>;
  return "default" in loaded ? loaded["default"] : loaded;
}

async function run(program: string): Promise<void> {
  const [site] = (await once(process, "message")) as [Site];
  const monitor = new Monitor(site);
  // The program may have another copy of the SDK than this package.
  const load = createRequire(program);
  deferUnused(load);
  const sdk = load("@pulumi/pulumi") as typeof pulumi;
  const fail = (error: unknown): void => {
    monitor.errors.push(error instanceof Error ? (error.stack ?? error.message) : String(error));
    process.exit(1);
  };
  process.on("uncaughtException", fail).on("unhandledRejection", fail);
  // The program may end the process, which then can't send messages any longer.
  process.once("exit", () => {
    writeFileSync(findingsStream, serialize(monitor));
  });
  await runInProcess(() => exportsOf(program), sdk, monitor);
}

const [, , program = ""] = process.argv;
void run(program);
