import { expect } from "chai";
import {
  leaveHypervisors,
  stayOnHypervisors,
} from "../../../../../../cli/commands/up/destroy/stopMonitoring";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { componentType } from "../../../../../../components/util";

const labels = { "app.kubernetes.io/name": "opennebula", "app.kubernetes.io/instance": "one" };
const set = { kind: "StatefulSet", metadata: { name: "one", namespace: "cloud", labels } };
const hypervisorStates = [{ name: "kvm1" }, { name: "kvm2" }];
const state: readonly JsonObject[] = [
  { type: componentType, outputs: { hypervisorStates } },
  { inputs: set },
];

/** What `destroy` says at its end if the front-end answers so; undefined if it doesn't. */
async function left(answer: string | undefined, recorded = state): Promise<string> {
  const exec = (): Promise<string> =>
    answer === undefined ? Promise.reject(new Error("gone")) : Promise.resolve(answer);
  return leaveHypervisors({ exec, list: () => Promise.resolve([]) }, recorded);
}

describe("OpenNebula's monitoring, when `destroy` deletes the front-end,", () => {
  it("is ended by the front-end itself", async () => {
    expect(await left("[]\n")).to.equal("");
    expect(await left(undefined, [])).to.equal("");
  });

  it("is named where nobody can end it", async () => {
    expect(await left('["kvm2"]\n')).to.match(
      /may still run on kvm2\. .*pkill -f monitord-client`\.\n$/,
    );
    for (const answer of [undefined, "", "no command"]) {
      expect(await left(answer)).to.contain("may still run on kvm1 and kvm2.");
    }
  });

  it("goes on after all if `destroy` was stopped", async () => {
    const calls: string[] = [];
    const exec = (_pod: unknown, container: string, words: readonly string[]): Promise<string> => {
      calls.push([container, ...words].join(" "));
      return Promise.resolve("");
    };
    const api = { exec, list: () => Promise.resolve([]) };
    await stayOnHypervisors(api, state);
    await stayOnHypervisors(api, []);
    expect(calls).to.deep.equal(["sshd rm -f /run/one/leaving"]);
  });
});
