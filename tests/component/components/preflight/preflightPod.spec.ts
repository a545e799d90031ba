import { expect } from "chai";
import { isBarePodRejection } from "../../../../components/kubernetes";
import {
  describeOtherVersion,
  otherVersionToken,
} from "../../../../components/preflight/imageVersion";
import {
  findSidecarFailure,
  findContainerFailure,
  listReportedWarnings,
} from "../../../../components/preflight/outcome";
import { shell } from "../../../../components/util";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { minimal } from "../../../support/scenarios";

const preflightPod = "Pod one-trial";
const mariadb = "mirror.example.net/mariadb:11.4";
const file = { path: "hooks/a.sh", existingConfigMap: "hooks" };

describe("the preflight pod", () => {
  itDeploys({
    "pulls the image with the front-end's pull Secrets and scheduling constraints": {
      args: {
        image: { ...minimal.image, pullSecrets: ["registry"] },
        scheduling: { nodeSelector: { disk: "ssd" }, tolerations: [{ operator: "Exists" }] },
      },
      objects: {
        [preflightPod]: {
          "spec.containers.0.image": minimal.image.reference,
          "spec.containers.1": undefined,
          "spec.imagePullSecrets": [{ name: "registry" }],
          "spec.nodeSelector": { disk: "ssd" },
          "spec.tolerations": [{ operator: "Exists" }],
          "spec.restartPolicy": "Never",
          "spec.activeDeadlineSeconds": 630,
          // A service mesh sidecar would keep the pod from completing.
          "metadata.labels": /"sidecar\.istio\.io\/inject":"false"/,
          "spec.volumes": [],
        },
      },
    },
    "is declared as succeeded, so that the next `up` replaces a failed one": {
      objects: {
        [preflightPod]: {
          "status.phase": "Succeeded",
          "metadata.annotations": /"pulumi.com\/waitFor"/,
        },
      },
    },
    "also pulls the image of the bundled database": {
      args: { database: { bundled: { reference: mariadb } } },
      objects: { [preflightPod]: { "spec.containers.1.image": mariadb } },
    },
    "checks for user-supplied Secrets and ConfigMaps through optional volumes": {
      args: { tls: { certificateSecret: "cert" }, remotes: [file] },
      objects: {
        [preflightPod]: {
          "spec.containers.0.args": [
            'tls.certificateSecret: the namespace has no Secret "cert" with the key "tls.crt"; make it, or name another one.',
            'tls.certificateSecret: the namespace has no Secret "cert" with the key "tls.key"; make it, or name another one.',
            'remotes: hooks/a.sh: the namespace has no ConfigMap "hooks" with the key "a.sh"; make it, or name another one.',
          ],
          "spec.volumes.0.projected.sources.2.configMap": {
            name: "hooks",
            optional: true,
            items: [{ key: "a.sh", path: "2" }],
          },
        },
      },
    },
    "is replaced when an existing PVC name changes, but mounts no PVC": {
      args: { storage: { existingClaim: "mine", datastores: { existingClaim: "images" } } },
      objects: {
        [preflightPod]: {
          "spec.containers.0.env": [
            { name: "CLAIM_0", value: "mine" },
            { name: "CLAIM_1", value: "images" },
          ],
          "spec.volumes": [],
        },
      },
    },
  });

  const image = "registry.example.net/one:7.4.1";
  const spec = { containers: [{ name: "front-end", image }] };
  const inputPaths = { "front-end": "image.reference" };
  const describeImage = (reference: string) =>
    describeOtherVersion(reference, "7.4.1", ["oneform", "oneks"]);
  const findFailure = (state: object): string | undefined =>
    findContainerFailure(
      { spec, status: { containerStatuses: [{ name: "front-end", state }] } },
      inputPaths,
      describeImage,
    );

  it("blocks the update for a failing image, with the cause that the cluster reports", () => {
    const message = `failed to pull "${image}": manifest unknown`;
    expect(findFailure({ waiting: { reason: "ErrImagePull", message } })).to.equal(
      `image.reference: "${image}" can't run in this cluster: ${message}. No running pod was stopped.`,
    );
    const wrongArchitecture = {
      exitCode: 255,
      reason: "Error",
      message: "exec /bin/sh: exec format error",
    };
    expect(findFailure({ terminated: wrongArchitecture })).to.contain("exec format error");
    expect(findFailure({ terminated: { exitCode: 137, reason: "OOMKilled" } })).to.contain(
      "OOMKilled",
    );
    const timedOut = { phase: "Failed", message: "Pod was active longer than the deadline" };
    expect(findContainerFailure({ spec, status: timedOut }, inputPaths, describeImage)).to.contain(
      "deadline",
    );
    const missing = 'tls.certificateSecret: the namespace has no Secret "cert".\n';
    expect(findFailure({ terminated: { exitCode: 66, message: missing } })).to.match(
      /^tls.cert.*"cert"/,
    );
  });

  it("blocks on a sidecar that has crashed or can't start, but not on one that the kubelet has stopped", () => {
    const find = (sidecar: object) =>
      findSidecarFailure({ status: { initContainerStatuses: [{ name: "shipper", ...sidecar }] } });
    const state = { terminated: { exitCode: 137, message: "starting\nno such file\n" } };
    expect(find({ state, restartCount: 0 })).to.equal(undefined);
    expect(find({ state, restartCount: 1 })).to.contain("exited with code 137: no such file.");
    expect(find({ state: { waiting: { message: "not found" } } })).to.match(
      /^pod.sidecars\[0\].*not found/,
    );
  });

  it("doesn't block on success, or an unknown status", () => {
    expect(findFailure({ terminated: { exitCode: 0, reason: "Completed" } })).to.equal(undefined);
    expect(findContainerFailure({}, inputPaths, describeImage)).to.equal(undefined);
  });

  it("gives the command that rebuilds an image of another version", () => {
    const terminated = { exitCode: 66, message: `${otherVersionToken}\n` };
    expect(findFailure({ terminated }))
      .to.contain(`image.reference: "${image}" wasn't built from this version`)
      .and.contain(
        `docker build --platform linux/amd64 --build-arg OPENNEBULA_VERSION=7.4.1 --build-arg 'OPENNEBULA_ROLES=oneform oneks' -t NAME ${shell`${process.cwd()}/docker`}`,
      );
  });

  it("passes on a missed patch and a side effect of a setting", () => {
    const message = "verify: WARNING: kvm-save.sed\nWARNING: settings[0]: b/k\n";
    const state = { terminated: { exitCode: 0, message } };
    const status = { containerStatuses: [{ name: "front-end", state }] };
    expect(listReportedWarnings({ spec, status })).to.deep.equal([
      "image: kvm-save.sed",
      "settings[0]: b/k",
    ]);
  });
});

describe("an admission rejection of bare pods", () => {
  it("is distinguished from other rejections", () => {
    const rejection = 'admission webhook "validate.kyverno.svc-fail" denied the request: ';
    expect(isBarePodRejection(`${rejection}Bare Pods are not allowed.`)).to.equal(true);
    expect(isBarePodRejection(`${rejection}no image of this registry`)).to.equal(false);
  });
});
