import { createServer } from "node:http";
import { connect } from "node:net";
import { expect } from "chai";
import { KubeApi } from "../../../../cli/lib/kubernetes/apiClient";
import type { JsonObject } from "../../../../cli/lib/util/json";
import { getProxyUrl } from "../../../../components/kubeClient/httpProxyFromEnvironment";
import { buildKubeconfig } from "../../../support/cli/cliHarness";
import { useFakeApiServer } from "../../../support/kubernetes/fakeApiServer";
import { listen, closeServer } from "../../../support/servers/fakeHttpServer";

const server = "https://api.cloud.example:6443";
const proxyAddress = "http://proxy.example:3128";

describe("API server proxy", () => {
  for (const [NO_PROXY, url = server] of [
    ["cloud.example"],
    [".cloud.example"],
    ["other.example, API.cloud.example"],
    ["api.cloud.example:6443"],
    ["*"],
    ["10.0.0.0/8", "https://10.1.2.3:6443"],
    ["10.1.2.3", "https://10.1.2.3"],
    ["2001:db8::/32", "https://[2001:db8::1]:6443"],
    ["", "https://localhost:6443"],
    ["", "https://127.0.0.1:6443"],
    ["", "http://api.cloud.example"],
  ]) {
    it(`isn't used for ${url} with NO_PROXY=${NO_PROXY}`, () => {
      expect(getProxyUrl(url, { HTTPS_PROXY: proxyAddress, NO_PROXY })).to.equal(undefined);
    });
  }

  for (const NO_PROXY of [
    "",
    "example.com",
    ".api.cloud.example",
    "api.cloud.example:443",
    "10.0.0.0/8",
  ]) {
    it(`is used with NO_PROXY=${NO_PROXY}`, () => {
      expect(getProxyUrl(server, { HTTPS_PROXY: proxyAddress, NO_PROXY })).to.equal(proxyAddress);
      expect(getProxyUrl(server, { https_proxy: "proxy.example:3128", NO_PROXY })).to.equal(
        proxyAddress,
      );
    });
  }

  const cluster = useFakeApiServer();

  it("connects directly to a server URL in uppercase or without a scheme", async () => {
    for (const address of [cluster.address.toUpperCase(), cluster.address.slice(7)]) {
      const kubeconfig = JSON.parse(buildKubeconfig(address)) as JsonObject;
      const api = await KubeApi.open({ kubeconfig, context: "sample", server: address });
      expect(await api.version(), address).to.equal("v1.34.1");
    }
  });

  it("tunnels through the kubeconfig's proxy-url", async () => {
    const targets: string[] = [];
    const proxy = createServer().on("connect", (request, socket) => {
      targets.push(request.url ?? "");
      const upstream = connect(Number(new URL(cluster.address).port), "127.0.0.1", () => {
        socket.write("HTTP/1.1 200 OK\r\n\r\n");
        socket.pipe(upstream).pipe(socket);
      });
    });
    const address = await listen(proxy);
    const text = buildKubeconfig("http://api.cloud.example:6443").replace(
      '"server"',
      `"proxy-url":"http://${address}","server"`,
    );
    const kubeconfig = JSON.parse(text) as JsonObject;
    const api = await KubeApi.open({ kubeconfig, context: "sample", server });
    expect(await api.version()).to.equal("v1.34.1");
    expect(targets).to.deep.equal(["api.cloud.example:6443"]);
    closeServer(proxy);
  });
});
