import { expect } from "chai";
import { readYaml } from "../../../../../cli/lib/yaml/project";
import { useTempDir } from "../../../../support/util/tempDir";

describe("YAML errors in a stack configuration file", () => {
  const folder = useTempDir();

  const getError = (text: string): string => {
    folder.write("Pulumi.dev.yaml", text);
    try {
      readYaml(folder.resolve("Pulumi.dev.yaml"));
      return "";
    } catch (error) {
      return String(error);
    }
  };

  for (const [text, cause] of [
    ["config:\n\ta: 1\n", /tab.*\(2:1\)/],
    ["config:\n  a: 1\n    b: 2\n", /indentation.*\(3:\d+\)/],
    ["config:\n  a: 1\n  a: 2\n", /duplicated.*\(3:\d+\)/],
    ["config:\n  a: 1\n---\nb: 1\n", /second YAML document/],
  ] as const) {
    it(`name the cause: ${cause.source}`, () => {
      expect(getError(text)).to.match(cause);
    });
  }

  for (const value of ["!Canary-2026", "*Canary-2026", "%Canary", "@Canary"]) {
    it(`locate a password that begins with ${value.charAt(0)}, without showing it`, () => {
      const message = getError(`config:\n  p:credentials:\n    oneadminPassword: ${value}\n`);
      expect(message)
        .to.match(/\(3:\d+\)/)
        .and.not.to.contain("Canary");
    });
  }

  it("never show a value from the file", () => {
    expect(getError('config:\n  a: "canary\n')).not.to.contain("canary");
    expect(getError("config:\n  opennebula-kubernetes:name: one\n")).to.equal("");
  });
});
