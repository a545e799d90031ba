import { expect } from "chai";
import {
  formatNetworkPaths,
  readNetworkPaths,
} from "../../../../../cli/commands/status/networkPaths";

const pod = { apiVersion: "v1", kind: "Pod", name: "one-0" };
const time = "2027-01-01T00:00:00Z";

async function format(result: object): Promise<string> {
  const text = JSON.stringify({ time, tested: 2, untested: [], findings: [], ...result });
  const status = await readNetworkPaths({ exec: () => Promise.resolve(text) }, pod);
  return status ? formatNetworkPaths(status, Date.parse(time)).filter(Boolean).join("\n") : "";
}

describe("The network paths in `status`", () => {
  it("are ok only if a host has tested them without a finding", async () => {
    expect(await format({})).to.match(/^ok, tested from 2 hosts/);
    expect(await format({ findings: [{ message: "broken" }] })).to.match(/^1 problem, .*\nbroken$/);
    expect(await format({ tested: 0, untested: ["kvm1"] })).to.equal("not tested: kvm1");
  });

  it("are omitted before the first test", async () => {
    const exec = () => Promise.reject(new Error("No such file"));
    expect(await readNetworkPaths({ exec }, pod)).to.equal(undefined);
  });
});
