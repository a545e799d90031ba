import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { PassThrough, Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { expect } from "chai";
import { splitArguments, wrapPipedInput } from "../../../../cli/commands/one";
import { useTools } from "../../../support/mocha/tools";

describe("splitArguments", () => {
  for (const [own, command, separator] of [
    ["", "onehost list"],
    ["--stack live", "onehost list -l ID --stack x"],
    ["-s live --front-end one", "onevm show 1"],
    ["--front-end=one --stack=live", "onevm show -h"],
    ["", "onehook create", "--"],
    ["--help", ""],
  ] as const) {
    it(`passes "${command}" through unchanged after the options "${own}"`, () => {
      const line = [own, separator ?? "", command].join(" ");
      const parts = splitArguments(line.split(" ").filter((arg) => arg !== ""));
      expect([parts.optionArgs.join(" "), parts.command.join(" ")]).to.deep.equal([own, command]);
    });
  }
});

/** Runs a wrapped command locally. `unread` has an error if input is left unread, which would block an API server. */
async function run(input: Readable, canCloseStdin: boolean, ...argv: string[]) {
  const errors = new PassThrough();
  const call = wrapPipedInput(
    { args: argv, stdin: input, stderr: errors },
    "CALL=1",
    canCloseStdin,
  );
  const [file = "", ...args] = call.args;
  const child = spawn(file, args);
  const unread: Error[] = [];
  child.stdin.on("error", (error) => unread.push(error));
  call.stdin.pipe(child.stdin);
  child.stderr.pipe(call.stderr).on("finish", () => errors.end());
  const [stdout, stderr] = await Promise.all([
    buffer(child.stdout),
    text(errors),
    once(child, "close"),
  ]);
  return { output: stdout, said: stderr, code: child.exitCode, unread };
}

for (const canCloseStdin of [true, false]) {
  describe(`wrapPipedInput ${canCloseStdin ? "from" : "before"} Kubernetes 1.30`, () => {
    useTools("bash");
    it("delivers all input and EOF, and preserves the exit code", async () => {
      const bytes = randomBytes(200_000);
      const input = Readable.from([bytes.subarray(0, 70_001), bytes.subarray(70_001)]);
      const { output: stdout, code } = await run(input, canCloseStdin, "sh", "-c", "cat; exit 3");
      expect(stdout.equals(bytes)).to.equal(true);
      expect(code).to.equal(3);
    });

    it("handles empty input", async () => {
      const { output: stdout } = await run(Readable.from([]), canCloseStdin, "wc", "-c");
      expect(stdout.toString().trim()).to.equal("0");
    });

    it("exits if the command reads none of an endless input", async () => {
      const endless = new PassThrough();
      endless.write(randomBytes(500_000));
      const command = "echo two words; echo trouble >&2; exit 4";
      const {
        output: stdout,
        said: stderr,
        code,
        unread,
      } = await run(endless, canCloseStdin, "sh", "-c", command);
      expect([stdout.toString(), stderr, code]).to.deep.equal(["two words\n", "trouble\n", 4]);
      expect(unread).to.deep.equal([]);
    });
  });
}
