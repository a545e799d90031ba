import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { readStackStatus } from "../../../../cli/commands/status/status";
import { signatureKey, signatures } from "../../../../cli/lib/evaluate/resources/registration";
import { readDeployedValues } from "../../../../cli/lib/pulumi/deployedValues";
import { listFrontEndStatefulSets, toDesiredState } from "../../../../cli/lib/pulumi/desiredState";
import { Backend } from "../../../../cli/lib/pulumi/state/backend";
import { componentType } from "../../../../components/util";
import { OpenNebula } from "../../../../index";
import { FakePulumiCli } from "../../../support/cli/fakePulumiCli";
import { useFakeApiServer } from "../../../support/kubernetes/fakeApiServer";
import { evaluateFunction } from "../../../support/pulumi/evaluateInProcess";
import { minimal } from "../../../support/scenarios";

describe("the desired state of a program with unknown values", () => {
  const stub = useFakeApiServer();

  it("has the inputs of the last update and the ESC settings, except for secrets", async () => {
    const program = (): void => {
      const infra = new pulumi.StackReference("infra");
      const [namespace, hostname] = ["namespace", "hostname"].map((name) =>
        infra.getOutput(name).apply(String),
      );
      new OpenNebula("one", {
        ...minimal,
        namespace,
        hostname,
        timeZone: new pulumi.Config().get("zone"),
      });
    };
    const files = { "Pulumi.dev.yaml": "environment: [shared]" };
    const inputs = {
      namespace: "cloud",
      hostname: { [signatureKey]: signatures.secret, ciphertext: "AAAB" },
    };
    const resources = [
      { urn: `urn:pulumi:dev::sample::${componentType}::one`, type: componentType, inputs },
    ];
    const configuration = { values: { "sample:zone": { value: "Europe/Berlin" } }, env: {} };
    const backend = new Backend(new FakePulumiCli(), "dev", { cwd: ".", env: {} }, configuration);
    backend.exportState = () =>
      Promise.resolve({ deployment: { resources, pending_operations: [] } });

    const values = await readDeployedValues(
      toDesiredState(await evaluateFunction(program, files)),
      backend,
    );
    const desired = toDesiredState(await evaluateFunction(program, files, values));
    expect(JSON.stringify(listFrontEndStatefulSets(desired)))
      .to.contain('"namespace":"cloud"')
      .and.contain("Europe/Berlin")
      .and.contain("stack.infra.hostname.unknown");
  });

  it("doesn't count an object as missing if its cluster or name is unknown", async () => {
    const evaluation = await evaluateFunction(() => {
      const name = new pulumi.StackReference("infra").getOutput("name").apply(String);
      const provider = new k8s.Provider("other", { context: "other" });
      new k8s.core.v1.ConfigMap("a", { metadata: { name: "a" } });
      new k8s.core.v1.ConfigMap("b", { metadata: { name } });
      new k8s.core.v1.ConfigMap("c", { metadata: { name: "c" } }, { provider });
    });
    const { differences, uncompared } = await readStackStatus(
      await stub.api(),
      toDesiredState(evaluation),
    );
    expect(differences.map(({ object }) => object)).to.deep.equal(["ConfigMap a"]);
    expect(uncompared).to.deep.equal(["ConfigMap b", "ConfigMap c"]);
  });
});
