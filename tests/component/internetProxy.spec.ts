import { itDeploys } from "../support/deploys";
import { itJudges } from "../support/ruleTable";

const url = "http://proxy.example.net:3128";

describe("the proxy to the internet", () => {
  itDeploys({
    "is for what oned downloads, and for nothing inside": {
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
    "isn't between several replicas, which call each other by short names": {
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
    "is for the packages of an image that is built, too": {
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
    "isn't there by itself": {
      objects: { "StatefulSet one": { "containers.oned.env.http_proxy": undefined } },
    },
  });
});

itJudges("the proxy to the internet", (proxy) => ({ internetProxy: { url, ...proxy } }), {
  allowed: [{ except: ["10.0.0.0/8", ".example.net", "192.0.2.1"] }],
  refused: [
    [{ url: "proxy.example.net:3128" }, "internetProxy.url: the value (not shown) has no scheme"],
    [{ url: "https://proxy.example.net" }, 'begin it with "http:'],
    [{ url: "http://me:canary@proxy.example.net" }, "holds a login"],
    [{ except: ["*.corp.example.net"] }, 'write ".corp.example.net" for all names'],
    [{ except: ["one.example.net,two.example.net"] }, "write each as an entry"],
    [{ except: ["fd00::/8"] }, "write the names or addresses themselves"],
    ...["10.0.0.0/40", "10.0.0.1-10.0.0.9", "10.*", "http://mirror"].map(
      (wrong) => [{ except: [wrong] }, 'write one such as "mirror.example.net"'] as const,
    ),
  ],
});
