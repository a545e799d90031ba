import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { describeValidation } from "../../../support/validation/problems";

const url = "http://proxy.example.net:3128";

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
