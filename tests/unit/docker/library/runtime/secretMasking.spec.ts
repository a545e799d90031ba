import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The log of OpenNebula's drivers", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  /** Returns the stderr of Ruby code that runs with the container's log filter. */
  async function captureStderr(code: string): Promise<string> {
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
  const masked = script("", "").replaceAll("=''", "=***");

  for (const [title, password] of [
    ["a password", "canary-password"],
    ["a password with regular expression metacharacters", ".*[a](b)+\\1$^|?{2}"],
    ["a password with quotes", `a'b"c'`],
    ["a password that also occurs in other text", "export"],
    ["an empty password", ""],
  ] as const) {
    it(`masks only the secret for ${title}`, async () => {
      const text = JSON.stringify(JSON.stringify(script(password, "canary-key")));
      const code = `require "json"\ntext = JSON.parse(${text})\n`;
      expect(await captureStderr(`${code}STDERR.puts text`)).to.equal(masked);
      expect(await captureStderr(`${code}STDERR.puts text.lines`)).to.equal(masked);
      expect(await captureStderr(`${code}warn text`)).to.equal(masked);
      const trace = await captureStderr(`${code}raise text`);
      expect(trace).to.contain("AWS_SECRET_ACCESS_KEY=***").and.not.contain("canary");
      expect(await captureStderr(`${code}$stderr.write("ERROR: ", text)`)).to.equal(
        `ERROR: ${masked}`,
      );
    });
  }

  it("is unchanged if it has no secrets, and tolerates invalid UTF-8", async () => {
    const lines = ["the password is wrong", "export LANG=C", "RESTIC_PASSWORD isn't set", "ü"];
    const written = lines.map((line) => `warn ${JSON.stringify(line)}`).join("\n");
    expect(await captureStderr(written)).to.equal(`${lines.join("\n")}\n`);
    const code = `STDERR.puts "\\xFFexport A_SECRET=\\xFE", "\\xFF"`;
    expect(await captureStderr(code)).to.equal("\uFFFDexport A_SECRET=***\n\uFFFD\n");
  });
});
