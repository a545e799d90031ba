import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";

// U+009B begins a command for the terminal as ESC does. The others show text in another order than it has, or begin a line.
const acting = /(?![\n\t])[\p{Cc}\u2028-\u202E\u2066-\u2069]/gu;

const colours = /(?![\n\t])\p{Cc}\[[\d;]*m/gu;

/** Text without colours and what else a terminal acts on. Characters are shown as JSON has them, so JSON keeps its meaning. */
export function visible(text: string): string {
  return text
    .replace(colours, "")
    .replaceAll("\r\n", "\n")
    .replace(acting, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** The same text in one line: nobody adds lines by a name or a reason. */
export function inOneLine(text: string): string {
  return text.trim().replace(/\s*[\n\v\f\r\u0085\u2028\u2029]\s*/g, " ");
}

// Making one takes as long as half of all else that a command loads.
let letters: Intl.Segmenter | undefined;

/** The beginning of a text, if it is longer than so many letters. No letter loses its accent. */
export function shortened(text: string, length: number): string {
  if (text.length <= length) return text;
  // A letter may have any number of accents.
  const start = text.slice(0, 8 * length);
  letters ??= new Intl.Segmenter();
  const all = Array.from(letters.segment(start), ({ segment }) => segment);
  const isWhole = start === text && all.length <= length;
  return isWhole ? text : `${all.slice(0, length - 1).join("")}…`;
}

/** Prints text to the standard output. */
export function print(text: string, done?: (error?: Error | null) => void): void {
  process.stdout.write(visible(text), done);
}

/** Prints text to the error output. */
export function warn(text: string, done?: (error?: Error | null) => void): void {
  process.stderr.write(visible(text), done);
}

/** Output of a command elsewhere. A terminal gets text from it, a file or another program gets the very bytes. */
export function outputOf(stream: NodeJS.WriteStream): Writable {
  if (!stream.isTTY) return stream;
  const decoder = new StringDecoder();
  return new Writable({
    write: (chunk: Buffer, _, done) => stream.write(visible(decoder.write(chunk)), done),
    final: (done) => stream.write(visible(decoder.end()), done),
  });
}

/** Exit code of a program whose reader has gone, such as `head`. */
const brokenPipe = 141;

/** Ends this process when the reader of its output has gone, or a disk is full. */
export function endWithOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EPIPE") process.exit(brokenPipe);
      if (stream === process.stdout) warn(`The output can't be written: ${error.message}\n`);
      process.exit(1);
    });
  }
}
