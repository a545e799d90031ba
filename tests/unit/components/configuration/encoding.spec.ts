import { expect } from "chai";
import { encodeValue } from "../../../../components/configuration/encoding";
import { useTools } from "../../../support/mocha/tools";
import { runForOutput } from "../../../support/util/runCommand";
import { sampleValues } from "../../../support/validation/settingValues";

// tests/long/image/settingValues.spec.ts does the same with onecfg and the daemons' own parsers.
describe("generated values of a shell file", () => {
  useTools("bash");

  it("are read back by Bash, and run nothing", async () => {
    const file = "/etc/one/tmrc";
    const values = await sampleValues(file, "shell", 2000);
    const words = values.map(
      (value) => JSON.parse(encodeValue(file, JSON.stringify(value))) as string,
    );
    const input = words.map((word) => `KEY=${word}\nprintf '%s\\0' "$KEY"\n`).join("");
    const output = await runForOutput("bash", ["-eu"], { input });
    expect(output.split("\0").slice(0, -1)).to.deep.equal(values);
  });
});
