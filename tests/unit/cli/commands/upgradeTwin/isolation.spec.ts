import { expect } from "chai";
import { verifyNetworkPolicies } from "../../../../../cli/commands/upgradeTwin/isolation";
import type { InterruptibleSession } from "../../../../../cli/lib/temporary/interrupts";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { expectRejection } from "../../../../support/mocha/errors";

const running = {
  kind: "Pod",
  status: { podIP: "192.0.2.1", containerStatuses: [{ name: "check", state: { running: {} } }] },
};

describe("verifyNetworkPolicies", () => {
  /** `reaches` decides whether the probe connects, depending on whether the policy has been applied. */
  function verify(reaches: (hasPolicy: boolean) => boolean): Promise<boolean> {
    const applied: JsonObject[] = [];
    const api = {
      create: <T>(object: T) => Promise.resolve(object),
      find: () => Promise.resolve(running),
      run: () => Promise.resolve(reaches(applied.length > 0) ? 0 : 1),
      apply: (object: JsonObject) => Promise.resolve(void applied.push(object)),
      remove: () => Promise.resolve(),
    };
    const release = { version: "7.4.0", image: "one:7.4.0" };
    const session: InterruptibleSession = {
      log: () => undefined,
      signal: new AbortController().signal,
    };
    return verifyNetworkPolicies({ api, session }, "one-twin-1", release, 0);
  }

  it("returns true if the policy blocks the probe, and throws if it doesn't", async () => {
    expect(await verify((hasPolicy) => !hasPolicy)).to.equal(true);
    await expectRejection(
      verify(() => true),
      "NetworkPolicyNotEnforced",
    );
  });

  it("returns false if the pods can't connect even without a policy", async () => {
    expect(await verify(() => false)).to.equal(false);
  });
});
