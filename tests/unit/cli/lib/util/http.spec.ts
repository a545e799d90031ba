import { createServer } from "node:http";
import { expect } from "chai";
import { fetchUrl } from "../../../../../cli/lib/util/http";
import { closeServer, listen } from "../../../../support/servers/fakeHttpServer";

describe("the CLI's HTTP requests", () => {
  it("use the proxy of the environment, except for the loopback", async () => {
    const tunnels: unknown[] = [];
    const server = createServer((_, response) => response.end("direct"));
    server.on("connect", ({ url }, socket) => {
      tunnels.push(url);
      socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
    });
    const proxy = `http://${await listen(server)}`;
    const saved = process.env;
    process.env = { HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
    try {
      await fetchUrl("https://registry.invalid/v2/", {}).catch(() => undefined);
      expect(await (await fetchUrl(proxy, {})).text()).to.equal("direct");
      expect(tunnels).to.deep.equal(["registry.invalid:443"]);
    } finally {
      process.env = saved;
      closeServer(server);
    }
  });
});
