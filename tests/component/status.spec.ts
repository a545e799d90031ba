import { expect } from "chai";
import { runStatus } from "../../cli/commands/status/command";
import type { StackStatus } from "../../cli/commands/status/stackStatus";
import { getName } from "../../cli/lib/kubernetes/objectMeta";
import type { CommandResult } from "../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../cli/lib/pulumi/desiredState";
import { operationOnCluster } from "../support/apiStub";
import { frontEndStack, objectOf } from "../support/declaredStack";

describe("npm run status", () => {
  const { operation, cluster } = operationOnCluster();
  let stack: DesiredState;

  before(async () => {
    stack = await frontEndStack();
  });

  /** Has the cluster look as the stack's file says, with a Pod of it. */
  function deploy(): void {
    const objects = stack.resources.map(({ object }) => object).filter((one) => one !== undefined);
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    cluster.objects.push(...structuredClone(objects), objectOf("Pod", "one-0", { status }));
  }

  function look(line = "", env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
    return operation.look(runStatus, stack, line, env);
  }

  it("shows a front-end that is as its stack's file says", async () => {
    deploy();
    const { code, text } = await look();
    expect(code, text).to.equal(0);
    expect(text).to.match(
      /^Stack dev, kube context "sample" \(http:.*\)\n\nFront-end +one, namespace one\nOpenNebula +7\.4\.0$/m,
    );
    expect(text).to.match(/^Pod +one-0 ready/m);
    expect(text).to.match(/^Differences +none/m);
    const requests = cluster.requests.filter((one) => !/^GET|dryRun=All/.test(one));
    expect(requests).to.deep.equal([]);
  });

  it("judges a change as an update does, which leaves the load balancer's first pod as it is", async () => {
    deploy();
    for (const object of cluster.objects.filter((one) => getName(one) === "one-first-endpoint")) {
      if (object["kind"] === "Pod") object["spec"] = { containers: [{ name: "other" }] };
      if (object["kind"] === "Role") object["rules"] = [];
    }
    const { text } = await look();
    expect(text).to.match(/^Differences +Role one-first-endpoint: rules: .*\n$/m);
  });

  it("shows the same to a program", async () => {
    deploy();
    const { text } = await look("--json");
    const { frontEnds, differences } = JSON.parse(text) as StackStatus;
    expect(differences).to.deep.equal([]);
    expect(frontEnds.map(({ name, version }) => [name, version])).to.deep.equal([["one", "7.4.0"]]);
  });

  it("says in one sentence that there is no cluster, or that it doesn't answer", async () => {
    const missing = await look("", { KUBECONFIG: "" });
    expect(missing.code).to.equal(1);
    expect(missing.text).to.match(/^There is no cluster to connect to: .*\n$/);
    operation.writeKubeconfig("http://127.0.0.1:1");
    const silent = await look();
    expect(silent.code).to.equal(1);
    expect(silent.text).to.match(/^kube context "sample" .* doesn't answer: .*ECONNREFUSED.*\n$/);
  });
});
