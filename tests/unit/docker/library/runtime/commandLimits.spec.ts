import { expect } from "chai";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("Command.run", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  for (const [title, argv, options, reason] of [
    ["is endless", ["cat", "/dev/zero"], "silence: 60", "the output exceeds 16 MB"],
    ["has endless lines", ["yes"], "silence: 60", "the output exceeds 16 MB"],
    [
      "is endless and comes from a local command",
      ["cat", "/dev/zero"],
      "",
      "the output exceeds 64 MB",
    ],
    [
      "trickles in forever",
      ["sh", "-c", "while sleep 0.05; do echo; done"],
      "silence: 0.5",
      "the command is still producing output after 5.0 s",
    ],
    [
      "stalls",
      ["sh", "-c", "echo '* busy'; sleep 60"],
      "silence: 1",
      'no response for 1 s after "busy"',
    ],
  ] as const) {
    it(`fails with a reason if the output ${title}`, async () => {
      const code = `done = Command.run(*${JSON.stringify(argv)}${options && `, ${options}`})
        puts done.reason, done.success?.inspect, done.output.bytesize < 1 << 20`;
      expect(await runRuby(scripts, ["runtime/command"], code)).to.equal(`${reason}\nnil\ntrue`);
    });
  }

  it("returns the complete output below the limits, and streams progress lines in any encoding", async () => {
    const code = `news = []
      done = Command.run("sh", "-c", "printf '* \u00fc\\\\n* '; sleep 0.2; printf 'b\\\\n'; cat; printf '\\\\n* c'", input: "x" * 9_000_000, silence: 20) { |one| news << one }
      p news, done.out.size, done.out.encoding, done.success?`;
    expect(await runRuby(scripts, ["runtime/command"], code)).to.equal(
      '["\u00fc", "b", "c"]\n9000012\n#<Encoding:UTF-8>\ntrue',
    );
  });
});
