import { PassThrough, type Readable, Transform, type Writable } from "node:stream";

/** A command for a container, and its streams. */
export interface Call {
  readonly words: readonly string[];
  readonly stdin: Readable;
  readonly stderr: Writable;
}

/**
 * A call that ends with its command. An API server holds the exit code back while there is input that nobody has read. So the
 * container says by a mark among the errors that the command has ended, the input ends here, and the container reads the rest.
 */
export function endingCall({ words, stdin, stderr }: Call, mark: string, passesEnd: boolean): Call {
  const input = stdin.pipe(new PassThrough());
  const errors = withoutMark(mark, () => {
    stdin.unpipe(input);
    input.end();
  });
  errors.pipe(stderr, { end: false });
  const script = passesEnd ? plainScript : lineScript;
  return {
    words: ["bash", "-c", script, mark, ...words],
    stdin: passesEnd ? input : inLines(input),
    stderr: errors,
  };
}

/**
 * The input in lines, and after its end a line that says so, twice: for the command, and for what reads the rest. The stream itself
 * stays open: an API server before Kubernetes 1.30 can't pass on the end of an input, and ends the whole command instead.
 */
function inLines(input: Readable): Readable {
  const lines = new Transform({
    transform: (chunk: Buffer, _, done) => {
      done(null, `${chunk.toString("base64")}\n`);
    },
    flush: (done) => {
      done(null, ".\n.\n");
    },
  });
  return input.pipe(lines).pipe(new PassThrough(), { end: false });
}

// A signal is for the command, after which there is still input to read.
const plainScript = `trap : INT TERM HUP
"$@"
code=$?
printf '\\0%s' "$0" >&2
cat >/dev/null
exit "$code"`;

const lineScript = `trap : INT TERM HUP
exec 3< <(while IFS= read -r line && [[ $line != . ]]; do base64 -d <<<"$line"; done 2>/dev/null)
reader=$!
"$@" <&3 3<&-
code=$?
kill "$reader" 2>/dev/null
printf '\\0%s' "$0" >&2
sed '/^\\.$/q' >/dev/null
exit "$code"`;

/** Passes errors on without the mark, at which it calls `ended`. */
function withoutMark(mark: string, ended: () => void): Transform {
  const whole = Buffer.from(`\0${mark}`);
  let rest = Buffer.alloc(0);
  return new Transform({
    transform: (chunk: Buffer, _, done) => {
      rest = Buffer.concat([rest, chunk]);
      const at = rest.indexOf(whole);
      if (at >= 0) {
        ended();
        rest = Buffer.concat([rest.subarray(0, at), rest.subarray(at + whole.length)]);
      }
      // The mark may come in two parts.
      const last = rest.lastIndexOf(0);
      const isPart = last >= 0 && rest.length - last < whole.length;
      const end = isPart ? last : rest.length;
      done(null, rest.subarray(0, end));
      rest = rest.subarray(end);
    },
    flush: (done) => {
      done(null, rest);
    },
  });
}
