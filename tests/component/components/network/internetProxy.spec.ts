import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { describeValidation } from "../../../support/validation/problems";

const url = "http://proxy.example.net:3128";
const s3 = { bucket: "backups", accessKeyId: "id", secretAccessKey: "secret" };

describe("the internetProxy input", () => {
  itDeploys({
    "applies to oned's downloads, but not to traffic inside the cluster": {
      args: { internetProxy: { url, except: ["mirror.example.net"] }, hostname: "one.example.net" },
      objects: {
        "StatefulSet one": {
          "containers.oned.env.http_proxy": url,
          "containers.oned.env.HTTPS_PROXY": url,
          "containers.oned.env.no_proxy":
            "localhost,127.0.0.1,$(KUBERNETES_SERVICE_HOST),.svc,.cluster.local,one.example.net,mirror.example.net",
          "containers.oneflow.env.http_proxy": undefined,
        },
        "Pod one-trial": { "spec.containers.0.env.1": { name: "https_proxy", value: url } },
      },
    },
    "excludes the short names that replicas use for each other": {
      args: {
        internetProxy: { url },
        hostname: "one.example.net",
        replicas: 3,
        storage: { datastores: { accessMode: "ReadWriteMany" } },
      },
      objects: {
        "StatefulSet one": {
          "containers.oned.env.no_proxy":
            "localhost,127.0.0.1,$(KUBERNETES_SERVICE_HOST),.svc,.cluster.local,one.example.net,.one-headless",
        },
      },
    },
    "applies to every container that opens a backup bucket": {
      args: {
        internetProxy: { url },
        backup: {
          repository: { s3 },
          copy: { s3: { ...s3, bucket: "copies", accessKeyId: "other" } },
        },
        restore: { repository: { s3 }, password: "a-long-password-1" },
      },
      objects: {
        "StatefulSet one": { "containers.restore.env.https_proxy": url },
        "Job one-restore": { "containers.restore-credentials.env.https_proxy": url },
        "CronJob one-backup": { "containers.backup.env.https_proxy": url },
        "CronJob one-backup-verify": { "containers.backup-verify.env.https_proxy": url },
        "CronJob one-backup-copy": { "containers.backup-copy.env.https_proxy": url },
      },
    },
    "applies to the image build": {
      args: {
        image: { build: { registry: "registry.example.net" } },
        internetProxy: { url, except: ["mirror.example.net"] },
      },
      objects: {
        "Image one-image": {
          "build.args.http_proxy": url,
          "build.args.NO_PROXY": "localhost,127.0.0.1,mirror.example.net",
        },
      },
    },
    "is unset by default": {
      objects: { "StatefulSet one": { "containers.oned.env.http_proxy": undefined } },
    },
  });
});

describeValidation("internetProxy", (proxy) => ({ internetProxy: { url, ...proxy } }), {
  valid: [{ except: ["10.0.0.0/8", ".example.net", "192.0.2.1"] }],
  invalid: [
    [{ url: "proxy.example.net:3128" }, "Invalid", "internetProxy.url"],
    [{ url: "https://proxy.example.net" }, "Invalid", "internetProxy.url"],
    [{ url: "http://me:canary@proxy.example.net" }, "Invalid", "internetProxy.url"],
    ...[
      "*.corp.example.net",
      "one.example.net,two.example.net",
      "fd00::/8",
      "10.0.0.0/40",
      "10.0.0.1-10.0.0.9",
      "10.*",
      "http://mirror",
    ].map((entry) => [{ except: [entry] }, "Invalid", "internetProxy.except[0]"] as const),
  ],
});
