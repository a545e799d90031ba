import { expect } from "chai";
import { importPendingCreates } from "../../../../../cli/lib/adopt/pendingCreates";
import { Backend } from "../../../../../cli/lib/pulumi/state/backend";
import { type JsonObject, getObject, getObjects } from "../../../../../cli/lib/util/json";
import { buildKubeObject } from "../../../../support/cli/desiredState";
import { FakePulumiCli, type FakeStack } from "../../../../support/cli/fakePulumiCli";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";

describe("importPendingCreates", () => {
  const cluster = useFakeApiServer();
  const labels = {
    "app.kubernetes.io/managed-by": "opennebula-kubernetes",
    "app.kubernetes.io/instance": "one",
  };
  const inputs = buildKubeObject("Service", "one", {
    metadata: { labels },
    spec: { type: "LoadBalancer" },
  });
  const resource = { urn: "urn:service", type: "kubernetes:core/v1:Service", inputs };
  const creator = { manager: "pulumi-kubernetes", operation: "Update" };

  function createLive(metadata: JsonObject = {}): JsonObject {
    const merged = { labels, uid: "u1", managedFields: [creator], ...metadata };
    return buildKubeObject("Service", "one", { metadata: merged });
  }

  async function repair(
    pending: JsonObject[],
    otherStacks: Record<string, FakeStack> = {},
    recorded: JsonObject[] = [],
  ) {
    const pulumi = new FakePulumiCli();
    const operations = pending.map((pendingResource) => ({
      type: "creating",
      resource: pendingResource,
    }));
    pulumi.backends["https://cloud"] = {
      dev: { pending: operations, resources: recorded },
      ...otherStacks,
    };
    const backend = new Backend(pulumi, "dev", { cwd: ".", env: {} });
    const said: string[] = [];
    const isChanged = await importPendingCreates(backend, await cluster.api(), (text) => {
      said.push(text);
    });
    return { isChanged, said, resources: getObjects(pulumi.imported, "deployment", "resources") };
  }

  it("records objects that a killed update created, so that the next update completes them", async () => {
    cluster.objects.push(createLive());
    const bucket = { urn: "urn:bucket", type: "aws:s3/bucket:Bucket" };
    const { isChanged, said, resources } = await repair([resource, bucket]);
    expect(isChanged).to.equal(true);
    expect(resources).to.have.length(1);
    expect(resources[0]).to.deep.include({ ...resource, id: "one/one" });
    expect(resources[0]?.["initErrors"]).to.have.length(1);
    expect(getObject(resources[0], "outputs", "__inputs")).to.deep.equal(inputs);
    expect(said.join("\n")).to.contain("after creating Service one").and.contain("urn:bucket");
  });

  const replaced = {
    ...resource,
    inputs: { ...inputs, spec: { type: "ClusterIP" } },
    outputs: { metadata: { uid: "u0" } },
    dependencies: ["urn:first"],
    pendingReplacement: true,
  };

  it("records a replacement in place of the deleted object, and keeps the dependency order", async () => {
    cluster.objects.push(createLive());
    const recorded: JsonObject[] = [
      { urn: "urn:first" },
      replaced,
      { urn: "urn:dependent", dependencies: [resource.urn] },
      { urn: "urn:last" },
    ];
    const { resources } = await repair([{ ...resource, dependencies: ["urn:last"] }], {}, recorded);
    expect(resources.map(({ urn }) => urn)).to.deep.equal(recorded.map(({ urn }) => urn));
    expect(resources[1]).to.deep.include({ inputs, dependencies: ["urn:first"] });
    expect(resources[1]).to.have.nested.property("outputs.metadata.uid", "u1");
    expect(resources[1]).not.to.have.property("pendingReplacement");
  });

  for (const [title, live, entry] of [
    ["isn't being replaced", [createLive()], resource],
    ["has no replacement yet", [], replaced],
    ["was retained", [createLive({ uid: "u0" })], replaced],
  ] as const) {
    it(`keeps the entry of an object that ${title}`, async () => {
      cluster.objects.push(...live);
      expect(await repair([resource], {}, [entry])).to.include({ isChanged: false });
    });
  }

  for (const [title, live, otherStacks] of [
    ["were never created", [], {}],
    ["were created by another tool", [createLive({ managedFields: [{ manager: "helm" }] })], {}],
    ["belong to another front-end", [createLive({ labels: {} })], {}],
    [
      "are in the state of another stack",
      [createLive()],
      { live: { resources: [{ outputs: { metadata: { uid: "u1" } } }] } },
    ],
  ] as const) {
    it(`doesn't record objects that ${title}`, async () => {
      cluster.objects.push(...live);
      const result = await repair([resource], otherStacks);
      expect(result).to.deep.equal({ isChanged: false, said: [], resources: [] });
    });
  }
});
