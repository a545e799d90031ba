import type { EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";
import { componentType } from "../../../../components/util";
import type { Tools } from "../../../lib/pulumi/commandContext";
import type { Terminal } from "../../../lib/terminal/interactive";
import { inOneLine, shortened, visible } from "../../../lib/terminal/output";
import { durationText } from "../../../lib/util/duration";
import { enumerated } from "../../../lib/util/text";
import { Messages } from "./diagnostics";
import { readableNote } from "./errorText";
import type { Tell } from "./jobLogs";

/**
 * The verb that is logged when a step completes. Steps of other operations only read or clean up the state, and aren't
 * shown.
 */
const verbs: Readonly<Partial<Record<StepEventMetadata["op"], string>>> = {
  create: "created",
  import: "imported",
  update: "updated",
  delete: "deleted",
  "create-replacement": "replaced",
  "import-replacement": "replaced",
  // The last step of a replacement, and often the longest. It is shown only while it runs.
  "delete-replaced": "",
};

interface RunningStep {
  readonly verb: string;
  readonly kind: string;
  readonly name: string;
  readonly since: number;
  /** The latest status message. */
  readonly text: string;
}

interface CompletedStep extends RunningStep {
  readonly time: number;
}

const second = 1000;
const minute = 60 * second;

/** Steps that complete faster than this are batched into one log line. */
const slowStepMs = 3 * second;

/** How long a batch waits for more steps. */
const batchWindowMs = 15 * second;

/** Renders the progress of an update: as a live display on a terminal, otherwise as a log line per completed step. */
export class View {
  private readonly running = new Map<string, RunningStep>();
  private readonly ended: CompletedStep[] = [];
  private readonly reminded = new Map<string, number>();
  private readonly begun: number;
  private count = 0;
  /** Line lengths of the live display. */
  private drawn: readonly number[] = [];
  readonly messages: Messages;

  constructor(
    private readonly say: Tools["say"],
    private readonly lead: string,
    printed = new Set<string>(),
    private readonly terminal: Terminal = process.stderr,
    private readonly now: () => number = () => performance.now(),
  ) {
    this.begun = now();
    this.messages = new Messages(this.print, printed);
  }

  readonly hear = (event: EngineEvent): void => {
    const { resourcePreEvent, resOutputsEvent, resOpFailedEvent, diagnosticEvent } = event;
    if (resourcePreEvent !== undefined && resourcePreEvent.planning !== true) {
      this.begin(resourcePreEvent.metadata);
    }
    if (resOutputsEvent !== undefined) this.end(resOutputsEvent.metadata, true);
    if (resOpFailedEvent !== undefined) this.end(resOpFailedEvent.metadata, false);
    const { urn = "", ephemeral = false, message = "", severity = "" } = diagnosticEvent ?? {};
    if (ephemeral) this.note(urn, inOneLine(readableNote(severity, message)));
    else this.messages.hear(event);
  };

  readonly tell: Tell = ({ urn }, text) => {
    this.note(urn, text);
  };

  /** Prints a permanent line above the live display. */
  readonly print = (text: string): void => {
    this.clear();
    this.say(text);
  };

  look(): void {
    if (this.terminal.isTTY) this.draw();
    else this.log();
  }

  /** Flushes the log and erases the live display. */
  close(): void {
    if (!this.terminal.isTTY) this.logEnded();
    this.clear();
  }

  private begin({ op, urn, type, new: state, old }: StepEventMetadata): void {
    const isRetained = op === "delete" && (old?.retainOnDelete === true || type.endsWith("Patch"));
    const verb = isRetained ? "retained" : verbs[op];
    // The component inspects existing objects through Patch resources. Showing those would suggest a second namespace.
    if (op === "create" && type.endsWith("Patch") && urn.includes(`${componentType}$`)) return;
    // Components do no work of their own, and default providers are an implementation detail.
    if (verb === undefined || (state ?? old)?.custom !== true || type.startsWith("pulumi:")) return;
    const kind = (type.split(":").at(-1) ?? type).replace(/(?<=.)Patch$/, "");
    const name = urn.split("::").slice(3).join("::");
    this.running.set(urn, { verb, kind, name, since: this.now(), text: "" });
    // Each step of a replacement restarts the heartbeat interval.
    this.reminded.delete(urn);
  }

  private end({ urn }: StepEventMetadata, succeeded: boolean): void {
    const step = this.running.get(urn);
    this.running.delete(urn);
    if (step === undefined || step.verb === "") return;
    this.count += 1;
    this.ended.push({
      ...step,
      verb: succeeded ? step.verb : "failed:",
      time: this.now() - step.since,
    });
  }

  private note(urn: string, text: string): void {
    const step = this.running.get(urn);
    if (step !== undefined && text !== "") this.running.set(urn, { ...step, text });
  }

  private draw(): void {
    const steps = [...this.running.values()].sort((a, b) => a.since - b.since);
    const done = this.count === 0 ? "" : `, ${this.count} done`;
    const lines = [
      `${this.lead}: ${durationText(this.now() - this.begun)}${done}`,
      ...steps.slice(0, 5).map((step) => `  ${this.waiting(step)}`),
    ];
    const rows = lines.map((line) => shortened(visible(line), this.columns - 1));
    this.clear();
    this.terminal.write(rows.map((row) => `${row}\n`).join(""));
    this.drawn = rows.map((row) => row.length);
  }

  private waiting({ verb, kind, name, since, text }: RunningStep): string {
    const prefix = verb === "" ? "old " : "";
    const status = text === "" ? "" : `: ${text}`;
    return `${prefix}${kind} ${name}, ${durationText(this.now() - since)}${status}`;
  }

  private clear(): void {
    // If the window has become narrower, the lines have wrapped onto more rows.
    const height = this.drawn.reduce((sum, length) => sum + Math.ceil(length / this.columns), 0);
    // Start with "\r", because the terminal may have echoed "^C".
    if (height > 0) this.terminal.write(`\r\u001B[${height}A\u001B[J`);
    this.drawn = [];
  }

  private get columns(): number {
    const { columns = 0 } = this.terminal;
    // Some pseudo-terminals, such as those of `script` and containers, report no width.
    return columns > 0 ? columns : 80;
  }

  private log(): void {
    const isDue = (step: CompletedStep): boolean =>
      step.time >= slowStepMs || this.now() - step.since - step.time >= batchWindowMs;
    if (this.ended.some(isDue)) this.logEnded();
    for (const [urn, step] of this.running) {
      // Print a heartbeat, because CI systems cancel jobs that are silent for long.
      if (this.now() - (this.reminded.get(urn) ?? step.since) < minute) continue;
      this.reminded.set(urn, this.now());
      this.say(`  waiting for ${this.waiting(step)}`);
    }
  }

  private logEnded(): void {
    const batches = new Map<string, Map<string, string[]>>();
    const slow: string[] = [];
    for (const { verb, kind, name, time } of this.ended.splice(0)) {
      if (time >= slowStepMs) slow.push(`  ${verb} ${kind} ${name}, ${durationText(time)}`);
      else {
        const kinds = batches.get(verb) ?? new Map<string, string[]>();
        batches.set(verb, kinds.set(kind, [...(kinds.get(kind) ?? []), name]));
      }
    }
    for (const [verb, kinds] of batches) {
      const steps = [...kinds].map(([kind, names]) => `${kind} ${enumerated(names)}`);
      this.say(`  ${verb} ${steps.join("; ")}`);
    }
    for (const line of slow) this.say(line);
  }
}
