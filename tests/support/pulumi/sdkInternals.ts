import { createRequire } from "node:module";
import * as pulumi from "@pulumi/pulumi";
import * as state from "@pulumi/pulumi/runtime/state";

/** Internals that the Pulumi SDK has at run time but omits from its type declarations. Only this file may use them. */
interface SdkInternals {
  readonly runtime: { waitForRPCs(): Promise<void> };
  readonly unknown: unknown;
}

interface StateInternals {
  withLocalStorage<T>(work: () => T): T;
}

interface OutputInternals<T> {
  readonly isKnown: Promise<boolean>;
  promise(): Promise<T>;
}

const sdk = pulumi as unknown as SdkInternals;

// Skip the SDK's slow source map lookup of the stack trace for each resource.
const stackTrace = createRequire(__filename)("@pulumi/pulumi/runtime/stackTrace") as object;
Object.assign(stackTrace, { getStackTrace: () => [] });

/** Returns an Output that is unknown during the preview. */
export function createUnknownOutput(): pulumi.Output<string> {
  return pulumi.output(sdk.unknown) as pulumi.Output<string>;
}

/** Resolves an Output. Throws if the Output is unknown, instead of waiting forever. */
export async function resolveOutput<T>(output: pulumi.Input<T>): Promise<pulumi.Unwrap<T>> {
  const internals = pulumi.output(output) as unknown as OutputInternals<pulumi.Unwrap<T>>;
  if (!(await internals.isKnown)) throw new Error("The Output is unknown");
  return internals.promise();
}

/** Returns true if an Output is known. */
export function isKnown(output: pulumi.Output<unknown>): Promise<boolean> {
  return (output as unknown as OutputInternals<unknown>).isKnown;
}

/** A program's return value, and the errors thrown while its Outputs resolved. */
export interface ProgramOutcome<T> {
  readonly result: T;
  /** The distinct error messages. The SDK reports an error once for each resource that depends on the value. */
  readonly errors: readonly string[];
}

/** Runs `work` with separate SDK settings and a separate root resource, so that programs don't affect each other. */
export function withIsolatedSdkState<T>(work: () => T): T {
  return (state as unknown as StateInternals).withLocalStorage(work);
}

/** Runs a program and waits until all its resources are registered. */
export async function runUntilSettled<T>(program: () => T): Promise<ProgramOutcome<T>> {
  const errors = new Set<string>();
  const { stackTraceLimit } = Error;
  // The SDK captures a stack trace for each promise, which takes 80% of the time of a mock deployment.
  Error.stackTraceLimit = 0;
  const listeners = process.listeners("unhandledRejection");
  process.removeAllListeners("unhandledRejection");
  const failed = new Promise<void>((resolve) => {
    process.on("unhandledRejection", (reason) => {
      errors.add(reason instanceof Error ? reason.message : String(reason));
      setTimeout(resolve, 500);
    });
  });
  try {
    const result = program();
    // If the ID of a resource read rejects, the SDK never completes the read, and `waitForRPCs` would hang.
    await Promise.race([sdk.runtime.waitForRPCs(), failed]);
    await flushRejections();
    return { result, errors: [...errors] };
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    process.removeAllListeners("unhandledRejection");
    for (const listener of listeners) process.on("unhandledRejection", listener);
  }
}

// Node.js emits `unhandledRejection` only after the microtask queue has drained.
function flushRejections(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
