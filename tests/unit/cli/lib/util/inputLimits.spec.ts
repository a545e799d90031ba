import { createServer } from "node:http";
import { expect } from "chai";
import { allPages } from "../../../../../cli/lib/kubernetes/responses";
import { jsonOf, limits } from "../../../../../cli/lib/util/inputLimits";
import { readYaml } from "../../../../../cli/lib/yaml/projectFile";
import { resolveSettings } from "../../../../../components/resolve";
import { amountOf } from "../../../../../components/validation";
import { listen, shut } from "../../../../support/listen";
import { minimal } from "../../../../support/scenarios";
import { scratchForEach } from "../../../../support/scratch";

describe("the limits of what comes from outside", () => {
  const folder = scratchForEach();

  it("are for files, which are refused before they are read", () => {
    const most = folder.write("most.yaml", `a: b\n#${" ".repeat(limits.settingsFile - 7)}\n`);
    expect(readYaml(most)).to.deep.equal({ a: "b" });
    const large = folder.write("large.yaml", "a: b\n".padEnd(50 << 20));
    const begun = performance.now();
    expect(() => readYaml(large)).to.throw(/has 50 MiB, and at most 1 MiB are read/);
    expect(performance.now() - begun).to.be.lessThan(2000);
    expect(() => readYaml(folder.path)).to.throw("isn't a file");
  });

  it("are for references that multiply, and those that never end", () => {
    const lists = Array.from({ length: 9 }, (_, index) => {
      const items = Array.from({ length: 10 }, () => (index === 0 ? "x" : `*a${index - 1}`));
      return `a${index}: &a${index} [${items.join(", ")}]\n`;
    });
    const bomb = folder.write("bomb.yaml", lists.join(""));
    expect(() => readYaml(bomb)).to.throw("references repeat too much");
    expect(() => readYaml(folder.write("ring.yaml", "a: &a [*a]\n"))).to.throw(/references|alias/);
    const long = folder.write("long.yaml", `a:\n${"- b\n".repeat(250_000)}`);
    expect(readYaml(long)["a"]).to.have.length(250_000);
    const usual = "a: &a { b: c }\nd: *a\ne: *a\n";
    expect(readYaml(folder.write("usual.yaml", usual))["e"]).to.deep.equal({ b: "c" });
  });

  it("are for lists of a cluster, whose first page says how long they are", async () => {
    const pages = [
      { apiVersion: "v1", items: [{ a: 1 }], metadata: { _continue: "more" } },
      { apiVersion: "v1", items: [{ a: 2 }], metadata: {} },
    ];
    const all = await allPages("Pod", (next) => Promise.resolve(pages[next === "more" ? 1 : 0]));
    expect(all).to.deep.equal([{ a: 1 }, { a: 2 }]);
    const metadata = { _continue: "more", remainingItemCount: limits.objects };
    const endless = { apiVersion: "v1", items: [{}], metadata };
    expect(await allPages("Pod", () => Promise.resolve(endless)).catch(String)).to.contain(
      "more than 50000 objects of the kind Pod",
    );
  });

  it("are for answers that don't end", async () => {
    const server = createServer((_, response) => {
      const send = (): void => {
        while (!response.destroyed && response.write(Buffer.alloc(1 << 20, " ")));
      };
      response.on("drain", send);
      send();
    });
    const address = await listen(server);
    const answer = await fetch(`http://${address}/`);
    expect(await jsonOf(answer).catch(String)).to.contain("answers with more than 16 MiB");
    shut(server);
  });

  it("are for arguments, before a rule looks at them", () => {
    const args = { ...minimal, hostname: "a".repeat(50 << 20) };
    expect(() => resolveSettings("one", args)).to.throw(
      /has 52428800 characters, and Kubernetes takes/,
    );
  });

  it("don't grow with the square of a value's length", () => {
    const begun = performance.now();
    expect(amountOf(`${"1".repeat(100_000)}!`)).to.be.NaN;
    expect(performance.now() - begun).to.be.lessThan(2000);
    expect(["1.5Gi", "1.", ".5", "2e3"].map(amountOf)).to.deep.equal([1.5 * 2 ** 30, 1, 0.5, 2000]);
  });
});
