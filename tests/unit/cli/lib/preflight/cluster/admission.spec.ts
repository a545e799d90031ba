import type { IncomingMessage, ServerResponse } from "node:http";
import { expect } from "chai";
import { bareFindings, podFinding } from "../../../../../../cli/lib/preflight/cluster/admission";
import { type JsonObject, objectAt } from "../../../../../../cli/lib/util/json";
import { ApiStub } from "../../../../../support/apiStub";
import { frontEndOf } from "../../../../../support/declaredStack";

/** A cluster that notes who makes pods. */
class Observed extends ApiStub {
  readonly makers: string[] = [];
  mayActAs = true;
  refusesBare = false;
  /** What Pod Security says of what a mesh adds. */
  forbids: string | undefined;

  protected override answer(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    const maker = String(request.headers["impersonate-user"] ?? "me");
    this.makers.push(maker.split(":").at(-1) ?? "");
    this.refuses = () =>
      maker !== "me" && !this.mayActAs
        ? { code: 403, message: 'User "me" cannot impersonate resource "serviceaccounts"' }
        : this.refusesBare && body !== "" && !body.includes("ownerReferences")
          ? {
              code: 403,
              message: "admission webhook denied the request: Bare Pods are not allowed",
            }
          : this.forbids === undefined || body === ""
            ? undefined
            : { code: 403, message: this.forbids };
    super.answer(request, response, body);
  }
}

describe("the dry run of a pod", () => {
  const cluster = new Observed();
  beforeEach(() => cluster.start());
  afterEach(() => {
    cluster.stop();
    cluster.makers.length = 0;
    cluster.mayActAs = true;
  });

  it("is made as the controller that makes the real one, which owns it", async () => {
    const { verdict } = await podFinding(await cluster.api(), "one", frontEndOf());
    expect(verdict).to.equal("ok");
    expect(new Set(cluster.makers)).to.deep.equal(new Set(["statefulset-controller"]));
    expect(cluster.bodies.join("")).to.match(/"ownerReferences":\[\{[^}]*"kind":"StatefulSet"/);
  });

  it("is made as the user who may not act for others", async () => {
    cluster.mayActAs = false;
    const { verdict } = await podFinding(await cluster.api(), "one", frontEndOf());
    expect([verdict, cluster.makers.at(-1)]).to.deep.equal(["ok", "me"]);
  });

  it("says nothing of a policy against bare pods, since `up` makes Jobs of them then", async () => {
    const api = await cluster.api();
    cluster.refusesBare = true;
    expect(
      await bareFindings(api, "one", [{ metadata: { name: "one-trial" }, spec: {} }]),
    ).to.deep.equal([]);
    expect(cluster.makers.at(-1)).to.equal("job-controller");
    cluster.refusesBare = false;
  });

  it("shows the proxy that a mesh adds, and how to keep it out", async () => {
    cluster.grows = (pod: JsonObject) => ({
      ...pod,
      spec: { ...objectAt(pod, "spec"), initContainers: [{ name: "istio-proxy" }] },
    });
    const { text } = await podFinding(await cluster.api(), "one", frontEndOf());
    expect(text).to.contain('write `labels: { sidecar.istio.io/inject: "false" }`');
  });

  it("leads to limits where a LimitRange gives less than containers ask for", async () => {
    cluster.forbids = 'Invalid value: "512Mi": must be less than or equal to memory limit of 256Mi';
    const { text } = await podFinding(await cluster.api(), "one", frontEndOf());
    cluster.forbids = undefined;
    expect(text).to.contain('such as `containerLimits: { cpu: "2", memory: 2Gi }`');
  });

  it("says the same where Pod Security forbids what the mesh adds", async () => {
    cluster.forbids = 'violates PodSecurity "restricted": capabilities (container "istio-init")';
    const { verdict, text } = await podFinding(await cluster.api(), "one", frontEndOf());
    cluster.forbids = undefined;
    expect(verdict).to.equal("fails");
    expect(text).to.match(/Pod Security forbids; write `labels: .*istio.io.inject: "false" }`\.$/);
  });
});
