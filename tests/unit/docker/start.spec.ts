import { expect } from "chai";
import type { CommandResult } from "../../support/command";
import { Library } from "../../support/library";
import { again, type Container, ended, hem, unreadyPods } from "../../support/unreadyPods";

/** What the cluster has beside the containers of a pod. */
interface Given {
  readonly status?: object;
  readonly first?: readonly Container[];
  readonly pod?: object;
  readonly refusals?: readonly string[];
  readonly pods?: 0 | 1;
  readonly begun?: string;
}

const terminated = { exitCode: 0, message: "prepare: well" };
const prepared: Container = { name: "prepare", ready: true, state: { terminated } };
const upgraded = { currentRevision: "b", readyReplicas: 1, updatedReplicas: 1 };

const named = (metadata: object): Given["pod"] => ({ metadata: { name: "one-0", ...metadata } });
const outdated = named({ labels: { "controller-revision-hash": "a" } });
const leaving = named({ deletionTimestamp: "2026-01-01T00:00:00Z" });
const labels = { "controller-revision-hash": "b" };
const earlier = {
  pod: named({ labels, creationTimestamp: "2026-01-01T00:00:00Z" }),
  begun: "2026-01-01T00:05:00Z",
};

const failing = ended("oned", 1, "database: no");
const late = ended("oned", 1, "database: no", {}, "2026-01-01T00:05:01Z");
const logged = "Sun Dec 20 14:15:07 2026 [Z0]";
const stopping = `${logged}[MKP][E]: no driver\n${logged}[Lis][I]: Stopping Life Cycle M`;
const hidden = `VXLAN_IDS=START=2\n----\n${logged}[ONE][I]: Log level:3\nSun Dec 20 14:15:07 2`;
const silent = "it ended with code 255, and its log has the reason";
const trace = ended("oneflow", 1, "/a.rb:1:in `x': boom (RuntimeError)\n\tfrom b", again);
const noModule = "Error [ERR_REQUIRE]: Cannot find module 'x'";
const ofNode = `/a.js:3\n  throw e;\n  ^\n\n${noModule}\n    at require (a.js:3:1) {\n  code: 'X'\n}\n\nNode.js v18.20.4`;

const notReady = "waiting: one-0 isn't ready: ";
const failed = "failed: one-0 doesn't start: ";
const noPods = "waiting: 0 of 1 pods are as declared";
const unseen = "waiting: the StatefulSet's controller hasn't seen the change yet";
const refused = { pods: 0, refusals: ["forbidden: a", "forbidden: b"] } as const;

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
const holding = named({
  labels,
  annotations: { "opennebula-kubernetes/rollout-waits-for": "one-1" },
});
const held =
  "waiting: the rollout waits for one-1, which doesn't respond: restarting the next pod would cost quorum";

const verdicts: readonly (readonly [
  what: string,
  containers: readonly Container[],
  verdict: string,
  more?: Given,
])[] = [
  ["pods as they are declared", [hem], "ready: ", { status: upgraded }],
  ["an unseen change", [hem], unseen, { status: { ...upgraded, observedGeneration: 1 } }],
  ["a former pod", [failing], noPods, { pod: outdated }],
  ["a pod on a failed node", [], nodeDown, { pod: abandoned }],
  ["a pod that holds the rollout", [hem], held, { pod: holding }],
  ["a pod that leaves", [failing], noPods, { pod: leaving }],
  ["what a pod failed of before, and may be fixed", [failing], `${notReady}database: no`, earlier],
  ["the same when it comes again", [late], `${failed}database: no`, earlier],
  ["the head of a trace", [trace], `${failed}boom (RuntimeError)`],
  ["the error of Node", [ended("fireedge", 1, ofNode, again)], `${failed}${noModule}`],
  [
    "the error before oned's last messages",
    [ended("oned", 255, stopping, again)],
    `${failed}${logged}[MKP][E]: no driver`,
  ],
  ["no word at all", [ended("oned", 255, "", again)], `${failed}${silent}`],
  ["settings that hide the reason", [ended("oned", 255, hidden, again)], `${failed}${silent}`],
  [
    "a line of which one letter came",
    [ended("oned", 255, hidden.slice(0, -20), again)],
    `${failed}${silent}`,
  ],
  ["a pod that may not be", [], "stuck: the cluster refuses the pod: forbidden: b", refused],
  ["a pod refused before", [hem], "ready: ", { refusals: ["forbidden"], status: upgraded }],
];

function cluster(
  containerStatuses: readonly Container[],
  { status, first = [prepared], pod, refusals = [], pods, begun }: Given = {},
): string {
  const containers = { initContainerStatuses: first, containerStatuses };
  const one = { metadata: { name: "one-0", labels }, status: containers, ...pod };
  const metadata = { name: "one", generation: 2 };
  return JSON.stringify({
    set: { metadata, spec: { replicas: 1 }, status: { ...counts, ...status } },
    pods: pods === 0 ? [] : [one],
    refusals,
    begun,
  });
}

const counts = { observedGeneration: 2, replicas: 1, currentRevision: "a", updateRevision: "b" };
const judge = `ruby -r json -r $LIBRARY/start/verdict.rb -e '
  $stdin.each_line { |line| puts Start::Verdict.new(JSON.parse(line)).to_h.values.join(": ") }'`;

/** Plays a cluster whose StatefulSet has these states, one after the other. */
const wait = `ruby --disable=gems -r $LIBRARY/start/wait.rb -e '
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

describe("The role start", () => {
  const scripts = Library.forChapter("ruby");

  async function told(clusters: readonly string[]): Promise<string[]> {
    const { stdout, stderr } = await scripts.script(judge, `${clusters.join("\n")}\n`);
    expect(stderr).to.equal("");
    return stdout.split("\n");
  }

  it("judges what the cluster has", async () => {
    const all = await told(verdicts.map(([, containers, , more]) => cluster(containers, more)));
    const found = verdicts.map(([what], index) => `${what}: ${all[index] ?? ""}`);
    expect(found).to.deep.equal(verdicts.map(([what, , verdict]) => `${what}: ${verdict}`));
  });

  it("waits until the pods are as declared, tells each change once, and ends with the reason", async () => {
    const selector = { matchLabels: { app: "one" } };
    const state = (...given: Parameters<typeof cluster>): object => {
      const { set, pods } = JSON.parse(cluster(...given)) as { set: { spec: object }; pods: [] };
      return { set: { ...set, spec: { ...set.spec, selector } }, pods };
    };
    const [starts, ready] = [state([hem]), state([hem], { status: upgraded })];
    const run = async (...states: unknown[]): Promise<CommandResult> =>
      scripts.script(wait, JSON.stringify(states), { ROLE: "start" });
    const well = await run("busy", starts, starts, "busy", starts, ready);
    const [busy, waiting] = ["the API server is busy", noPods.replace("waiting: ", "")];
    const said = [busy, waiting, busy, waiting, "the front-end is ready"];
    expect(well.stderr).to.equal(said.map((line) => `start: ${line}\n`).join(""));
    expect(well.code).to.equal(0);
    const now = ended("oned", 1, "database: no", {}, "9999-01-01T00:00:00Z");
    const ill = await run(starts, state([now]));
    expect(ill.stderr).to.match(/start: one-0 doesn't start: database: no\n$/);
    expect(ill.code).to.equal(1);
  });

  it("says why a pod isn't ready by the rule of the command", async () => {
    const all = await told(
      unreadyPods.map(({ containers, first, conditions = [] }) => {
        const statuses = { initContainerStatuses: first ?? [], containerStatuses: containers };
        return cluster([], { pod: { status: { ...statuses, conditions } } });
      }),
    );
    const states = { failed: "failed", stuck: "stuck", unplaced: "waiting", starting: "waiting" };
    for (const [index, { what, state, text }] of unreadyPods.entries()) {
      expect(all[index], what)
        .to.match(new RegExp(`^${states[state]}: `))
        .and.include(text);
    }
  });
});
