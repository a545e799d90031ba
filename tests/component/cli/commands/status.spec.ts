import { expect } from "chai";
import { runStatus } from "../../../../cli/commands/status/command";
import type { StackStatus } from "../../../../cli/commands/status/readStackStatus";
import { getName } from "../../../../cli/lib/kubernetes/objectMetadataHelpers";
import type { CommandResult } from "../../../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../../../cli/lib/pulumi/evaluateDesiredState";
import { getFrontEndDesiredState, buildKubeObject } from "../../../support/cli/desiredState";
import { useCliWithFakeCluster } from "../../../support/kubernetes/fakeApiServer";
import { findFreeLoopbackAddress } from "../../../support/servers/fakeHttpServer";

describe("the `status` command", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  let stack: DesiredState;

  before(async () => {
    stack = await getFrontEndDesiredState();
  });

  /** Fills the fake cluster with the stack's desired objects and a ready pod. */
  function deploy(): void {
    const objects = stack.resources
      .map(({ object }) => object)
      .filter((object) => object !== undefined);
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    cluster.objects.push(...structuredClone(objects), buildKubeObject("Pod", "one-0", { status }));
  }

  function runCli(line = "", env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
    return operation.runWithState(runStatus, stack, line, env);
  }

  it("reports a front-end without drift, and changes nothing", async () => {
    deploy();
    const { code, text } = await runCli();
    expect(code, text).to.equal(0);
    expect(text).to.match(
      /^Stack dev, kube context "sample" \(http:.*\)\n\nFront-end +one, namespace one\nOpenNebula +7\.4\.0$/m,
    );
    expect(text).to.match(/^Pod +one-0 ready/m);
    expect(text).to.match(/^Drift +none/m);
    const requests = cluster.requests.filter((request) => !/^GET|dryRun=All/.test(request));
    expect(requests).to.deep.equal([]);
  });

  it("ignores drift that an update would ignore, such as the placeholder pod's spec", async () => {
    deploy();
    for (const object of cluster.objects.filter((item) => getName(item) === "one-first-endpoint")) {
      if (object["kind"] === "Pod") object["spec"] = { containers: [{ name: "other" }] };
      if (object["kind"] === "Role") object["rules"] = [];
    }
    const { text } = await runCli();
    expect(text).to.match(/^Drift +Role one-first-endpoint: rules: .*\n$/m);
  });

  it("prints the status as JSON", async () => {
    deploy();
    const { text } = await runCli("--json");
    const { frontEnds, differences } = JSON.parse(text) as StackStatus;
    expect(differences).to.deep.equal([]);
    expect(frontEnds.map(({ name, version }) => [name, version])).to.deep.equal([["one", "7.4.0"]]);
  });

  it("reports a missing or unreachable cluster in one line", async () => {
    const missing = await runCli("", { KUBECONFIG: "" });
    expect(missing.code).to.equal(1);
    expect(missing.text).to.match(/^No cluster to connect to: .*\n$/);
    operation.writeKubeconfig(`http://${await findFreeLoopbackAddress()}`);
    const unreachable = await runCli();
    expect(unreachable.code).to.equal(1);
    expect(unreachable.text).to.match(/^.*kube context "sample" .*ECONNREFUSED.*\n$/);
  });
});
