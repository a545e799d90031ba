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

/** What is done to a resource, once it has ended. Other operations only look, or clean up the state. */
const verbs: Readonly<Partial<Record<StepEventMetadata["op"], string>>> = {
  create: "created",
  import: "imported",
  update: "updated",
  delete: "deleted",
  "create-replacement": "replaced",
  "import-replacement": "replaced",
  // The last step of a replacement, and often the longest.
  "delete-replaced": "",
};

interface Thing {
  readonly verb: string;
  readonly kind: string;
  readonly name: string;
  readonly since: number;
  /** What it says of itself. */
  readonly text: string;
}

interface Ended extends Thing {
  /** How long it took. */
  readonly time: number;
}

const second = 1000;
const minute = 60 * second;

/** What ended sooner shares a line with its like. */
const quick = 3 * second;

/** So long, others may still join them. */
const patience = 15 * second;

/** What an update does: on a terminal a few lines that move, in a log a line for each thing that has ended. */
export class View {
  private readonly running = new Map<string, Thing>();
  private readonly ended: Ended[] = [];
  private readonly reminded = new Map<string, number>();
  private readonly begun: number;
  private count = 0;
  /** Lengths of the lines that move. */
  private drawn: readonly number[] = [];
  readonly messages: Messages;

  constructor(
    private readonly say: Tools["say"],
    private readonly lead: string,
    said = new Set<string>(),
    private readonly terminal: Terminal = process.stderr,
    private readonly now: () => number = () => performance.now(),
  ) {
    this.begun = now();
    this.messages = new Messages(this.print, said);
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

  /** Takes what a Job says. */
  readonly tell: Tell = ({ urn }, text) => {
    this.note(urn, text);
  };

  /** Says something that stays. */
  readonly print = (text: string): void => {
    this.clear();
    this.say(text);
  };

  /** Shows how it stands. */
  look(): void {
    if (this.terminal.isTTY) this.draw();
    else this.log();
  }

  /** Leaves only what is to be kept. */
  close(): void {
    if (!this.terminal.isTTY) this.logEnded();
    this.clear();
  }

  private begin({ op, urn, type, new: now, old }: StepEventMetadata): void {
    const isKept = op === "delete" && (old?.retainOnDelete === true || type.endsWith("Patch"));
    const verb = isKept ? "left in place:" : verbs[op];
    // The component looks at what is there by a patch, and people would read of a second namespace.
    if (op === "create" && type.endsWith("Patch") && urn.includes(`${componentType}$`)) return;
    // Components have no work of their own, and default providers come with their resources.
    if (verb === undefined || (now ?? old)?.custom !== true || type.startsWith("pulumi:")) return;
    const kind = (type.split(":").at(-1) ?? type).replace(/(?<=.)Patch$/, "");
    const name = urn.split("::").slice(3).join("::");
    this.running.set(urn, { verb, kind, name, since: this.now(), text: "" });
    // A replacement comes in several steps, each of which begins anew.
    this.reminded.delete(urn);
  }

  private end({ urn }: StepEventMetadata, isDone: boolean): void {
    const thing = this.running.get(urn);
    this.running.delete(urn);
    if (thing === undefined || thing.verb === "") return;
    this.count += 1;
    this.ended.push({
      ...thing,
      verb: isDone ? thing.verb : "failed:",
      time: this.now() - thing.since,
    });
  }

  private note(urn: string, text: string): void {
    const thing = this.running.get(urn);
    if (thing !== undefined && text !== "") this.running.set(urn, { ...thing, text });
  }

  private draw(): void {
    const things = [...this.running.values()].sort((a, b) => a.since - b.since);
    const done = this.count === 0 ? "" : `, ${this.count} done`;
    const lines = [
      `${this.lead}: ${durationText(this.now() - this.begun)}${done}`,
      ...things.slice(0, 5).map((thing) => `  ${this.waiting(thing)}`),
    ];
    const rows = lines.map((line) => shortened(visible(line), this.columns - 1));
    this.clear();
    this.terminal.write(rows.map((row) => `${row}\n`).join(""));
    this.drawn = rows.map((row) => row.length);
  }

  private waiting({ verb, kind, name, since, text }: Thing): string {
    const former = verb === "" ? "former " : "";
    const said = text === "" ? "" : `: ${text}`;
    return `${former}${kind} ${name}, ${durationText(this.now() - since)}${said}`;
  }

  private clear(): void {
    // A window that has become narrower since has broken them into more rows.
    const height = this.drawn.reduce((sum, one) => sum + Math.ceil(one / this.columns), 0);
    // The terminal itself writes "^C" at the beginning of the line.
    if (height > 0) this.terminal.write(`\r\u001B[${height}A\u001B[J`);
    this.drawn = [];
  }

  private get columns(): number {
    const { columns = 0 } = this.terminal;
    // Some terminals don't know their width, such as those of scripts and containers.
    return columns > 0 ? columns : 80;
  }

  private log(): void {
    const isOld = (one: Ended): boolean =>
      one.time >= quick || this.now() - one.since - one.time >= patience;
    if (this.ended.some(isOld)) this.logEnded();
    for (const [urn, thing] of this.running) {
      // Systems for CI end what is silent for long.
      if (this.now() - (this.reminded.get(urn) ?? thing.since) < minute) continue;
      this.reminded.set(urn, this.now());
      this.say(`  waits for ${this.waiting(thing)}`);
    }
  }

  private logEnded(): void {
    const alike = new Map<string, Map<string, string[]>>();
    const slow: string[] = [];
    for (const { verb, kind, name, time } of this.ended.splice(0)) {
      if (time >= quick) slow.push(`  ${verb} ${kind} ${name}, ${durationText(time)}`);
      else {
        const kinds = alike.get(verb) ?? new Map<string, string[]>();
        alike.set(verb, kinds.set(kind, [...(kinds.get(kind) ?? []), name]));
      }
    }
    for (const [verb, kinds] of alike) {
      const things = [...kinds].map(([kind, names]) => `${kind} ${enumerated(names)}`);
      this.say(`  ${verb} ${things.join("; ")}`);
    }
    for (const line of slow) this.say(line);
  }
}
