import { type Readable, Writable } from "node:stream";

/** Input and output of a command in a container. */
export interface Streams {
  /** Undefined if it reads nothing. */
  readonly stdin?: Readable | undefined;
  readonly stdout: Writable;
  readonly stderr: Writable;
  /** The command has a terminal, on which stdout and stderr are one. Default: false. */
  readonly isTerminal?: boolean;
}

/** Connection that the client opens for a command in a container. */
export interface Socket {
  onclose: unknown;
  on(event: "message", listener: () => void): unknown;
  pause(): void;
  resume(): void;
}

/** Makes a socket wait for a slow disk: the client writes whatever arrives. */
export function inStep(socket: Socket, output: Writable): void {
  socket.on("message", () => {
    if (output.writableNeedDrain) socket.pause();
  });
  output.on("drain", () => {
    socket.resume();
  });
}

/** A stream that keeps its text, and passes it on. */
export class Text extends Writable {
  private readonly chunks: Buffer[] = [];

  constructor(private readonly hear: (text: string) => void = () => undefined) {
    super();
  }

  get text(): string {
    return Buffer.concat(this.chunks).toString();
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.chunks.push(chunk);
    this.hear(chunk.toString());
    done();
  }
}
