import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";

/**
 * C1 control characters and bidirectional overrides. Commands never emit them, but an untrusted VM name can contain
 * them.
 */
const unsafeCharacters = /[\u0080-\u009F\u202A-\u202E\u2066-\u2069]/g;

/** Terminal output for an interactive command in the pod. Replaces unsafe characters and forwards resize events. */
export class SanitizedTerminal extends Writable {
  private readonly decoder = new StringDecoder();

  constructor(private readonly terminal: NodeJS.WriteStream) {
    super();
    terminal.on("resize", () => this.emit("resize"));
  }

  get rows(): number {
    return this.terminal.rows;
  }

  get columns(): number {
    return this.terminal.columns;
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error | null) => void): void {
    this.terminal.write(this.decoder.write(chunk).replace(unsafeCharacters, "\uFFFD"), done);
  }
}
