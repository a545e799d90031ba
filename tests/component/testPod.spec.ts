import { expect } from "chai";
import { isBarePodRejection } from "../../components/kubernetes";
import { listUnsupportedInputs } from "../../components/preflight/imageApiVersion";
import {
  findOutdatedImage,
  listWorkloadImages,
  findContainerFailure,
} from "../../components/preflight/podResult";
import type { TerminatedState } from "../../components/preflight/podState";
import { itDeploys } from "../support/deploys";
import { minimal } from "../support/scenarios";

const testPod = "Pod one-trial";
const mariadb = "mirror.example.net/mariadb:11.4";
const file = { path: "hooks/a.sh", existingConfigMap: "hooks" };

describe("the test pod of what a new one needs", () => {
  itDeploys({
    "pulls the image with its Secrets, where the front-end may run": {
      args: {
        image: { ...minimal.image, pullSecrets: ["registry"] },
        scheduling: { nodeSelector: { disk: "ssd" }, tolerations: [{ operator: "Exists" }] },
      },
      objects: {
        [testPod]: {
          "spec.containers.0.image": minimal.image.reference,
          "spec.containers.1": undefined,
          "spec.imagePullSecrets": [{ name: "registry" }],
          "spec.nodeSelector": { disk: "ssd" },
          "spec.tolerations": [{ operator: "Exists" }],
          "spec.restartPolicy": "Never",
          "spec.activeDeadlineSeconds": 630,
          // A proxy of a service mesh would keep it from its end.
          "metadata.labels": /"sidecar\.istio\.io\/inject":"false"/,
          "spec.volumes": [],
        },
      },
    },
    "is made again by the next `up` if it has failed, since it is declared as succeeded": {
      objects: {
        [testPod]: { "status.phase": "Succeeded", "metadata.annotations": /"pulumi.com\/waitFor"/ },
      },
    },
    "pulls the image of the bundled database, too": {
      args: { database: { bundled: { reference: mariadb } } },
      objects: { [testPod]: { "spec.containers.1.image": mariadb } },
    },
    "looks for Secrets and ConfigMaps of the user's, and waits for none": {
      args: { tls: { certificateSecret: "cert" }, remotes: [file] },
      objects: {
        [testPod]: {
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
    "is another one for other claims, and mounts none": {
      args: { storage: { existingClaim: "mine", datastores: { existingClaim: "images" } } },
      objects: {
        [testPod]: {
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
  const words = { "front-end": "image.reference" };
  const told = (state: object, images = [image]): string | undefined =>
    findContainerFailure(
      images,
      { spec, status: { containerStatuses: [{ name: "front-end", state }] } },
      words,
    );

  it("has what needs the image refused, with the cause that the cluster names", () => {
    const message = `failed to pull "${image}": manifest unknown`;
    expect(told({ waiting: { reason: "ErrImagePull", message } })).to.equal(
      `image.reference: "${image}" can't run in this cluster: ${message}. Nothing that runs was stopped.`,
    );
    const foreign = { exitCode: 255, reason: "Error", message: "exec /bin/sh: exec format error" };
    expect(told({ terminated: foreign })).to.contain("exec format error");
    expect(told({ terminated: { exitCode: 137, reason: "OOMKilled" } })).to.contain("OOMKilled");
    const late = { phase: "Failed", message: "Pod was active longer than the deadline" };
    expect(findContainerFailure([image], { spec, status: late }, words)).to.contain("deadline");
    const missing = 'tls.certificateSecret: the namespace has no Secret "cert".\n';
    expect(told({ terminated: { exitCode: 66, message: missing } })).to.match(/^tls.cert.*"cert"/);
  });

  it("lets pass what runs, what isn't known yet, and what a transform gave another image", () => {
    expect(told({ terminated: { exitCode: 0, reason: "Completed" } })).to.equal(undefined);
    expect(findContainerFailure([image], {}, words)).to.equal(undefined);
    const waiting = { reason: "ErrImagePull", message: "not found" };
    expect(told({ waiting }, ["mirror.example.net/one:7.4.1"])).to.equal(undefined);
  });

  it("has an argument refused that the image is too old for, when its number is known", () => {
    const age = (args: object, terminated?: TerminatedState): string | undefined => {
      const containerStatuses = [{ name: "front-end", state: { terminated } }];
      return findOutdatedImage([image], { spec, status: { containerStatuses } }, args);
    };
    const lease = { recovery: { lease: true } };
    const second = { exitCode: 0, message: "interface 2\n" };
    expect(age(lease, second)).to.equal(
      `image.reference: "${image}" is of an earlier release, and would ignore recovery.lease; build an image from the folder docker of this release, or leave this argument out. Nothing that runs was stopped.`,
    );
    expect(age({ recovery: { lease: false } }, second)).to.equal(undefined);
    expect(age(lease, { exitCode: 0 })).to.contain("recovery and recovery.lease;");
    expect(age(lease)).to.equal(undefined);
  });

  it("knows what is given, in lists too", () => {
    const hosts = { hypervisors: [{ name: "a" }, { sshPort: 2022 }] };
    expect(listUnsupportedInputs(1, hosts)).to.deep.equal(["hypervisors.sshPort"]);
    expect(listUnsupportedInputs(1, { vmBackup: { timeoutSeconds: 0 } })).to.have.length(1);
    const none = {
      hypervisors: [],
      recovery: false,
      restore: { asOf: "" },
      backup: { copy: null },
    };
    expect(listUnsupportedInputs(1, none)).to.deep.equal([]);
  });

  it("finds every image of a workload", () => {
    const template = { spec: { initContainers: [{ image: "a" }], containers: [{ image: "b" }] } };
    expect(listWorkloadImages({ spec: { template } })).to.deep.equal(["a", "b"]);
    expect(listWorkloadImages({ spec: { jobTemplate: { spec: { template } } } })).to.deep.equal([
      "a",
      "b",
    ]);
    expect(listWorkloadImages({ data: {} })).to.deep.equal([]);
  });
});

describe("a cluster that takes no pod without a controller", () => {
  it("is told from one that refuses it for another reason", () => {
    const refusal = 'admission webhook "validate.kyverno.svc-fail" denied the request: ';
    expect(isBarePodRejection(`${refusal}Bare Pods are not allowed.`)).to.equal(true);
    expect(isBarePodRejection(`${refusal}no image of this registry`)).to.equal(false);
  });
});
