import { expect } from "chai";
import { computePlan } from "../../../../cli/lib/plan/plan";
import { snapshotWith } from "../../../support/plan/typicalChanges";

const tproxy = { enabled: true };
const entries = [{ servicePort: 80, remoteAddr: "192.0.2.8", remotePort: 80 }];

async function listCodes(change: object): Promise<string[]> {
  const args = { tproxy, monitorAddress: "192.0.2.4" };
  const plan = computePlan(await snapshotWith(args), await snapshotWith({ ...args, ...change }));
  const items = plan.sections.flatMap((section) => section.items);
  expect(items.filter(({ destructive }) => destructive)).to.deep.equal([]);
  return items.map(({ code, isUncertain }) => (isUncertain ? `${code}?` : code));
}

describe("the plan for the hosts' addresses", () => {
  for (const change of [{ tproxy: { ...tproxy, entries } }, { monitorAddress: "192.0.2.5" }]) {
    const input = Object.keys(change).join();

    it(`has no restart if ${input} changes`, async () => {
      expect(await listCodes(change)).to.deep.equal(["HypervisorsUpdated"]);
    });
  }

  it("has a certain restart if oned.conf changes too", async () => {
    expect(await listCodes({ tproxy: {} })).to.include("FrontEndRestart");
    const both = { hostname: "192.0.2.5", monitorAddress: "192.0.2.5" };
    expect(await listCodes(both)).to.include("FrontEndRestart");
  });
});
