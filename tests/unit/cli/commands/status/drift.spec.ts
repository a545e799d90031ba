import { expect } from "chai";
import { detectDrift } from "../../../../../cli/commands/status/drift";
import { readLiveStack } from "../../../../../cli/lib/pulumi/liveStack";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { buildKubeObject, buildDesiredResource } from "../../../../support/cli/desiredState";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";

const buildService = (port: number, metadata: JsonObject = {}): JsonObject =>
  buildKubeObject("Service", "one", { metadata, spec: { ports: [{ name: "oned", port }] } });
const buildStatefulSet = (image: string, env: JsonObject[] = []): JsonObject =>
  buildKubeObject("StatefulSet", "one", {
    spec: { template: { spec: { containers: [{ name: "oned", image, env }] } } },
  });

describe("drift detection", () => {
  const stub = useFakeApiServer();

  /** Returns the drift between the live objects and a desired object, one line per field. */
  async function listDrift(
    live: readonly JsonObject[],
    declared: JsonObject,
    { built = [], ignored = [] }: { built?: string[]; ignored?: string[] } = {},
  ): Promise<string[]> {
    stub.objects.splice(0, stub.objects.length, ...live);
    const api = await stub.api();
    const pairs = await readLiveStack(api, [buildDesiredResource(declared, { ignored })]);
    const differences = await detectDrift(api, pairs, built);
    return differences.flatMap(({ object, fields }) =>
      fields.map((field) => `${object}: ${field}`),
    );
  }
  const rejectPatches = (code: number, message: string): void => {
    stub.rejects = (request) => (request.startsWith("PATCH") ? { code, message } : undefined);
  };

  it("ignores the status and server-managed metadata", async () => {
    const annotations = { "pulumi.com/autonamed": "true" };
    const metadata = { uid: "u", resourceVersion: "7", annotations };
    const live = { ...buildService(2633, metadata), status: { loadBalancer: {} } };
    expect(await listDrift([live], buildService(2633))).to.deep.equal([]);
  });

  it("finds no drift in an unchanged NetworkPolicy, even if the dry run is rejected", async () => {
    const from = [{ podSelector: { matchLabels: { app: "one" } } }];
    const policy = buildKubeObject("NetworkPolicy", "one", {
      spec: { podSelector: {}, ingress: [{ from }] },
    });
    expect(await listDrift([policy], policy)).to.deep.equal([]);
    expect(stub.bodies.join()).to.contain('"from":');
    rejectPatches(403, "no");
    expect(await listDrift([policy], policy)).to.deep.equal([]);
  });

  for (const [live, difference] of [
    [[], "Service one: doesn't exist"],
    [[buildService(2634)], "Service one: spec.ports[oned].port: 2634 → 2633"],
  ] as const) {
    it(`reports the object and the field: ${difference}`, async () => {
      expect(await listDrift(live, buildService(2633))).to.deep.equal([difference]);
    });
  }

  it("compares a standalone pod, except for its ignoreChanges paths", async () => {
    const pod = (image: string, a: string): JsonObject =>
      buildKubeObject("Pod", "first", {
        metadata: { labels: { a } },
        spec: { containers: [{ name: "first", image }] },
      });
    const differences = [
      "Pod first: metadata.labels.a: 1 → 2",
      "Pod first: spec.containers[first].image: one:1 → one:2",
    ];
    const [live, declared] = [pod("one:1", "1"), pod("one:2", "2")];
    expect(await listDrift([live], declared)).to.deep.equal(differences);
    const ignored = ["spec"];
    expect(await listDrift([live], declared, { ignored })).to.deep.equal(differences.slice(0, 1));
  });

  it("honors ignoreChanges for any kind, even if the dry run is rejected", async () => {
    const ignored = ["spec.ports[*].port"];
    expect(await listDrift([buildService(2634)], buildService(2633), { ignored })).to.deep.equal(
      [],
    );
    rejectPatches(422, "no");
    expect(await listDrift([buildService(2634)], buildService(2633), { ignored })).to.deep.equal(
      [],
    );
  });

  it("reports objects that exist but aren't declared", async () => {
    const labels = {
      "app.kubernetes.io/managed-by": "opennebula-kubernetes",
      "app.kubernetes.io/instance": "one",
    };
    const buildLabeled = (name: string) =>
      buildKubeObject("Service", name, { metadata: { labels } });
    expect(
      await listDrift(["one", "one-udp"].map(buildLabeled), buildLabeled("one")),
    ).to.deep.equal(["Service one-udp: exists but isn't declared in the stack"]);
  });

  it("uses a dry run as the field manager that applied the object", async () => {
    const managedFields = [
      { manager: "kube-controller", operation: "Update" },
      { manager: "opennebula-backup", operation: "Apply" },
      { manager: "pulumi-kubernetes-1", operation: "Apply" },
    ];
    await listDrift([buildService(2633, { managedFields })], buildService(2633));
    const [patch = ""] = stub.requests.filter((request) => request.startsWith("PATCH"));
    expect(patch).to.contain("fieldManager=pulumi-kubernetes-1").and.contain("dryRun=All");
  });

  it("never sends the data of a Secret", async () => {
    const live = buildKubeObject("Secret", "s", { data: { password: "eA==" } });
    const declared = buildKubeObject("Secret", "s", {
      stringData: { password: "placeholder-for-s" },
    });
    expect(await listDrift([live], declared)).to.deep.equal([]);
    expect(stub.requests.join()).to.contain("fieldManager=opennebula-status");
    expect(stub.bodies.join()).not.to.contain("password");
  });

  it("ignores values that are unknown until deployment", async () => {
    const env = (hostname: string, digest: string): JsonObject[] => [
      { name: "OPENNEBULA_HOSTNAME", value: hostname },
      { name: "OPENNEBULA_SETTINGS_DIGEST", value: digest },
      { name: "OPENNEBULA_ROLLOUT", value: digest },
      { name: "OPENNEBULA_DB_NAME", value: digest },
    ];
    const declared = buildStatefulSet("image", env("one.load-balancer.invalid", "b"));
    expect(
      await listDrift([buildStatefulSet("image", env("192.0.2.1", "a"))], declared),
    ).to.deep.equal([
      "StatefulSet one: spec.template.spec.containers[oned].env[OPENNEBULA_DB_NAME].value: a → b",
    ]);
  });

  it("ignores the checksum of files with unknown values, but not the known files", async () => {
    const build = (digit: string, address: string, other: string): JsonObject =>
      buildKubeObject("ConfigMap", "hosts", {
        metadata: { annotations: { "opennebula-kubernetes/checksum": digit.repeat(16) } },
        data: { address, other },
      });
    const declared = build("b", "one.load-balancer.invalid", "new");
    expect(await listDrift([build("a", "192.0.2.1", "old")], declared)).to.deep.equal([
      "ConfigMap hosts: data.other: old → new",
    ]);
  });

  it("ignores an unknown list, and a list item with an unknown key", async () => {
    rejectPatches(500, "expected list");
    for (const ports of ["placeholder-for-a", [{ name: "placeholder-for-a", port: 1 }]]) {
      const declared = buildKubeObject("Service", "one", { spec: { ports } });
      expect(await listDrift([buildService(1)], declared)).to.deep.equal([]);
    }
  });

  it("matches a built image to its digest only in the same repository", async () => {
    const built = "r.example.net/opennebula:7.4.0-0a1b2c3d";
    const digest = `sha256:${"a".repeat(64)}`;
    const [same, other] = ["opennebula", "other"].map((name) => [
      buildStatefulSet(`r.example.net/${name}@${digest}`),
    ]);
    expect(await listDrift(same ?? [], buildStatefulSet(built), { built: [built] })).to.deep.equal(
      [],
    );
    expect(
      await listDrift(other ?? [], buildStatefulSet(built), { built: [built] }),
    ).to.have.lengthOf(1);
  });

  for (const [title, code] of [
    ["is immutable", 422],
    ["is forbidden to update", 403],
  ] as const) {
    it(`falls back to comparing the declared fields if the object ${title}`, async () => {
      rejectPatches(code, "no");
      const buildPvc = (storage: string, more: JsonObject = {}): JsonObject =>
        buildKubeObject("PersistentVolumeClaim", "data-one-0", {
          spec: { ...more, resources: { requests: { storage } } },
        });
      const live = buildPvc("1024Mi", { storageClassName: "fast", volumeName: "v" });
      expect(await listDrift([live], buildPvc("1Gi", { storageClassName: "slow" }))).to.deep.equal([
        "PersistentVolumeClaim data-one-0: spec.storageClassName: fast → slow",
      ]);
    });
  }

  it("fails if the API server returns an error", async () => {
    rejectPatches(500, "broken");
    expect(await listDrift([buildService(1)], buildService(1)).catch(String)).to.contain("broken");
  });
});
