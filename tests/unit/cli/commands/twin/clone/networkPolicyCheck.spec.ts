import { expect } from "chai";
import { closesNetwork } from "../../../../../../cli/commands/twin/clone/networkPolicyCheck";
import type { JsonObject } from "../../../../../../cli/lib/util/json";

const running = {
  status: { podIP: "192.0.2.1", containerStatuses: [{ name: "check", state: { running: {} } }] },
};

describe("the check of a cluster's network", () => {
  /** `reaches` says whether one pod reaches the other, with and without a policy. */
  async function tried(reaches: (isClosed: boolean) => boolean): Promise<string> {
    const applied: JsonObject[] = [];
    const api = {
      create: (object: JsonObject) => Promise.resolve(object),
      find: () => Promise.resolve(running),
      run: () => Promise.resolve(reaches(applied.length > 0) ? 0 : 1),
      apply: (object: JsonObject) => Promise.resolve(void applied.push(object)),
      remove: () => Promise.resolve(),
    };
    const release = { version: "7.4.0", image: "one:7.4.0" };
    const user = { say: () => undefined, signal: new AbortController().signal };
    return closesNetwork({ api, user }, "one-twin-1", release, 0).then(String, String);
  }

  it("shows that policies close it, or that nothing does", async () => {
    expect(await tried((isClosed) => !isClosed)).to.equal("true");
    expect(await tried(() => true)).to.contain("doesn't enforce NetworkPolicies either");
  });

  it("shows nothing where pods never reach each other", async () => {
    expect(await tried(() => false)).to.equal("false");
  });
});
