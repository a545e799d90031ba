import { commandName } from "../../../lib/args/parser";
import type { KubeApi } from "../../../lib/kubernetes/client";
import type { ObserveResult, ExecOptions } from "../../../lib/pulumi/cli/runner";
import type { CommandContext } from "../../../lib/pulumi/commandContext";
import { parseLocks, describeLocks } from "../../../lib/pulumi/state/locks";
import type { DisplayMode } from "../options";
import type { EngineEventCollector } from "./events";
import { JobLogPoller } from "./jobLogs";
import { NativeProgress } from "./nativeOutput";
import { ProgressRenderer } from "./renderer";

/** Describes a run of `pulumi preview` or `pulumi up`. */
export interface EngineRun {
  readonly args: readonly string[];
  readonly execOptions: ExecOptions;
  readonly display: Exclude<DisplayMode, "native">;
  /** First line of the live display. */
  readonly heading: string;
  /** Diagnostics that were already printed. */
  readonly printed: Set<string>;
  /** True for an update, which Pulumi cancels gracefully on the first signal. */
  readonly isUpdate: boolean;
  /** Kubernetes client for polling Job logs. Undefined for a preview, or if the cluster is unreachable. */
  readonly api?: KubeApi | undefined;
}

/** Runs Pulumi and shows its progress, either summarized or in Pulumi's native output. */
export function runWithProgress(
  run: EngineRun,
  events: EngineEventCollector,
  context: CommandContext,
): Promise<ObserveResult> {
  return (run.display === "details" ? runWithDetails : runWithSummary)(run, events, context);
}

const interruptMessages = {
  preview: ["Canceling. Nothing was changed."],
  update: [
    "Canceling after the running steps finish. Press Ctrl-C again to stop immediately, which may leave changes incomplete.",
    "Stopping immediately.",
  ],
};

async function runWithSummary(
  { args, execOptions, heading, printed, isUpdate, api }: EngineRun,
  events: EngineEventCollector,
  { pulumi, log }: CommandContext,
) {
  const renderer = new ProgressRenderer(log, heading, printed);
  const poller = api && new JobLogPoller(api, renderer.onJobLog);
  const timer = setInterval(() => {
    renderer.render();
    void poller?.poll();
  }, 1000);
  // Print our own message on each signal, because Pulumi's reaction to the signal is hidden with its other output.
  let signalCount = 0;
  const onSignal = (): void => {
    const message = interruptMessages[isUpdate ? "update" : "preview"][signalCount];
    signalCount += 1;
    if (message !== undefined) renderer.print(message);
  };
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  try {
    const result = await pulumi.observe(args, execOptions, {
      onEvent: (event) => {
        events.onEvent(event);
        renderer.onEvent(event);
        poller?.onEvent(event);
      },
      captureOutput: true,
    });
    renderer.close();
    const isExplained = renderer.diagnostics.hasError || needsPassphrase(result) || signalCount > 0;
    if (result.code !== 0 && !isExplained) {
      log(describeLocks(parseLocks(result.output)) ?? extractError(result.output));
    }
    return result;
  } finally {
    process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
    clearInterval(timer);
    renderer.close();
  }
}

async function runWithDetails(
  { args, execOptions, api }: EngineRun,
  events: EngineEventCollector,
  { pulumi }: CommandContext,
) {
  const nativeProgress = new NativeProgress();
  const poller = api && new JobLogPoller(api, nativeProgress.onJobLog);
  const timer = setInterval(() => void poller?.poll(), 2000);
  try {
    return await pulumi.observe(args, nativeProgress.extendExecOptions(execOptions), {
      onEvent: (event) => {
        events.onEvent(event);
        poller?.onEvent(event);
      },
    });
  } finally {
    clearInterval(timer);
    nativeProgress.close();
  }
}

/** Returns true if Pulumi failed because it couldn't prompt for a passphrase. */
export function needsPassphrase({ code, output }: ObserveResult): boolean {
  return code !== 0 && output.includes("passphrase must be set");
}

function extractError(output: string): string {
  if (output.includes("incorrect passphrase")) {
    return `Incorrect passphrase for this stack. Correct PULUMI_CONFIG_PASSPHRASE. If the passphrase is lost, run ${commandName} up --new-passphrase.`;
  }
  const start = output.search(/^error: /m);
  return output.slice(Math.max(0, start)).trim();
}
