import { expect } from "chai";
import { askingAhead } from "../../../../../../cli/lib/pulumi/cli/prefetch";
import type { Place, Pulumi } from "../../../../../../cli/lib/pulumi/cli/runner";

describe("questions that Pulumi is asked ahead", () => {
  const place: Place = { folder: "/", env: { PULUMI_HOME: "/a", CURSOR_TRACE: "1" } };
  const question = ["stack", "export"];

  function played(): { readonly asked: string[]; readonly pulumi: Pulumi } {
    const asked: string[] = [];
    const ask: Pulumi["ask"] = (words, { env }) => {
      asked.push(`${words.join(" ")}${env["CURSOR_TRACE"] ?? ""}`);
      return Promise.resolve({ code: 0, stdout: String(asked.length), stderr: "" });
    };
    const run = () => Promise.resolve(0);
    const observe = () => Promise.resolve({ code: 0, output: "" });
    return { asked, pulumi: askingAhead({ ask, run, observe }, place, [question]) };
  }

  it("are answered once, without the variables of coding agents", async () => {
    const { asked, pulumi } = played();
    expect(asked).to.deep.equal(["stack export"]);
    await pulumi.ask(["config", "get", "a"], place);
    expect((await pulumi.ask(question, place)).stdout).to.equal("1");
    expect((await pulumi.ask(question, place)).stdout).to.equal("3");
  });

  it("are asked anew after a change, and where other settings of Pulumi apply", async () => {
    const after: readonly ((pulumi: Pulumi) => Promise<unknown>)[] = [
      (pulumi) => pulumi.run(["stack", "select", "--create", "a"], place),
      (pulumi) => pulumi.ask(["stack", "import"], place, "{}"),
    ];
    for (const change of after) {
      const { pulumi } = played();
      await change(pulumi);
      expect((await pulumi.ask(question, place)).stdout).not.to.equal("1");
    }
    const { pulumi } = played();
    const elsewhere = { folder: "/", env: { PULUMI_HOME: "/b" } };
    expect((await pulumi.ask(question, elsewhere)).stdout).to.equal("2");
  });
});
