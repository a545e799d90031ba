import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";
import { StringDecoder } from "node:string_decoder";
import type { EngineEvent } from "@pulumi/pulumi/automation";

/** Reads the engine's log of events, one JSON document a line, while the engine writes it. */
export class EventLog {
  private position = 0;
  private decoder = new StringDecoder();
  /** A line whose end isn't written yet. */
  private begun = "";

  constructor(
    private readonly file: string,
    private readonly hear: (event: EngineEvent) => void,
  ) {}

  /** Hands over each event that is new. */
  read(): void {
    const lines = (this.begun + this.newText()).split("\n");
    this.begun = lines.pop() ?? "";
    for (const line of lines) {
      const event = eventIn(line);
      if (event !== undefined) this.hear(event);
    }
  }

  private newText(): string {
    if (!existsSync(this.file)) return "";
    const file = openSync(this.file, "r");
    try {
      const { size } = fstatSync(file);
      // An update begins the file anew, after its preview.
      if (size < this.position) {
        [this.position, this.begun, this.decoder] = [0, "", new StringDecoder()];
      }
      const bytes = Buffer.alloc(size - this.position);
      const length = readSync(file, bytes, 0, bytes.length, this.position);
      this.position += length;
      return this.decoder.write(bytes.subarray(0, length));
    } finally {
      closeSync(file);
    }
  }
}

/** The event in a line; undefined if a full disk has cut it off: the update goes on. */
function eventIn(line: string): EngineEvent | undefined {
  try {
    return line.trim() === "" ? undefined : (JSON.parse(line) as EngineEvent);
  } catch {
    return undefined;
  }
}
