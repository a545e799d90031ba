import { expect } from "chai";
import { noBarePodsVariable } from "../../../../components/kubernetes";
import { findJobFailureReason } from "../../../../components/preflight/job";
import { deploy } from "../../../support/mocks";
import { expectObjects } from "../../../support/pulumi/deploymentCases";
import { minimal } from "../../../support/scenarios";

describe("a cluster that forbids bare pods", () => {
  beforeEach(() => {
    process.env[noBarePodsVariable] = "true";
  });
  afterEach(() => {
    Reflect.deleteProperty(process.env, noBarePodsVariable);
  });

  it("gets Jobs instead of the preflight pod and the placeholder pod", async () => {
    const expose = { type: "LoadBalancer" } as const;
    const tls = { certificateSecret: "cert" };
    const deployment = await deploy({ ...minimal, expose, tls, recovery: { lease: true } });
    expectObjects(deployment, {
      "Pod one-trial": undefined,
      "Pod one-first-endpoint": undefined,
      "Role one-first-endpoint": undefined,
      "Job one-trial": {
        "spec.backoffLimit": 0,
        "containers.front-end.args": /^\["tls.certificateSecret: the namespace has no Secret/,
        "spec.template.metadata.labels": /"sidecar.istio.io\/inject":"false"/,
      },
      "Job one-first-endpoint": {
        "spec.template.metadata.labels": /"app.kubernetes.io\/component":"front-end"/,
        "pod.automountServiceAccountToken": false,
      },
    });
  });
});

describe("the failure reason of the preflight Job", () => {
  const prefix = "[Pod one/one-trial-1]: ";
  const pod = `${prefix}containers with unready status: [front-end]`;
  const image = "registry.example.net/one:7.4.1";
  const findReason = (...states: string[]): string | undefined =>
    findJobFailureReason(
      ["5 errors occurred:", pod, ...states.map((state) => `${pod}${state}`)],
      image,
    );

  it("quotes the image pull error, and ignores the container's termination state", () => {
    const pull = `[ErrImagePull] failed to pull "${image}": not found`;
    expect(
      findReason(pull, "[ContainerStatusUnknown] The container could not be located"),
    ).to.equal(
      `image: the image can't run in this cluster: failed to pull "${image}": not found. No running pod was stopped.`,
    );
    expect(findReason("[ErrImagePull] mariadb: denied")).to.match(/^database.bundled.reference: /);
    expect(findReason()).to.equal(undefined);
  });

  it("quotes the message about a missing Secret", () => {
    const missing =
      'tls.certificateSecret: the namespace has no Secret "a"; make it, or name another.';
    expect(findJobFailureReason([`${prefix}[Error] ${missing}`], image)).to.equal(
      `${missing} No running pod was stopped.`,
    );
  });
});
