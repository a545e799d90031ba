import { expect } from "chai";
import { missingRoom } from "../../../../../../cli/lib/preflight/cluster/capacity";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../../support/apiStub";
import { objectOf, stackOf } from "../../../../../support/declaredStack";

const labels = { app: "one" };
const containers = (cpu: string, memory = "1Gi") => [
  { name: "oned", resources: { requests: { cpu, memory } } },
];

/** A front-end whose pods ask for so much. */
function frontEnd(replicas: number, cpu: string, more: JsonObject = {}): JsonObject {
  const template = { metadata: { labels }, spec: { containers: containers(cpu), ...more } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return objectOf("StatefulSet", "one", { spec });
}

function node(name: string, cpu: string, more: JsonObject = {}, kind = "amd64"): JsonObject {
  const labels = { "kubernetes.io/hostname": name, "kubernetes.io/arch": kind, disk: name };
  const nodeInfo = { architecture: kind };
  const status = { nodeInfo, allocatable: { cpu, memory: "8Gi", pods: "110" } };
  return objectOf("Node", name, { metadata: { labels }, status, spec: more });
}

function pod(name: string, nodeName: string, cpu: string, more: JsonObject = {}): JsonObject {
  const spec = { nodeName, containers: containers(cpu) };
  const metadata: JsonObject = name.startsWith("one-") ? { labels } : {};
  return objectOf("Pod", name, { metadata, spec, status: { phase: "Running" }, ...more });
}

describe("the room on a cluster's nodes", () => {
  const cluster = clusterForEach();

  async function problem(wanted: JsonObject, ...there: JsonObject[]): Promise<string | undefined> {
    cluster.objects.splice(0, cluster.objects.length, ...there);
    return missingRoom(await cluster.api(), stackOf(wanted));
  }

  it("is missing for the pod that finds no node, which is said with the reason", async () => {
    const there = [node("a", "2"), pod("other", "a", "800m")];
    expect(await problem(frontEnd(2, "500m"), ...there)).to.equal(undefined);
    expect(await problem(frontEnd(3, "500m"), ...there)).to.equal(
      "no node has room for the pod one-2, which asks for 0.5 CPU and 1024.0 MiB of memory (a has only 0.2 CPU free); " +
        "make room or add a node, unless the cluster adds one by itself.",
    );
  });

  it("is asked for only where a node has the image's kind of processor", async () => {
    const nodeInfo = { architecture: "arm64" };
    const arm = objectOf("Node", "a", { metadata: {}, status: { nodeInfo } });
    const wanted = frontEnd(1, "1", { nodeSelector: { "kubernetes.io/arch": "amd64" } });
    expect(await problem(wanted, arm)).to.match(
      /^the image is for amd64 processors, and the nodes have arm64; set `image.build.platform` to linux\/arm64/,
    );
    const both = [arm, node("b", "4", {}, "amd64")];
    expect(await problem(wanted, ...both)).to.equal(undefined);
    // A pod that runs proves that it can.
    expect(await problem(wanted, arm, pod("one-0", "a", "1"))).to.equal(undefined);
  });

  it("isn't missing while an update replaces a pod, or for pods that end", async () => {
    const full = [node("a", "1"), pod("one-0", "a", "900m")];
    expect(await problem(frontEnd(1, "900m"), ...full)).to.equal(undefined);
    const ending = { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } };
    const old = pod("old", "a", "900m", ending);
    expect(await problem(frontEnd(1, "1"), node("a", "1"), old)).to.equal(undefined);
    const done = pod("other", "a", "900m", { status: { phase: "Succeeded" } });
    expect(await problem(frontEnd(1, "900m"), node("a", "1"), done)).to.equal(undefined);
    expect(await problem(frontEnd(1, "1100m"), ...full)).to.contain("has only 1 CPU free");
  });

  it("counts what containers need at the start, and those that go on beside them", async () => {
    const first: JsonObject[] = [
      { name: "sshd", restartPolicy: "Always", resources: { requests: { cpu: "300m" } } },
      { name: "prepare", resources: { requests: { cpu: "600m" } } },
    ];
    const wanted = frontEnd(1, "500m", { initContainers: first });
    expect(await problem(wanted, node("a", "900m"))).to.equal(undefined);
    expect(await problem(wanted, node("a", "850m"))).to.contain("asks for 0.9 CPU");
  });

  it("is only on nodes that a pod may use", async () => {
    const taint = { key: "gpu", value: "yes", effect: "NoSchedule" };
    const tainted = node("a", "4", { taints: [taint] });
    expect(await problem(frontEnd(1, "1"), tainted)).to.contain("a has a taint");
    const tolerations = [{ key: "gpu", operator: "Exists" }];
    expect(await problem(frontEnd(1, "1", { tolerations }), tainted)).to.equal(undefined);
    const chosen = frontEnd(1, "1", { nodeSelector: { disk: "b" } });
    expect(await problem(chosen, node("a", "4"))).to.contain("`scheduling` selects");
    expect(await problem(chosen, node("a", "4"), node("b", "4"))).to.equal(undefined);
    const labelSelector = { matchLabels: labels };
    const term = { labelSelector, topologyKey: "kubernetes.io/hostname" };
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    const apart = frontEnd(2, "1", { affinity: { podAntiAffinity } });
    expect(await problem(apart, node("a", "4"))).to.contain("affinity rules");
    expect(await problem(apart, node("a", "4"), node("b", "4"))).to.equal(undefined);
  });

  it("is where a pod's volume is", async () => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const claim = objectOf("PersistentVolumeClaim", "data", { spec: { volumeName: "local" } });
    const matchExpressions = [{ key: "disk", operator: "In", values: ["a"] }];
    const required = { nodeSelectorTerms: [{ matchExpressions }] };
    const volume = objectOf("PersistentVolume", "local", { spec: { nodeAffinity: { required } } });
    const [wanted, nodes] = [frontEnd(1, "2", { volumes }), [node("a", "1"), node("b", "4")]];
    expect(await problem(wanted, ...nodes)).to.equal(undefined);
    expect(await problem(wanted, ...nodes, claim, volume)).to.contain(
      "(a has only 1 CPU free; b doesn't reach its volume)",
    );
  });

  it("isn't judged where nobody knows the nodes", async () => {
    expect(await problem(frontEnd(3, "64"))).to.equal(undefined);
  });
});
