import { expect } from "chai";
import { Backend } from "../../../../../../cli/lib/pulumi/state/backend";
import { takeForecasts, writeForecasts } from "../../../../../../cli/lib/pulumi/state/stackTags";
import { PulumiStub } from "../../../../../support/pulumiStub";

describe("takeForecasts", () => {
  it("returns the stored downtimes, rounded, and only once", async () => {
    const pulumi = new PulumiStub();
    pulumi.backends["https://cloud"] = { live: {} };
    const backend = new Backend(pulumi, "live", { cwd: "/", env: {} });
    await writeForecasts(backend, { one: 54.6, "site-b": 9 });
    expect(await takeForecasts(backend)).to.deep.equal({ one: 55, "site-b": 9 });
    expect(await takeForecasts(backend)).to.deep.equal({});
  });
});
