import { expect } from "chai";
import { encodeValue } from "../../../../components/configuration/encoding";
import {
  checkShellText,
  describeAmbiguity,
  quoteForShell,
} from "../../../../components/configuration/shellWord";
import { useTools } from "../../../support/mocha/tools";
import { runForOutput } from "../../../support/util/runCommand";

const readWord = (word: string) =>
  runForOutput("bash", ["-e"], { input: `HOME=/h name=kvm1\nA=${word}\nprintf %s "$A"` });

const expansions = {
  "/scratch/one-$name": "/scratch/one-kvm1",
  "${TIMEOUT:-300}": "300",
  "${TIMEOUT:-${name%1}}": "kvm",
  "$(echo a | tr a b)": "b",
  "`echo a`": "a",
  "$((5 * 60))": "300",
  "$(echo 'a' \"$name\")": "a kvm1",
  '--uri="tcp://$name a"': "--uri=tcp://kvm1 a",
  "'it'\\''s'": "it's",
  "~": "/h",
};

describe("a value for a shell file", () => {
  useTools("bash");

  for (const [value, result] of Object.entries(expansions)) {
    it(`${value} is expanded, with a warning`, async () => {
      expect(checkShellText(value)).to.equal(undefined);
      expect(await readWord(quoteForShell(value, false))).to.equal(result);
      expect(describeAmbiguity(value, false)).to.contain("is expanded by");
    });
  }

  it("is text unless it is one well-formed word that onecfg can write", async () => {
    for (const value of [
      "a $name",
      "$name;id",
      "a${",
      "a${}",
      "a$(id",
      "a`id`",
      "5$",
      "pa$$word",
      "$1$2",
    ]) {
      expect(await readWord(quoteForShell(value, false))).to.equal(value);
    }
  });

  it("is text if it is secret, and the warning omits it", async () => {
    for (const value of ["canary$name", "canary$(id)", "canary${name:-a}"]) {
      expect(await readWord(quoteForShell(value, true))).to.equal(value);
      expect(describeAmbiguity(value, true))
        .to.contain("stored as text")
        .and.not.to.contain("canary");
    }
  });

  it("has either meaning, without a warning, in the forms that the warning shows", async () => {
    const forms =
      /: (\S+) is text, and (\S+) is/.exec(describeAmbiguity("a-$name", false) ?? "")?.slice(1) ??
      [];
    const words = forms.map((form) => String(JSON.parse(encodeValue("/etc/one/tmrc", form))));
    expect(await Promise.all(words.map(readWord))).to.deep.equal(["a-$name", "a-kvm1"]);
    for (const word of words) expect(describeAmbiguity(word, false)).to.equal(undefined);
  });
});
