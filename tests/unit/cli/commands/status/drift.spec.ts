import { expect } from "chai";
import { differencesOf } from "../../../../../cli/commands/status/drift";
import { liveStack } from "../../../../../cli/lib/pulumi/liveObjects";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { objectOf, resourceOf } from "../../../../support/declaredStack";

const service = (port: number, metadata: JsonObject = {}): JsonObject =>
  objectOf("Service", "one", { metadata, spec: { ports: [{ name: "oned", port }] } });
const front = (image: string, env: JsonObject[] = []): JsonObject =>
  objectOf("StatefulSet", "one", {
    spec: { template: { spec: { containers: [{ name: "oned", image, env }] } } },
  });

describe("status, differences", () => {
  const stub = clusterForEach();

  /** What differs between what the cluster has and what the stack declares, a line for each field. */
  async function between(
    live: readonly JsonObject[],
    declared: JsonObject,
    { built = [], ignored = [] }: { built?: string[]; ignored?: string[] } = {},
  ): Promise<string[]> {
    stub.objects.splice(0, stub.objects.length, ...live);
    const api = await stub.api();
    const pairs = await liveStack(api, [resourceOf(declared, { ignored })]);
    const differences = await differencesOf(api, pairs, built);
    return differences.flatMap(({ object, fields }) => fields.map((one) => `${object}: ${one}`));
  }
  const refusing = (code: number, message: string): void => {
    stub.refuses = (request) => (request.startsWith("PATCH") ? { code, message } : undefined);
  };

  it("are none where the cluster is as declared, whatever it keeps for itself", async () => {
    const annotations = { "pulumi.com/autonamed": "true" };
    const metadata = { uid: "u", resourceVersion: "7", annotations };
    const live = { ...service(2633, metadata), status: { loadBalancer: {} } };
    expect(await between([live], service(2633))).to.deep.equal([]);
  });

  it("are none in a NetworkPolicy that is as declared, even if its dry run is refused", async () => {
    const from = [{ podSelector: { matchLabels: { app: "one" } } }];
    const policy = objectOf("NetworkPolicy", "one", {
      spec: { podSelector: {}, ingress: [{ from }] },
    });
    expect(await between([policy], policy)).to.deep.equal([]);
    expect(stub.bodies.join()).to.contain('"from":');
    refusing(403, "no");
    expect(await between([policy], policy)).to.deep.equal([]);
  });

  for (const [live, difference] of [
    [[], "Service one: doesn't exist"],
    [[service(2634)], "Service one: spec.ports[oned].port: 2634 → 2633"],
  ] as const) {
    it(`name object and field: ${difference}`, async () => {
      expect(await between(live, service(2633))).to.deep.equal([difference]);
    });
  }

  it("are those of a pod by itself, too, except for what its resource ignores", async () => {
    const pod = (image: string, a: string): JsonObject =>
      objectOf("Pod", "first", {
        metadata: { labels: { a } },
        spec: { containers: [{ name: "first", image }] },
      });
    const differences = [
      "Pod first: metadata.labels.a: 1 → 2",
      "Pod first: spec.containers[first].image: one:1 → one:2",
    ];
    const [live, declared] = [pod("one:1", "1"), pod("one:2", "2")];
    expect(await between([live], declared)).to.deep.equal(differences);
    const ignored = ["spec"];
    expect(await between([live], declared, { ignored })).to.deep.equal(differences.slice(0, 1));
  });

  it("are none in ignored fields of any kind, even if the dry run is refused", async () => {
    const ignored = ["spec.ports[*].port"];
    expect(await between([service(2634)], service(2633), { ignored })).to.deep.equal([]);
    refusing(422, "no");
    expect(await between([service(2634)], service(2633), { ignored })).to.deep.equal([]);
  });

  it("name what is there and isn't declared", async () => {
    const labels = {
      "app.kubernetes.io/managed-by": "opennebula-kubernetes",
      "app.kubernetes.io/instance": "one",
    };
    const labelled = (name: string) => objectOf("Service", name, { metadata: { labels } });
    expect(await between(["one", "one-udp"].map(labelled), labelled("one"))).to.deep.equal([
      "Service one-udp: is there, and the stack doesn't declare it",
    ]);
  });

  it("are asked for under the name of who applied the object, and change nothing", async () => {
    const managedFields = [
      { manager: "kube-controller", operation: "Update" },
      { manager: "opennebula-backup", operation: "Apply" },
      { manager: "pulumi-kubernetes-1", operation: "Apply" },
    ];
    await between([service(2633, { managedFields })], service(2633));
    const [patch = ""] = stub.requests.filter((one) => one.startsWith("PATCH"));
    expect(patch).to.contain("fieldManager=pulumi-kubernetes-1").and.contain("dryRun=All");
  });

  it("never ask what is in a Secret", async () => {
    const there = objectOf("Secret", "s", { data: { password: "eA==" } });
    const declared = objectOf("Secret", "s", { stringData: { password: "placeholder-for-s" } });
    expect(await between([there], declared)).to.deep.equal([]);
    expect(stub.requests.join()).to.contain("fieldManager=opennebula-status");
    expect(stub.bodies.join()).not.to.contain("password");
  });

  it("leave out what only a deployment knows", async () => {
    const env = (hostname: string, digest: string): JsonObject[] => [
      { name: "OPENNEBULA_HOSTNAME", value: hostname },
      { name: "OPENNEBULA_SETTINGS_DIGEST", value: digest },
      { name: "OPENNEBULA_ROLLOUT", value: digest },
      { name: "OPENNEBULA_DB_NAME", value: digest },
    ];
    const declared = front("image", env("one.load-balancer.invalid", "b"));
    expect(await between([front("image", env("192.0.2.1", "a"))], declared)).to.deep.equal([
      "StatefulSet one: spec.template.spec.containers[oned].env[OPENNEBULA_DB_NAME].value: a → b",
    ]);
  });

  it("take an image that is built for the same under its digest, and another one not", async () => {
    const built = "r.example.net/opennebula:7.4.0-0a1b2c3d";
    const digest = `sha256:${"a".repeat(64)}`;
    const [same, other] = ["opennebula", "other"].map((name) => [
      front(`r.example.net/${name}@${digest}`),
    ]);
    expect(await between(same ?? [], front(built), { built: [built] })).to.deep.equal([]);
    expect(await between(other ?? [], front(built), { built: [built] })).to.have.lengthOf(1);
  });

  for (const [title, code] of [
    ["can't be changed in place", 422],
    ["the user may not change", 403],
  ] as const) {
    it(`of what ${title} are those of the declared fields`, async () => {
      refusing(code, "no");
      const claim = (storage: string, more: JsonObject = {}): JsonObject =>
        objectOf("PersistentVolumeClaim", "data-one-0", {
          spec: { ...more, resources: { requests: { storage } } },
        });
      const live = claim("1024Mi", { storageClassName: "fast", volumeName: "v" });
      expect(await between([live], claim("1Gi", { storageClassName: "slow" }))).to.deep.equal([
        "PersistentVolumeClaim data-one-0: spec.storageClassName: fast → slow",
      ]);
    });
  }

  it("fail where the API server doesn't answer", async () => {
    refusing(500, "broken");
    expect(await between([service(1)], service(1)).catch(String)).to.contain("broken");
  });
});
