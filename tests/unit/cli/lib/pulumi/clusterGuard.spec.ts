import { expect } from "chai";
import { openStack } from "../../../../../cli/lib/pulumi/openStack";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { operationOnCluster } from "../../../../support/apiStub";
import { frontEndOf, objectOf, stackOf } from "../../../../support/declaredStack";

const tag = "opennebula-kubernetes:cluster";
const set = (uid: string): JsonObject => {
  const made = frontEndOf();
  return { ...made, metadata: { ...(made["metadata"] as JsonObject), uid } };
};

describe("a command for a front-end that runs", () => {
  const { operation, cluster } = operationOnCluster();
  const { pulumi } = operation;

  /** What a command says that only connects. */
  async function said(): Promise<string> {
    const options = { stack: "dev", cwd: operation.folder, program: undefined, json: false };
    const command = async (_: unknown, tools: Parameters<typeof openStack>[1]) => {
      const opened = await openStack({ ...options, requiredEngine: undefined }, tools);
      return { text: opened.cluster.version, code: 0 };
    };
    return (await operation.look(command, stackOf())).text;
  }

  beforeEach(() => {
    const recorded = { inputs: frontEndOf(), outputs: { metadata: { uid: "1" } } };
    pulumi.backends["https://cloud"] = { dev: { resources: [recorded] } };
    cluster.objects.push(objectOf("Namespace", "kube-system", { metadata: { uid: "here" } }));
  });
  afterEach(() => Reflect.deleteProperty(pulumi.tags, tag));

  it("touches no other cloud of the same name, where kubectl has another cluster by now", async () => {
    pulumi.tags[tag] = "there https://there:6443";
    cluster.objects.push(set("2"));
    expect(await said()).to.match(/^Stack "dev" is deployed to another cluster, https:\/\/there/);
    // The whole cluster was restored, and the state read anew.
    cluster.objects.splice(1, 1, set("1"));
    expect(await said()).to.equal("v1.34.1");
  });

  it("goes on in a new cluster after `destroy`, or after the `refresh` that is advised", async () => {
    pulumi.tags[tag] = "there https://there:6443";
    expect(await said()).to.contain("is gone for good");
    pulumi.backends["https://cloud"] = { dev: { resources: [] } };
    expect(await said()).to.equal("v1.34.1");
  });

  it("goes on in the stack's cluster, or where nobody has noted that one", async () => {
    cluster.objects.push(set("2"));
    expect(await said()).to.equal("v1.34.1");
    pulumi.tags[tag] = "here https://by-another-address";
    expect(await said()).to.equal("v1.34.1");
  });
});
