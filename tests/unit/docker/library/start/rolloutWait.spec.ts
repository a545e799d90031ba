import { expect } from "chai";
import {
  crashLooping,
  type ContainerStatusFixture,
  buildExitedContainer,
  healthyContainer,
  unreadyPods,
} from "../../../../support/kubernetes/unreadyPods";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import type { CommandResult } from "../../../../support/util/runCommand";

/** Cluster state other than the pod's container statuses. */
interface ClusterOptions {
  readonly spec?: object;
  readonly status?: object;
  readonly first?: readonly ContainerStatusFixture[];
  readonly pod?: object;
  readonly refusals?: readonly string[];
  readonly pods?: 0 | 1;
  readonly begun?: string;
}

const terminated = { exitCode: 0, message: "prepare: well" };
const prepared: ContainerStatusFixture = { name: "prepare", ready: true, state: { terminated } };
const upgraded = { currentRevision: "b", readyReplicas: 1, updatedReplicas: 1 };

const podWith = (metadata: object): ClusterOptions["pod"] => ({
  metadata: { name: "one-0", namespace: "cloud", ...metadata },
});
const outdated = podWith({ labels: { "controller-revision-hash": "a" } });
const terminating = podWith({ deletionTimestamp: "2026-01-01T00:00:00Z" });
const labels = { "controller-revision-hash": "b" };
const earlier = {
  pod: podWith({ labels, creationTimestamp: "2026-01-01T00:00:00Z" }),
  begun: "2026-01-01T00:05:00Z",
};

const failing = buildExitedContainer("oned", 1, "database: no");
const late = buildExitedContainer("oned", 1, "database: no", {}, "2026-01-01T00:05:01Z");
const logged = "Sun Dec 20 14:15:07 2026 [Z0]";
const stopping = `${logged}[MKP][E]: no driver\n${logged}[Lis][I]: Stopping Life Cycle M`;
const hidden = `VXLAN_IDS=START=2\n----\n${logged}[ONE][I]: Log level:3\nSun Dec 20 14:15:07 2`;
const noDetails = "the container exited with code 255. Check its log for the cause";
const trace = buildExitedContainer(
  "oneflow",
  1,
  "/a.rb:1:in `x': boom (RuntimeError)\n\tfrom b",
  crashLooping,
);
const noModule = "Error [ERR_REQUIRE]: Cannot find module 'x'";
const nodeError = `/a.js:3\n  throw e;\n  ^\n\n${noModule}\n    at require (a.js:3:1) {\n  code: 'X'\n}\n\nNode.js v18.20.4`;

const notReady = "waiting: one-0 isn't ready: ";
const failed = "failed: one-0 failed to start: ";
const noPods = "waiting: 0 of 1 pods are up to date";
const unseen = "waiting: the StatefulSet controller hasn't observed the change yet";
const rejected = { pods: 0, refusals: ["forbidden: a", "forbidden: b"] } as const;

const abandoned = {
  ...outdated,
  spec: { nodeName: "n1" },
  status: {
    conditions: [
      { type: "Ready", status: "False" },
      { type: "ContainersReady", status: "True" },
    ],
  },
};
const nodeDown =
  "stuck: one-0 is unavailable: node n1 is NotReady. The rollout continues when the node is back; run `up` again then. " +
  'If the node is gone for good, follow "Replace a failed node" in the manual.';
const holding = podWith({
  labels,
  annotations: { "opennebula-kubernetes/rollout-waits-for": "one-1" },
});
const held =
  "waiting: the rollout waits for one-1, which doesn't respond: restarting the next pod would cost quorum";

const verdicts: readonly (readonly [
  what: string,
  containers: readonly ContainerStatusFixture[],
  verdict: string,
  more?: ClusterOptions,
])[] = [
  ["up-to-date pods", [healthyContainer], "ready: ", { status: upgraded }],
  [
    "an unobserved change",
    [healthyContainer],
    unseen,
    { status: { ...upgraded, observedGeneration: 1 } },
  ],
  ["an outdated pod", [failing], noPods, { pod: outdated }],
  [
    "an outdated pod that a rolling update doesn't replace",
    [failing],
    "stuck: Kubernetes doesn't replace the outdated pod one-0, which versions 1.35.0 to 1.35.3 fail to do if a pod isn't ready. " +
      "Run `kubectl -n cloud delete pod one-0`, then `up` again.",
    { pod: outdated, spec: { updateStrategy: { type: "RollingUpdate" } } },
  ],
  ["a pod on a failed node", [], nodeDown, { pod: abandoned }],
  ["a pod that holds the rollout", [healthyContainer], held, { pod: holding }],
  ["a terminating pod", [{ ...failing, state: {} }], noPods, { pod: terminating }],
  [
    "a draining pod",
    [{ name: "oned", ready: true, state: { running: {} } }],
    "draining: one-0 stops once the running operations have finished",
    { pod: terminating },
  ],
  [
    "a failure from before the update, which may be fixed",
    [failing],
    `${notReady}database: no`,
    earlier,
  ],
  ["a failure that recurs after the update", [late], `${failed}database: no`, earlier],
  ["the first line of a Ruby trace", [trace], `${failed}boom (RuntimeError)`],
  [
    "a Node.js error",
    [buildExitedContainer("fireedge", 1, nodeError, crashLooping)],
    `${failed}${noModule}`,
  ],
  [
    "the error before oned's last messages",
    [buildExitedContainer("oned", 255, stopping, crashLooping)],
    `${failed}${logged}[MKP][E]: no driver`,
  ],
  [
    "an empty termination message",
    [buildExitedContainer("oned", 255, "", crashLooping)],
    `${failed}${noDetails}`,
  ],
  [
    "settings that crowd out the cause",
    [buildExitedContainer("oned", 255, hidden, crashLooping)],
    `${failed}${noDetails}`,
  ],
  [
    "a line that is truncated to one character",
    [buildExitedContainer("oned", 255, hidden.slice(0, -20), crashLooping)],
    `${failed}${noDetails}`,
  ],
  ["a rejected pod", [], "stuck: Kubernetes rejected the pod: forbidden: b", rejected],
  [
    "an earlier rejection",
    [healthyContainer],
    "ready: ",
    { refusals: ["forbidden"], status: upgraded },
  ],
];

function buildClusterJson(
  containerStatuses: readonly ContainerStatusFixture[],
  { spec, status, first = [prepared], pod, refusals = [], pods, begun }: ClusterOptions = {},
): string {
  const containers = { initContainerStatuses: first, containerStatuses };
  const defaultPod = { metadata: { name: "one-0", labels }, status: containers, ...pod };
  const metadata = { name: "one", generation: 2 };
  return JSON.stringify({
    set: { metadata, spec: { replicas: 1, ...spec }, status: { ...counts, ...status } },
    pods: pods === 0 ? [] : [defaultPod],
    refusals,
    begun,
  });
}

const counts = { observedGeneration: 2, replicas: 1, currentRevision: "a", updateRevision: "b" };
const verdictScript = `ruby -r json -r $LIBRARY/start/verdict.rb -e '
  $stdin.each_line { |line| puts Start::Verdict.new(JSON.parse(line)).to_h.values.join(": ") }'`;

/** Runs the wait loop against a fake cluster that goes through the states on stdin. */
const waitScript = `ruby --disable=gems -r $LIBRARY/start/wait.rb -e '
  asked, states = Hash.new(0), JSON.parse($stdin.read)
  cluster = Object.new
  cluster.define_singleton_method(:call) do |_, path|
    asked[kind = path[/statefulsets|pods|events/]] += 1
    next JSON.generate(items: []) if path.include?("metadata.name")

    state = states[asked["statefulsets"] - 1] || states.last
    raise Kubernetes::Busy, "the API server is busy" if state == "busy"

    JSON.generate({ "statefulsets" => state["set"], "pods" => { items: state["pods"] }, "events" => { items: [] } }[kind])
  end
  wait = Start::Wait.new(cluster, "cloud", "one")
  wait.define_singleton_method(:sleep) { |*| }
  Role.run { wait.run }'`;

describe("The start command", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  async function getVerdicts(clusters: readonly string[]): Promise<string[]> {
    const { stdout, stderr } = await scripts.script(verdictScript, `${clusters.join("\n")}\n`);
    expect(stderr).to.equal("");
    return stdout.split("\n");
  }

  it("classifies the rollout state", async () => {
    const all = await getVerdicts(
      verdicts.map(([, containers, , options]) => buildClusterJson(containers, options)),
    );
    const found = verdicts.map(([name], index) => `${name}: ${all[index] ?? ""}`);
    expect(found).to.deep.equal(verdicts.map(([name, , verdict]) => `${name}: ${verdict}`));
  });

  it("waits until the pods are up to date, logs each change once, and fails with the cause", async () => {
    const selector = { matchLabels: { app: "one" } };
    const state = (...args: Parameters<typeof buildClusterJson>): object => {
      const { set, pods } = JSON.parse(buildClusterJson(...args)) as {
        set: { spec: object };
        pods: [];
      };
      return { set: { ...set, spec: { ...set.spec, selector } }, pods };
    };
    const [starts, ready] = [
      state([healthyContainer]),
      state([healthyContainer], { status: upgraded }),
    ];
    const run = async (...states: unknown[]): Promise<CommandResult> =>
      scripts.script(waitScript, JSON.stringify(states), { ROLE: "start" });
    const success = await run("busy", starts, starts, "busy", starts, ready);
    const [busy, waiting] = ["the API server is busy", noPods.replace("waiting: ", "")];
    const expected = [busy, waiting, busy, waiting, "the front-end is ready"];
    expect(success.stderr).to.equal(expected.map((line) => `start: ${line}\n`).join(""));
    expect(success.code).to.equal(0);
    const now = buildExitedContainer("oned", 1, "database: no", {}, "9999-01-01T00:00:00Z");
    const failure = await run(starts, state([now]));
    expect(failure.stderr).to.match(/start: one-0 failed to start: database: no\n$/);
    expect(failure.code).to.equal(1);
  });

  it("explains why a pod isn't ready with the same rules as the CLI", async () => {
    const all = await getVerdicts(
      unreadyPods.map(({ containers, first, conditions = [] }) => {
        const statuses = { initContainerStatuses: first ?? [], containerStatuses: containers };
        return buildClusterJson([], { pod: { status: { ...statuses, conditions } } });
      }),
    );
    const states = { failed: "failed", stuck: "stuck", unplaced: "waiting", starting: "waiting" };
    for (const [index, { title: name, state, text }] of unreadyPods.entries()) {
      expect(all[index], name)
        .to.match(new RegExp(`^${states[state]}: `))
        .and.include(text);
    }
  });
});
