import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { PassThrough, Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { expect } from "chai";
import { endingCall } from "../../../../../cli/commands/one/stdin";

/** Runs a command with the streams of a call. `unread` has an error if it leaves input, for which an API server would wait. */
async function run(input: Readable, passesEnd: boolean, ...words: string[]) {
  const errors = new PassThrough();
  const call = endingCall({ words, stdin: input, stderr: errors }, "CALL=1", passesEnd);
  const [file = "", ...args] = call.words;
  const child = spawn(file, args);
  const unread: Error[] = [];
  child.stdin.on("error", (error) => unread.push(error));
  call.stdin.pipe(child.stdin);
  child.stderr.pipe(call.stderr).on("end", () => errors.end());
  const [output, said] = await Promise.all([
    buffer(child.stdout),
    text(errors),
    once(child, "close"),
  ]);
  return { output, said, code: child.exitCode, unread };
}

for (const passesEnd of [true, false]) {
  describe(`the input of one ${passesEnd ? "from" : "before"} Kubernetes 1.30`, () => {
    it("comes whole, with its end, and leaves the exit code", async () => {
      const bytes = randomBytes(200_000);
      const input = Readable.from([bytes.subarray(0, 70_001), bytes.subarray(70_001)]);
      const { output, code } = await run(input, passesEnd, "sh", "-c", "cat; exit 3");
      expect(output.equals(bytes)).to.equal(true);
      expect(code).to.equal(3);
    });

    it("may be empty", async () => {
      const { output } = await run(Readable.from([]), passesEnd, "wc", "-c");
      expect(output.toString().trim()).to.equal("0");
    });

    it("doesn't keep a command that reads none of it", async () => {
      const endless = new PassThrough();
      endless.write(randomBytes(500_000));
      const command = "echo two words; echo trouble >&2; exit 4";
      const { output, said, code, unread } = await run(endless, passesEnd, "sh", "-c", command);
      expect([output.toString(), said, code]).to.deep.equal(["two words\n", "trouble\n", 4]);
      expect(unread).to.deep.equal([]);
    });
  });
}
