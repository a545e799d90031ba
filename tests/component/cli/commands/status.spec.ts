import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { runStatus } from "../../../../cli/commands/status/command";
import type { StackStatus } from "../../../../cli/commands/status/status";
import { getName } from "../../../../cli/lib/kubernetes/objects";
import {
  type CommandHandler,
  type CommandResult,
  toErrorResult,
} from "../../../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../../../cli/lib/pulumi/desiredState";
import { buildKubeconfig } from "../../../support/cli/cliHarness";
import { getFrontEndDesiredState, buildKubeObject } from "../../../support/cli/desiredState";
import { useCliWithFakeCluster } from "../../../support/kubernetes/fakeApiServer";
import { findFreeLoopbackAddress } from "../../../support/servers/fakeHttpServer";

/** Runs `status`, and returns everything that it prints. */
const runCollecting: CommandHandler = async (args, context) => {
  let early = "";
  const result = await runStatus(args, context, (text) => (early += text)).catch(toErrorResult);
  return { ...result, text: early + result.text };
};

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
    return operation.runWithState(runCollecting, stack, line, env);
  }

  it("reports a front-end without drift, and changes nothing", async () => {
    deploy();
    const { code, text } = await runCli();
    expect(code, text).to.equal(0);
    expect(text).to.match(
      /^Stack dev, kube context "sample" \(http:.*\)\nHealth of one\/one: 1 of 1 pods ready\n\nFront-end +one, namespace one\nOpenNebula +7\.4\.0$/m,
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

  it("reports no drift for finished Jobs that the cluster has removed", async () => {
    deploy();
    const others = cluster.objects.filter(({ kind }) => kind !== "Job");
    expect(cluster.objects.splice(0, Infinity, ...others).length).to.be.above(others.length);
    expect((await runCli()).text).to.match(/^Drift +none/m);
  });

  it("prints the health before it runs the program, if the front-end is where it was last time", async () => {
    deploy();
    const runBroken = async () =>
      (await operation.runWithState(runCollecting, new Error("broken"), "--stack dev")).text;
    expect(await runBroken()).to.equal("broken\n");
    await runCli();
    expect((await runCli("--stack dev")).text.match(/^Health/gm)).to.have.length(1);
    cluster.objects.pop();
    expect(await runBroken()).to.match(
      /^Stack dev.*\nHealth of one\/one: 0 of 1 pods ready; one-0: /,
    );
    const statefulSet = cluster.objects.find(({ kind }) => kind === "StatefulSet");
    Object.assign(statefulSet?.["metadata"] ?? {}, { uid: "of another front-end" });
    expect(await runBroken()).to.equal("broken\n");
  });

  it("uses the cluster of an explicit provider, and keeps its kubeconfig out of the cache", async () => {
    deploy();
    const kubeconfig = buildKubeconfig(cluster.address, "explicit");
    const runWith = (settings: { kubeconfig: string } | undefined) =>
      operation.runWithState(runCollecting, {
        ...stack,
        explicitProvider: { urn: "urn", settings },
      });
    expect((await runWith({ kubeconfig })).text).to.contain('kube context "explicit"');
    const cache = join(operation.home, ".cache", "opennebula-kubernetes");
    expect(readdirSync(cache).map((file) => readFileSync(join(cache, file), "utf8"))).to.deep.equal(
      ["{}"],
    );
    cluster.requests.length = 0;
    expect((await runWith(undefined)).text).to.contain("The stack's cluster is unknown");
    expect(cluster.requests).to.deep.equal([]);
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
