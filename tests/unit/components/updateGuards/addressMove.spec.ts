import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { Cluster } from "../../../../components/kubernetes";
import { createMoveDrain } from "../../../../components/updateGuards";
import { runGuard } from "../../../support/kubernetes/guardHarness";

const request = (address: string) => ({
  metadata: { annotations: { "metallb.io/loadBalancerIPs": address } },
  spec: { type: "LoadBalancer" },
});
const move = { oldInputs: request("192.0.2.1"), newInputs: request("192.0.2.2") };

/** Returns a drain whose leader gives these answers, and then repeats the last. */
function startLeader(answers: readonly (string | Error)[], drainTimeoutSeconds = 60) {
  const calls: string[] = [];
  const body = { spec: { replicas: 3 }, items: [{ metadata: { name: "one-2" } }] };
  const cluster = new Cluster(
    () => Promise.resolve({ status: 200, body }),
    ({ pod }) => {
      const answer = answers[calls.push(pod) - 1] ?? answers.at(-1) ?? "";
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    },
  );
  const frontEnd = { name: "one", namespace: "one", cluster: () => Promise.resolve(cluster) };
  const settings = { replicas: 3, drainTimeoutSeconds, startTimeoutSeconds: 60 };
  return { ...createMoveDrain(frontEnd, settings), calls };
}

describe("The drain before an address change", () => {
  it("holds both Services until the leader is quiet, and pauses placement until it is stopped", async () => {
    const { drain, stop, calls } = startLeader(["", "VM 7 (transfer)\n", new Error("gone"), ""]);
    const { warnings } = await runGuard(() => Promise.race([drain(move), drain(move)]));
    expect(warnings).to.deep.equal([]);
    expect(calls).to.deep.equal(Array(4).fill("/api/v1/namespaces/one/pods/one-2"));
    while (calls.length === 4) await sleep(50);
    stop();
    await sleep(2500);
    expect(calls).to.have.length(5);
  });

  it("does nothing in a preview, or if the Service keeps its address", async () => {
    const { drain, calls } = startLeader([""]);
    await runGuard(() => drain(move), { preview: true });
    await runGuard(() => drain({ ...move, newInputs: move.oldInputs }));
    expect(calls).to.deep.equal([]);
  });

  for (const [title, answer, reason] of [
    ["the timeout expires", "VM 7 (transfer)\n\n", "still waiting for VM 7 (transfer) after 0 s"],
    ["it may not run commands", new Error("pods/exec is forbidden"), "pods/exec is forbidden"],
  ] as const) {
    it(`warns and lets the update continue if ${title}`, async () => {
      const { drain, stop } = startLeader([answer], 0);
      const { error, warnings } = await runGuard(() => drain(move));
      stop();
      expect(error).to.equal("");
      expect(warnings.join()).to.contain(`without a complete drain: ${reason}.`);
    });
  }
});
