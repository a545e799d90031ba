import { expect } from "chai";
import {
  scheduleMonitoringStop,
  cancelMonitoringStop,
} from "../../../../../../cli/commands/up/destroy/stopHypervisorMonitoring";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { componentType } from "../../../../../../components/util";

const labels = { "app.kubernetes.io/name": "opennebula", "app.kubernetes.io/instance": "one" };
const statefulSet = { kind: "StatefulSet", metadata: { name: "one", namespace: "cloud", labels } };
const hypervisorStates = [{ name: "kvm1" }, { name: "kvm2" }];
const state: readonly JsonObject[] = [
  { type: componentType, outputs: { hypervisorStates } },
  { inputs: statefulSet },
];

/** Returns the instructions that `destroy` prints. An undefined `response` simulates an unreachable front-end. */
async function scheduleStop(response: string | undefined, stateResources = state): Promise<string> {
  const exec = (): Promise<string> =>
    response === undefined ? Promise.reject(new Error("gone")) : Promise.resolve(response);
  return scheduleMonitoringStop({ exec, list: () => Promise.resolve([]) }, stateResources);
}

describe("stopping hypervisor monitoring on destroy", () => {
  it("prints nothing if the front-end stops monitoring on all hosts", async () => {
    expect(await scheduleStop("[]\n")).to.equal("");
    expect(await scheduleStop(undefined, [])).to.equal("");
  });

  it("lists the hosts that need manual cleanup", async () => {
    expect(await scheduleStop('["kvm2"]\n')).to.match(
      /running on kvm2\. .*pkill -f monitord-client`/,
    );
    for (const response of [undefined, "", "no command"]) {
      expect(await scheduleStop(response)).to.contain("running on kvm1 and kvm2.");
    }
  });

  it("cancels the scheduled stop if destroy fails", async () => {
    const calls: string[] = [];
    const exec = (_pod: unknown, container: string, argv: readonly string[]): Promise<string> => {
      calls.push([container, ...argv].join(" "));
      return Promise.resolve("");
    };
    const api = { exec, list: () => Promise.resolve([]) };
    await cancelMonitoringStop(api, state);
    await cancelMonitoringStop(api, []);
    expect(calls).to.deep.equal(["sshd rm -f /run/one/leaving"]);
  });
});
