import { expect } from "chai";
import { noBarePodsVariable } from "../../components/kubernetes";
import { findJobFailureReason } from "../../components/preflight/preflightJob";
import { expectObjects } from "../support/deploys";
import { deploy } from "../support/mocks";
import { minimal } from "../support/scenarios";

describe("a front-end where each pod needs a controller", () => {
  beforeEach(() => {
    process.env[noBarePodsVariable] = "true";
  });
  afterEach(() => {
    Reflect.deleteProperty(process.env, noBarePodsVariable);
  });

  it("is tried in a Job, and has one behind its Service at first", async () => {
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
        "containers.front-end.env.TOO_OLD_2": /would ignore recovery.lease/,
        "containers.front-end.env.TOO_OLD_3": undefined,
        "spec.template.metadata.labels": /"sidecar.istio.io\/inject":"false"/,
      },
      "Job one-first-endpoint": {
        "spec.template.metadata.labels": /"app.kubernetes.io\/component":"front-end"/,
        "pod.automountServiceAccountToken": false,
      },
    });
  });
});

describe("why a Job's test failed", () => {
  const place = "[Pod one/one-trial-1]: ";
  const pod = `${place}containers with unready status: [front-end]`;
  const image = "registry.example.net/one:7.4.1";
  const told = (...states: string[]): string | undefined =>
    findJobFailureReason(
      ["5 errors occurred:", pod, ...states.map((state) => `${pod}${state}`)],
      image,
    );

  it("is in the cluster's words, and not in those about its end", () => {
    const pull = `[ErrImagePull] failed to pull "${image}": not found`;
    expect(told(pull, "[ContainerStatusUnknown] The container could not be located")).to.equal(
      `image: it can't run in this cluster: failed to pull "${image}": not found. Nothing that runs was stopped.`,
    );
    expect(told("[ErrImagePull] mariadb: denied")).to.match(/^database.bundled.reference: /);
    expect(told()).to.equal(undefined);
  });

  it("is a sentence about what is missing", () => {
    const missing =
      'tls.certificateSecret: the namespace has no Secret "a"; make it, or name another.';
    expect(findJobFailureReason([`${place}[Error] ${missing}`], image)).to.equal(
      `${missing} Nothing that runs was stopped.`,
    );
  });
});
