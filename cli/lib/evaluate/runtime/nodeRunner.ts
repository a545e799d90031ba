import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { serialize } from "node:v8";
import type * as pulumi from "@pulumi/pulumi";
import { runInProcess } from "../monitor/inProcess";
import { MockMonitor, type EvaluationContext } from "../monitor/mockMonitor";
import { trackOrigins } from "../monitor/originTracking";
import { FileShield } from "./fileShield";
import { recordFd } from "./process";

// Entry point of the child process that evaluates a JavaScript program against an in-process monitor. Pulumi's runner takes
// twice as long: it attaches a debugger, loads tracing and connects to the monitor over gRPC.

async function importProgram(program: string): Promise<unknown> {
  const loaded = (await import(pathToFileURL(program).href)) as Record<string, unknown>;
  return "default" in loaded ? loaded["default"] : loaded;
}

async function run(program: string): Promise<void> {
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- `process` is an EventEmitter, but typed as an interface.
  const [context] = (await once(process, "message")) as [EvaluationContext];
  const monitor = new MockMonitor(context);
  // The program may use a different copy of the SDK than this package.
  const sdk = createRequire(program)("@pulumi/pulumi") as typeof pulumi;
  const projectDir = process.env["PULUMI_ROOT_DIRECTORY"] ?? context.cwd;
  trackOrigins(createRequire(program), projectDir, new FileShield().install());
  const fail = (error: unknown): void => {
    monitor.errors.push(error instanceof Error ? (error.stack ?? error.message) : String(error));
    process.exit(1);
  };
  process.on("uncaughtException", fail).on("unhandledRejection", fail);
  // Write synchronously on exit: the program may call `process.exit`, after which IPC messages are lost.
  process.once("exit", () => {
    writeFileSync(recordFd, serialize(monitor));
  });
  await runInProcess(() => importProgram(program), sdk, monitor);
}

const [, , program = ""] = process.argv;
void run(program);
