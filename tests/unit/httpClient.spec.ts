import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect } from "chai";
import { postXml } from "../support/util/httpClient";

describe("the tests' HTTP client", () => {
  let server: Server;
  let url = "";
  const post = (body: string, milliseconds = 5000) =>
    postXml(url, body, AbortSignal.timeout(milliseconds));

  beforeEach(async () => {
    server = createServer((request, response) => {
      void text(request).then((body) => {
        if (body === "port") response.end(String(request.socket.remotePort));
        if (body === "half") response.write("<");
      });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  });

  afterEach(() => {
    server.close().closeAllConnections();
  });

  it("uses a new source port for each call, and none that the kernel assigns", async () => {
    const ports: number[] = [];
    for (let call = 0; call < 50; call++) ports.push(Number(await post("port")));
    expect(new Set(ports).size).to.equal(50);
    expect(Math.max(...ports)).to.be.below(30_000);
  });

  it("skips a source port that is in use", async () => {
    const next = Number(await post("port")) + 1;
    const other = createServer();
    // If the port is taken already, it serves the same purpose.
    await Promise.allSettled([once(other.listen(next, "127.0.0.1"), "listening")]);
    const port = await post("port").finally(() => other.close());
    expect(Number(port)).to.be.above(0).and.not.equal(next);
  });

  it("doesn't retry a refused connection", async () => {
    await once(server.close(), "close");
    expect(await post("port").catch((error: unknown) => error)).to.include({
      code: "ECONNREFUSED",
    });
  });

  for (const body of ["none", "half"]) {
    it(`fails at the timeout if the server sends ${body} of the response`, async () => {
      expect(await post(body, 100).catch((error: unknown) => error)).to.be.an("error");
    });
  }
});
