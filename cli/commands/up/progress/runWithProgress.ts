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

/** A preview or an update of Pulumi's. */
export interface Run {
  readonly args: readonly string[];
  readonly place: Place;
  readonly display: Exclude<Display, "pulumi">;
  /** What it does, as the head of the lines that move. */
  readonly lead: string;
  /** What was said already. */
  readonly said: Set<string>;
  /** It changes something, so it takes care where it stops. */
  readonly isUpdate: boolean;
  /** Undefined if nobody may ask Jobs what they do. */
  readonly api?: Api | undefined;
}

/** Runs it, and shows how it goes on: in our words, or in Pulumi's rows. */
export function observed(run: Run, told: Told, tools: Tools): Promise<Observed> {
  return run.display === "rows" ? inRows(run, told, tools) : inWords(run, told, tools);
}

const stopping = {
  preview: ["Stops. Nothing was changed."],
  update: [
    "Stops when what has begun has ended. Ctrl-C again stops at once, and may leave something half done.",
    "Stops at once.",
  ],
};

async function inWords(
  { args, place, lead, said, isUpdate, api }: Run,
  told: Told,
  { pulumi, say }: Tools,
) {
  const view = new View(say, lead, said);
  const progress = api && new Progress(api, view.tell);
  const timer = setInterval(() => {
    view.look();
    void progress?.look();
  }, 1000);
  // Pulumi gets the signal as well, and its own answer isn't shown.
  let stops = 0;
  const stop = (): void => {
    const words = stopping[isUpdate ? "update" : "preview"][stops];
    stops += 1;
    if (words !== undefined) view.print(words);
  };
  process.on("SIGINT", stop).on("SIGTERM", stop);
  try {
    const ended = await pulumi.observe(args, place, {
      hear: (event) => {
        told.hear(event);
        view.hear(event);
        progress?.hear(event);
      },
      isHidden: true,
    });
    view.close();
    const isExplained = view.messages.hasError || asksForPassphrase(ended) || stops > 0;
    if (ended.code !== 0 && !isExplained) {
      say(lockText(locksIn(ended.output)) ?? reasonIn(ended.output));
    }
    return ended;
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
    clearInterval(timer);
    view.close();
  }
}

async function inRows({ args, place, api }: Run, told: Told, { pulumi }: Tools) {
  const rows = new Rows();
  const progress = api && new Progress(api, rows.tell);
  const timer = setInterval(() => void progress?.look(), 2000);
  try {
    return await pulumi.observe(args, rows.placeFor(place), {
      hear: (event) => {
        told.hear(event);
        progress?.hear(event);
      },
      shown: rowsFor(args),
    });
  } finally {
    clearInterval(timer);
    rows.end();
  }
}

/** True if Pulumi would have asked for a passphrase on a terminal of its own. */
export function asksForPassphrase({ code, output }: Observed): boolean {
  return code !== 0 && output.includes("passphrase must be set");
}

/** What Pulumi says at its end, without what it printed before. */
function reasonIn(output: string): string {
  if (output.includes("incorrect passphrase")) {
    return `The secrets of this stack have another passphrase; correct PULUMI_CONFIG_PASSPHRASE. If it is lost, run ${commandName} up --new-passphrase.`;
  }
  const at = output.search(/^error: /m);
  return output.slice(Math.max(0, at)).trim();
}
