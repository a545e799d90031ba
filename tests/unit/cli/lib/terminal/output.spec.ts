import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "chai";
import { inOneLine, shortened, visible } from "../../../../../cli/lib/terminal/output";
import { projectFolder } from "../../../../support/projectFiles";

describe("text from outside", () => {
  it("does nothing to a terminal", () => {
    expect(visible("a\u009B2Jb\u001B]0;x\u0007\u202Ec\rd\u2028")).to.equal(
      "a\\u009b2Jb\\u001b]0;x\\u0007\\u202ec\\u000dd\\u2028",
    );
    expect(visible("\u001B[1;31mred\u001B[0m\r\nline\n\tindented\n")).to.equal(
      "red\nline\n\tindented\n",
    );
  });

  it("stays what it is in JSON", () => {
    const value = { name: "\u009B\u202E\u001B[31m\n\\" };
    expect(JSON.parse(visible(JSON.stringify(value)))).to.deep.equal(value);
  });

  it("keeps every letter of every language", () => {
    const names = "Zürich e\u0301 名前 한국 👩‍💻 עברית\u200F نام\u200Cها 🏴󠁧󠁢󠁥󠁮󠁧󠁿";
    expect(visible(names)).to.equal(names);
    expect(shortened("e\u0301e\u0301👩‍💻👩‍💻", 3)).to.equal("e\u0301e\u0301…");
    expect(shortened(`e${"\u0301".repeat(1000)}`, 3).length).to.be.lessThan(30);
    expect(shortened("e\u0301e\u0301👩‍💻", 3)).to.equal("e\u0301e\u0301👩‍💻");
  });

  it("is one line where it is a name", () => {
    expect(inOneLine("kvm1\r\nkvm2 (1): on\u2028\u0085x\n")).to.equal("kvm1 kvm2 (1): on x");
  });
});

describe("a command whose reader has gone", () => {
  const run = (...words: string[]) =>
    spawn(process.execPath, [join(projectFolder, "bin/cli/main.js"), ...words]);

  it("ends like other programs, without a word", async () => {
    const command = run("--help");
    command.stdout.destroy();
    const [said] = await Promise.all([text(command.stderr), once(command, "close")]);
    expect([said, command.exitCode]).to.deep.equal(["", 141]);
  });

  it("does so for errors, too", async () => {
    const command = run("unknown");
    command.stderr.destroy();
    expect(await once(command, "close")).to.deep.equal([141, null]);
  });
});
