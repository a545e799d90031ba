import { execFileSync } from "node:child_process";
import { expect } from "chai";
import * as fc from "fast-check";
import { shell } from "../../../../components/util";
import { useTools } from "../../../support/mocha/tools";

/** Returns the words that bash parses from each line, with history expansion enabled as in an interactive shell. */
function parseWithBash(lines: readonly string[]): string[] {
  const input = ["set -o history -o histexpand", ...lines.map((line) => `printf '%s\\0' ${line}`)];
  const options = { input: input.join("\n"), encoding: "utf8" } as const;
  return execFileSync("bash", ["--norc", "--noprofile"], options).split("\0").slice(0, -1);
}

describe("shell template tag", () => {
  useTools("bash");

  it("quotes only the values that need it", () => {
    expect(shell`kubectl -n ${"one"} delete job/${"one-backup-1"} --timeout=${5}s`).to.equal(
      "kubectl -n one delete job/one-backup-1 --timeout=5s",
    );
    expect(shell`virsh start ${"my web"}`).to.equal("virsh start 'my web'");
    expect(shell`onehost flush ${["kvm1", "kvm 2"]}`).to.equal("onehost flush kvm1 'kvm 2'");
  });

  it("passes each value to the shell as one word", async () => {
    const known = [
      "",
      "`id`",
      "$(id)",
      "it's",
      "!!",
      "!x'!y",
      "a;b",
      "~root",
      "=ls",
      "*",
      "#",
      "\\",
      '"',
      "a\nb",
      "\r",
      "\x1B[2J",
      "31m",
      "‮gnp",
      "\u2028",
      "名前",
      "é",
      "👩‍💻",
    ];
    const unit = fc.constantFrom(..."'\"`$!\\ \n\u0003\u009B\u202Eaé7=~".split(""));
    const random = await fc.sample(fc.string({ unit, maxLength: 12 }), { numRuns: 300, seed: 1 });
    const all = [...known, ...random];
    expect(parseWithBash(all.map((text) => shell`${text}`))).to.deep.equal(all);
  });

  it("escapes terminal control characters", () => {
    const lines = ["\u001B]0;x\u0007", "a\u009B2J", "\u202Eb", "a\nb"].map(
      (text) => shell`x ${text}`,
    );
    for (const line of lines) expect(line).to.match(/^[ -~]+$/);
  });
});
