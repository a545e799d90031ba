import { spawn } from "node:child_process";
import { Socket } from "node:net";
import { basename } from "node:path";
import { outputOf } from "../../terminal/output";
import { Failure } from "../../util/errors";

/** A process that serves one of Pulumi's gRPC protocols. */
export interface Service {
  /** Host and port. */
  readonly address: string;
  /** Its error output so far. */
  errorOutput(): string;
  stop(): void;
}

/** Starts a service. It prints its port first; everything after that goes to our error output. */
export function startService(
  file: string,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<Service> {
  const child = spawn(file, [...args], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
  const stop = (): void => {
    process.off("exit", stop);
    child.kill();
  };
  process.once("exit", stop);
  let errorOutput = "";
  child.stderr.on("data", (part: Buffer) => {
    errorOutput += part.toString();
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject).once("close", () => {
      reject(
        new Failure(`${basename(file)} ended before it printed its port. ${errorOutput}`.trim()),
      );
    });
    child.stdout.once("data", (line: Buffer) => {
      child.stdout.pipe(outputOf(process.stderr), { end: false });
      // The service doesn't keep this process running; a pending call does.
      child.unref();
      for (const pipe of [child.stdout, child.stderr]) if (pipe instanceof Socket) pipe.unref();
      resolve({
        address: `127.0.0.1:${line.toString().trim()}`,
        errorOutput: () => errorOutput,
        stop,
      });
    });
  });
}
