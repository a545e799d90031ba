import { PassThrough, type Readable, Transform, type Writable } from "node:stream";

/** A command to run in a container, with its streams. */
export interface ExecCall {
  readonly args: readonly string[];
  readonly stdin: Readable;
  readonly stderr: Writable;
}

/**
 * Wraps a command so that the exec session ends when the command exits. The API server withholds the exit code while
 * there is unread input. So the wrapper writes a marker to stderr on exit, we then close the input, and the wrapper
 * drains the rest.
 */
export function wrapPipedInput(
  { args, stdin, stderr }: ExecCall,
  marker: string,
  canCloseStdin: boolean,
): ExecCall {
  const input = stdin.pipe(new PassThrough());
  const errors = stripMarker(marker, () => {
    stdin.unpipe(input);
    input.end();
  });
  errors.pipe(stderr, { end: false });
  const script = canCloseStdin ? plainScript : lineScript;
  return {
    args: ["bash", "-c", script, marker, ...args],
    stdin: canCloseStdin ? input : encodeAsLines(input),
    stderr: errors,
  };
}

/**
 * Encodes the input as base64 lines, followed by two "." lines as EOF: one for the command and one for draining. The
 * stream stays open, because before Kubernetes 1.30, closing stdin terminates the whole exec session.
 */
function encodeAsLines(input: Readable): Readable {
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

// The trap keeps the wrapper alive after a signal, so that it can still drain the input.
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

/** Returns a stream that removes the marker and calls `onMarker` when it appears. */
function stripMarker(marker: string, onMarker: () => void): Transform {
  const markerBytes = Buffer.from(`\0${marker}`);
  let rest = Buffer.alloc(0);
  return new Transform({
    transform: (chunk: Buffer, _, done) => {
      rest = Buffer.concat([rest, chunk]);
      const index = rest.indexOf(markerBytes);
      if (index >= 0) {
        onMarker();
        rest = Buffer.concat([rest.subarray(0, index), rest.subarray(index + markerBytes.length)]);
      }
      // The exit marker may be split across two chunks of the stream.
      const last = rest.lastIndexOf(0);
      const isPartial = last >= 0 && rest.length - last < markerBytes.length;
      const end = isPartial ? last : rest.length;
      done(null, rest.subarray(0, end));
      rest = rest.subarray(end);
    },
    flush: (done) => {
      done(null, rest);
    },
  });
}
