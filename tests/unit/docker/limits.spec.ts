import { expect } from "chai";
import { Library } from "../../support/library";
import { rubyOutput } from "../../support/ruby";

describe("The answer of a command", () => {
  const scripts = Library.forChapter("ruby");

  for (const [title, words, options, reason] of [
    ["has no end", ["cat", "/dev/zero"], "silence: 60", "its answer is longer than 16 MB"],
    ["has lines without end", ["yes"], "silence: 60", "its answer is longer than 16 MB"],
    ["is our own and has no end", ["cat", "/dev/zero"], "", "its answer is longer than 64 MB"],
    [
      "comes now and then for ever",
      ["sh", "-c", "while sleep 0.05; do echo; done"],
      "silence: 0.5",
      "its answer goes on for more than 5.0 s",
    ],
    [
      "doesn't come",
      ["sh", "-c", "echo '* busy'; sleep 60"],
      "silence: 1",
      'no answer for 1 s after "busy"',
    ],
  ] as const) {
    it(`is refused with a sentence if it ${title}`, async () => {
      const code = `done = Command.run(*${JSON.stringify(words)}${options && `, ${options}`})
        puts done.reason, done.success?.inspect, done.output.bytesize < 1 << 20`;
      expect(await rubyOutput(scripts, ["runtime/command"], code)).to.equal(`${reason}\nnil\ntrue`);
    });
  }

  it("is whole below the limits, with its news in time and whatever its bytes are", async () => {
    const code = `news = []
      done = Command.run("sh", "-c", "printf '* \u00fc\\\\n* '; sleep 0.2; printf 'b\\\\n'; cat; printf '\\\\n* c'", input: "x" * 9_000_000, silence: 20) { |one| news << one }
      p news, done.out.size, done.out.encoding, done.success?`;
    expect(await rubyOutput(scripts, ["runtime/command"], code)).to.equal(
      '["\u00fc", "b", "c"]\n9000012\n#<Encoding:UTF-8>\ntrue',
    );
  });
});
