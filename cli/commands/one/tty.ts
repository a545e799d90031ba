import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";

/** What a terminal does that commands never ask for, but the name of a virtual machine may. */
const unasked = /[\u0080-\u009F\u202A-\u202E\u2066-\u2069]/g;

/** The terminal for a command in the pod, such as an editor, which also hears of a new size. */
export class Screen extends Writable {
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
    this.terminal.write(this.decoder.write(chunk).replace(unasked, "\uFFFD"), done);
  }
}
