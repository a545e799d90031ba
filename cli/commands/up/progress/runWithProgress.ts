import { commandName } from "../../../lib/args/parse";
import type { Api } from "../../../lib/kubernetes/client";
import type { Observed, Place } from "../../../lib/pulumi/cli/runner";
import type { Tools } from "../../../lib/pulumi/commandContext";
import { locksIn, lockText } from "../../../lib/pulumi/state/lock";
import type { Display } from "../pulumiFlags";
import type { Told } from "./engineEvents";
import { Progress } from "./jobLogs";
import { Rows, rowsFor } from "./nativeOutput";
import { View } from "./renderer";

/** Describes a run of `pulumi preview` or `pulumi up`. */
export interface Run {
  readonly args: readonly string[];
  readonly place: Place;
  readonly display: Exclude<Display, "native">;
  /** First line of the live display. */
  readonly lead: string;
  /** Diagnostics that were already printed. */
  readonly said: Set<string>;
  /** True for an update, which Pulumi cancels gracefully on the first signal. */
  readonly isUpdate: boolean;
  /** Used to poll Job logs. Undefined for a preview, or if the cluster is unreachable. */
  readonly api?: Api | undefined;
}

/** Runs Pulumi and shows its progress, either summarized or in Pulumi's native output. */
export function observed(run: Run, events: Told, context: Tools): Promise<Observed> {
  return run.display === "details"
    ? runWithDetails(run, events, context)
    : runWithSummary(run, events, context);
}

const interruptMessages = {
  preview: ["Canceling. Nothing was changed."],
  update: [
    "Canceling after the running steps finish. Press Ctrl-C again to stop immediately, which may leave changes incomplete.",
    "Stopping immediately.",
  ],
};

async function runWithSummary(
  { args, place: execOptions, lead: heading, said: printed, isUpdate, api }: Run,
  events: Told,
  { pulumi, say: log }: Tools,
) {
  const renderer = new View(log, heading, printed);
  const poller = api && new Progress(api, renderer.tell);
  const timer = setInterval(() => {
    renderer.look();
    void poller?.look();
  }, 1000);
  // Pulumi also receives the signal, but its response is hidden with the rest of its output.
  let signalCount = 0;
  const onSignal = (): void => {
    const message = interruptMessages[isUpdate ? "update" : "preview"][signalCount];
    signalCount += 1;
    if (message !== undefined) renderer.print(message);
  };
  process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
  try {
    const result = await pulumi.observe(args, execOptions, {
      hear: (event) => {
        events.hear(event);
        renderer.hear(event);
        poller?.hear(event);
      },
      isHidden: true,
    });
    renderer.close();
    const isExplained = renderer.messages.hasError || asksForPassphrase(result) || signalCount > 0;
    if (result.code !== 0 && !isExplained) {
      log(lockText(locksIn(result.output)) ?? extractError(result.output));
    }
    return result;
  } finally {
    process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
    clearInterval(timer);
    renderer.close();
  }
}

async function runWithDetails(
  { args, place: execOptions, api }: Run,
  events: Told,
  { pulumi }: Tools,
) {
  const nativeProgress = new Rows();
  const poller = api && new Progress(api, nativeProgress.tell);
  const timer = setInterval(() => void poller?.look(), 2000);
  try {
    return await pulumi.observe(args, nativeProgress.placeFor(execOptions), {
      hear: (event) => {
        events.hear(event);
        poller?.hear(event);
      },
      shown: rowsFor(args),
    });
  } finally {
    clearInterval(timer);
    nativeProgress.end();
  }
}

/** Returns true if Pulumi failed because it couldn't prompt for a passphrase. */
export function asksForPassphrase({ code, output }: Observed): boolean {
  return code !== 0 && output.includes("passphrase must be set");
}

/** Extracts the final error from Pulumi's output. */
function extractError(output: string): string {
  if (output.includes("incorrect passphrase")) {
    return `Incorrect passphrase for this stack. Correct PULUMI_CONFIG_PASSPHRASE. If the passphrase is lost, run ${commandName} up --new-passphrase.`;
  }
  const start = output.search(/^error: /m);
  return output.slice(Math.max(0, start)).trim();
}
