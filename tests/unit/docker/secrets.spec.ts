import { expect } from "chai";
import { Library } from "../../support/library";

describe("What OpenNebula's drivers log", () => {
  const scripts = Library.forChapter("ruby");

  /** What Ruby code writes to stderr in a container whose log Kubernetes keeps. */
  async function logged(code: string): Promise<string> {
    const { stderr } = await scripts.script(
      `. $LIBRARY/load runtime/logs
      bash -c 'ruby -'`,
      code,
    );
    return stderr;
  }

  const script = (password: string, key: string): string =>
    [
      "Command failed:",
      "export LANG=C",
      `export RESTIC_PASSWORD='${password}'`,
      "export AWS_ACCESS_KEY_ID='id'",
      `export AWS_SECRET_ACCESS_KEY='${key}'`,
      `RC=\`systemd-run --setenv="RESTIC_PASSWORD=$RESTIC_PASSWORD" restic backup\``,
      "",
    ].join("\n");
  const without = script("", "").replaceAll("=''", "=***");

  for (const [title, password] of [
    ["a password", "canary-password"],
    ["one with signs of regular expressions", ".*[a](b)+\\1$^|?{2}"],
    ["one with quotes", `a'b"c'`],
    ["one that is part of other words", "export"],
    ["an empty one", ""],
  ] as const) {
    it(`is whole except for secrets: ${title}`, async () => {
      const text = JSON.stringify(JSON.stringify(script(password, "canary-key")));
      const code = `require "json"\ntext = JSON.parse(${text})\n`;
      expect(await logged(`${code}STDERR.puts text`)).to.equal(without);
      expect(await logged(`${code}STDERR.puts text.lines`)).to.equal(without);
      expect(await logged(`${code}warn text`)).to.equal(without);
      const trace = await logged(`${code}raise text`);
      expect(trace).to.contain("AWS_SECRET_ACCESS_KEY=***").and.not.contain("canary");
      expect(await logged(`${code}$stderr.write("ERROR: ", text)`)).to.equal(`ERROR: ${without}`);
    });
  }

  it("is as it was written where it has no secret, wrong bytes too", async () => {
    const lines = ["the password is wrong", "export LANG=C", "RESTIC_PASSWORD isn't set", "ü"];
    const written = lines.map((line) => `warn ${JSON.stringify(line)}`).join("\n");
    expect(await logged(written)).to.equal(`${lines.join("\n")}\n`);
    const code = `STDERR.puts "\\xFFexport A_SECRET=\\xFE", "\\xFF"`;
    expect(await logged(code)).to.equal("\uFFFDexport A_SECRET=***\n\uFFFD\n");
  });
});
