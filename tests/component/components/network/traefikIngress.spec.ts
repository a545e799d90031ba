import { once } from "node:events";
import { readFileSync } from "node:fs";
import {
  type ClientRequest,
  createServer,
  get,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from "node:http";
import { request } from "node:https";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { expect } from "chai";
import { useTools } from "../../../support/mocha/tools";
import { listen, closeServer } from "../../../support/servers/fakeHttpServer";
import { Traefik } from "../../../support/servers/traefik";
import { TempDir, createTempDir } from "../../../support/util/tempDir";
import { TestCa } from "../../../support/util/testCa";

const host = "cloud.example.net";

interface Options {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
}

/** Returns the size of the request body and the forwarded client address. */
async function describeRequest(message: IncomingMessage): Promise<string> {
  const { length } = await text(message);
  return `${length} from ${message.headers["x-forwarded-for"]?.toString() ?? "nobody"}`;
}

/** A FireEdge stub that redirects the root to Sunstone, accepts uploads, and echoes console WebSockets. */
const sunstone = createServer((message, response) => {
  if (message.url === "/") response.writeHead(302, { location: "/fireedge/sunstone" }).end();
  else describeRequest(message).then((line) => response.end(line), Boolean);
}).on("upgrade", (_, socket: Duplex) => {
  const lines = ["HTTP/1.1 101 Switching Protocols", "Connection: Upgrade", "Upgrade: websocket"];
  socket.write(`${lines.join("\r\n")}\r\n\r\n`);
  socket.pipe(socket);
});

/** Returns the Traefik settings that the manual recommends for an entry point. */
function readDocumentedSettings(entryPoint: string): string[] {
  const flags = readFileSync("docs/configuration/tls.md", "utf8").matchAll(
    /--entryPoints\.(\w+)\.([^`\s]+)/g,
  );
  return [...flags].flatMap(([, name, setting = ""]) => (name === entryPoint ? [setting] : []));
}

describe("Traefik in front of Sunstone", () => {
  useTools("traefik", "openssl", "bash");
  const authority = new TestCa();
  let traefik: Traefik | undefined;

  before(async () => {
    const server = await listen(sunstone);
    traefik = new Traefik(new TempDir(createTempDir()));
    const limits = ["readTimeout", "writeTimeout", "idleTimeout"].map((name) => `${name}=2s`);
    await traefik.start(host, server, await authority.issue([host]), {
      web: readDocumentedSettings("web"),
      websecure: ["http.tls=true", ...readDocumentedSettings("websecure")],
      hasty: ["http.tls=true", ...limits.map((each) => `transport.respondingTimeouts.${each}`)],
    });
  });
  after(async () => {
    await traefik?.stop();
    closeServer(sunstone);
  });

  /** Starts a request to a Traefik entry point. */
  function sendRequest(entryPoint: string, path: string, options: Options = {}): ClientRequest {
    const [address, port] = (traefik?.addresses[entryPoint] ?? "").split(":");
    const headers = { host, ...options.headers };
    const target = { host: address, port, path, servername: host, ca: authority.certificate };
    return request({ ...target, ...options, headers });
  }

  async function getResponse(sent: ClientRequest): Promise<IncomingMessage> {
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    return response;
  }

  async function openConsole(entryPoint: string): Promise<Duplex> {
    const headers = {
      connection: "Upgrade",
      upgrade: "websocket",
      ...{
        "sec-websocket-version": "13",
        "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
      },
    };
    const sent = sendRequest(entryPoint, "/fireedge/vnc", { headers }).end();
    const [, socket] = (await once(sent, "upgrade")) as [IncomingMessage, Duplex];
    return socket;
  }

  it("routes Sunstone's paths, and overwrites a spoofed X-Forwarded-For header", async () => {
    const headers = { "x-forwarded-for": "192.0.2.1" };
    const page = await getResponse(
      sendRequest("websecure", "/fireedge/sunstone", { headers }).end(),
    );
    expect(await text(page)).to.equal("0 from 127.0.0.1");
    const root = await getResponse(sendRequest("websecure", "/").end());
    expect(root.headers.location).to.equal("/fireedge/sunstone");
    expect((await getResponse(sendRequest("websecure", "/other").end())).statusCode).to.equal(404);
  });

  it("tells the gate of a plain request, whatever the client claims", async () => {
    const page = `http://${traefik?.addresses["web"] ?? ""}/fireedge/sunstone`;
    const received = once(sunstone, "request");
    get(page, { headers: { host, "x-forwarded-proto": "https" } }, (response) => response.resume());
    const [{ headers }] = (await received) as [IncomingMessage];
    expect(headers["x-forwarded-proto"]).to.equal("http");
  });

  it("keeps consoles open, and slow uploads too with the documented settings", async () => {
    const entryPoints = ["websecure", "hasty"];
    const consoles = await Promise.all(entryPoints.map(openConsole));
    const [upload, timedOut] = entryPoints.map((name) => {
      const sent = sendRequest(name, "/fireedge/api/image/upload", { method: "POST" });
      sent.write("begin");
      return sent;
    });
    if (upload === undefined || timedOut === undefined) throw new Error("expected two requests");
    timedOut.on("error", Boolean);
    const isAccepted = ({ statusCode }: IncomingMessage): boolean => statusCode === 200;
    expect(await getResponse(timedOut).then(isAccepted, () => false)).to.equal(false);
    upload.end(Buffer.alloc(20e6));
    expect(await text(await getResponse(upload))).to.equal("20000005 from 127.0.0.1");
    for (const socket of consoles) {
      socket.write("key");
      expect(String(await once(socket, "data"))).to.equal("key");
      socket.destroy();
    }
  });
});
