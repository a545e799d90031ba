import type { IncomingMessage, ServerResponse } from "node:http";
import { expect } from "chai";
import {
  checkOtherPods,
  checkPodAdmission,
  findRejectedPods,
} from "../../../../../../cli/lib/preflight/cluster/admission";
import { checkNamespaces } from "../../../../../../cli/lib/preflight/cluster/namespaces";
import { getObject, type JsonObject } from "../../../../../../cli/lib/util/json";
import {
  buildFrontEndStatefulSet,
  buildKubeObject,
  createDesiredState,
} from "../../../../../support/cli/desiredState";
import { FakeApiServer } from "../../../../../support/kubernetes/fakeApiServer";
import { FakeOpenShift, uidRangeAnnotation } from "../../../../../support/kubernetes/fakeOpenShift";

/** A fake API server that records the user of each request. */
class AdmissionStub extends FakeApiServer {
  readonly users: string[] = [];
  allowsImpersonation = true;
  rejectsBarePods = false;
  /** The message with which every pod is rejected. */
  rejection: string | undefined;

  protected override handle(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    const user = String(request.headers["impersonate-user"] ?? "me");
    this.users.push(user.split(":").at(-1) ?? "");
    const message = this.getRejection(user, body);
    this.rejects = () => (message === undefined ? undefined : { code: 403, message });
    super.handle(request, response, body);
  }

  private getRejection(user: string, body: string): string | undefined {
    if (user !== "me" && !this.allowsImpersonation) {
      return 'User "me" cannot impersonate resource "serviceaccounts"';
    }
    if (body === "") return undefined;
    return this.rejectsBarePods && !body.includes("ownerReferences")
      ? "admission webhook denied the request: Bare Pods are not allowed"
      : this.rejection;
  }
}

function buildWorkload(kind: string, name: string, namespace = "one") {
  return buildKubeObject(kind, name, { metadata: { namespace }, spec: {} });
}

describe("the pod admission check", () => {
  const cluster = new AdmissionStub();
  beforeEach(() => cluster.start());
  afterEach(() => {
    cluster.stop();
    cluster.users.length = 0;
    cluster.allowsImpersonation = true;
  });

  it("impersonates the StatefulSet controller and sets an owner reference", async () => {
    const { verdict } = await checkPodAdmission(
      await cluster.api(),
      "one",
      buildFrontEndStatefulSet(),
    );
    expect(verdict).to.equal("ok");
    expect(new Set(cluster.users)).to.deep.equal(new Set(["statefulset-controller"]));
    expect(cluster.bodies.join("")).to.match(/"ownerReferences":\[\{[^}]*"kind":"StatefulSet"/);
  });

  it("falls back to the current user without permission to impersonate", async () => {
    cluster.allowsImpersonation = false;
    const { verdict } = await checkPodAdmission(
      await cluster.api(),
      "one",
      buildFrontEndStatefulSet(),
    );
    expect([verdict, cluster.users.at(-1)]).to.deep.equal(["ok", "me"]);
  });

  it("ignores a policy against bare pods, because `up` then uses Jobs", async () => {
    const api = await cluster.api();
    cluster.rejectsBarePods = true;
    expect(
      await checkOtherPods(api, "one", createDesiredState(buildWorkload("Pod", "one-trial"))),
    ).to.deep.equal([]);
    expect(cluster.users.at(-1)).to.equal("job-controller");
    cluster.rejectsBarePods = false;
  });

  it("reports the pods of all workloads that a LimitRange rejects, with the input to set", async () => {
    const workloads = ["Pod", "Job", "CronJob"].map((kind) => buildWorkload(kind, kind));
    const stack = createDesiredState(...workloads, buildWorkload("Job", "foreign", "other"));
    cluster.rejection = "minimum cpu usage per Container is 50m, but request is 10m";
    const findings = await checkOtherPods(await cluster.api(), "one", stack);
    cluster.rejection = undefined;
    expect(findings.map(({ verdict }) => verdict)).to.deep.equal(["fails"]);
    expect(findings[0]?.text).to.match(/of Pod, Job and CronJob: .*`containerRequests`/);
  });

  it("reports an injected mesh sidecar, and how to opt out", async () => {
    cluster.onCreate = (pod: JsonObject) => ({
      ...pod,
      spec: { ...getObject(pod, "spec"), initContainers: [{ name: "istio-proxy" }] },
    });
    const { text } = await checkPodAdmission(
      await cluster.api(),
      "one",
      buildFrontEndStatefulSet(),
    );
    expect(text).to.contain('Set `labels: { sidecar.istio.io/inject: "false" }`');
  });

  it("suggests containerLimits if a LimitRange's default is below the requests", async () => {
    cluster.rejection =
      'Invalid value: "512Mi": must be less than or equal to memory limit of 256Mi';
    const { code, text } = await checkPodAdmission(
      await cluster.api(),
      "one",
      buildFrontEndStatefulSet(),
    );
    cluster.rejection = undefined;
    expect(code).to.equal("PolicyRejection");
    expect(text).to.contain('such as `containerLimits: { cpu: "2", memory: 2Gi }`');
  });

  it("suggests the opt-out if Pod Security rejects a mesh's init container", async () => {
    cluster.rejection = 'violates PodSecurity "restricted": capabilities (container "istio-init")';
    const { verdict, text } = await checkPodAdmission(
      await cluster.api(),
      "one",
      buildFrontEndStatefulSet(),
    );
    cluster.rejection = undefined;
    expect(verdict).to.equal("fails");
    expect(text).to.match(/Pod Security forbids\. Set `labels: .*istio.io.inject: "false" }`\.$/);
  });
});

const securityContext = { runAsUser: 9869, fsGroup: 9869 };

describe("the OpenShift SCC check", () => {
  let cluster: FakeOpenShift;
  beforeEach(async () => {
    cluster = new FakeOpenShift();
    await cluster.start();
  });
  afterEach(() => {
    cluster.stop();
  });

  it("uses an access review if the namespace doesn't exist yet", async () => {
    const stack = createDesiredState(
      buildFrontEndStatefulSet({ securityContext }),
      buildKubeObject("Namespace", "one"),
    );
    const [, problem] = await checkNamespaces({ api: await cluster.api(), stack });
    expect(await findRejectedPods(await cluster.api(), stack)).to.deep.equal([problem?.text]);
    const [, scc = "", group = ""] =
      /add-scc-to-group (\S+) (\S+)`/.exec(problem?.text ?? "") ?? [];
    cluster.grants.set(scc, group);
    expect(await checkNamespaces({ api: await cluster.api(), stack })).to.have.lengthOf(1);
    expect(await findRejectedPods(await cluster.api(), stack)).to.deep.equal([]);
  });

  for (const [title, level, more, expectedScc] of [
    ["", "restricted", {}, "nonroot-v2"],
    [" with host networking", "privileged", { hostNetwork: true }, "privileged"],
  ] as const) {
    it(`rejects a front-end${title} until the suggested SCC is granted`, async () => {
      const metadata = {
        annotations: { [uidRangeAnnotation]: "1000700000/10000" },
        labels: { "pod-security.kubernetes.io/enforce": level },
      };
      cluster.objects.push(buildKubeObject("Namespace", "one", { metadata }));
      const containers: JsonObject[] = [{ name: "oned" }];
      const stack = createDesiredState(
        buildFrontEndStatefulSet({ securityContext, containers, ...more }),
      );
      const [, pod] = await checkNamespaces({ api: await cluster.api(), stack });
      expect(pod?.verdict).to.equal("fails");
      const [, scc = "", group = ""] = /add-scc-to-group (\S+) (\S+)`/.exec(pod?.text ?? "") ?? [];
      expect(scc).to.equal(expectedScc);
      expect(await findRejectedPods(await cluster.api(), stack)).to.deep.equal([pod?.text]);
      cluster.grants.set(scc, group);
      const [, after] = await checkNamespaces({ api: await cluster.api(), stack });
      expect(after?.verdict).to.equal("ok");
      expect(await findRejectedPods(await cluster.api(), stack)).to.deep.equal([]);
    });
  }
});
