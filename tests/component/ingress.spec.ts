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
import { Authority } from "../support/authority";
import { listen, shut } from "../support/listen";
import { Scratch, temporaryFolder } from "../support/scratch";
import { skipWithout } from "../support/skip";
import { Traefik } from "../support/traefik";

const host = "cloud.example.net";

interface Options {
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
}

/** Says how many bytes came, and from whom. */
async function receipt(message: IncomingMessage): Promise<string> {
  const { length } = await text(message);
  return `${length} from ${message.headers["x-forwarded-for"]?.toString() ?? "nobody"}`;
}

/** FireEdge's part: it leads from the root to Sunstone, takes uploads, and has consoles, which answer with an echo. */
const sunstone = createServer((message, response) => {
  if (message.url === "/") response.writeHead(302, { location: "/fireedge/sunstone" }).end();
  else receipt(message).then((line) => response.end(line), Boolean);
}).on("upgrade", (_, socket: Duplex) => {
  const lines = ["HTTP/1.1 101 Switching Protocols", "Connection: Upgrade", "Upgrade: websocket"];
  socket.write(`${lines.join("\r\n")}\r\n\r\n`);
  socket.pipe(socket);
});

/** What the manual has people set for an entry point. */
function settingsInManual(entryPoint: string): string[] {
  const flags = readFileSync("docs/configuration/tls.md", "utf8").matchAll(
    /--entryPoints\.(\w+)\.([^`\s]+)/g,
  );
  return [...flags].flatMap(([, name, setting = ""]) => (name === entryPoint ? [setting] : []));
}

describe("Traefik in front of Sunstone", () => {
  skipWithout("traefik", "openssl");
  const authority = new Authority();
  let traefik: Traefik | undefined;

  before(async () => {
    const server = await listen(sunstone);
    traefik = new Traefik(new Scratch(temporaryFolder()));
    const limits = ["readTimeout", "writeTimeout", "idleTimeout"].map((name) => `${name}=2s`);
    await traefik.start(host, server, await authority.issue([host]), {
      web: settingsInManual("web"),
      websecure: ["http.tls=true", ...settingsInManual("websecure")],
      hasty: ["http.tls=true", ...limits.map((each) => `transport.respondingTimeouts.${each}`)],
    });
  });
  after(async () => {
    await traefik?.stop();
    shut(sunstone);
  });

  /** A request to one of the entry points. */
  function to(entryPoint: string, path: string, more: Options = {}): ClientRequest {
    const [address, port] = (traefik?.addresses[entryPoint] ?? "").split(":");
    const headers = { host, ...more.headers };
    const place = { host: address, port, path, servername: host, ca: authority.certificate };
    return request({ ...place, ...more, headers });
  }

  async function responseTo(sent: ClientRequest): Promise<IncomingMessage> {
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
    const sent = to(entryPoint, "/fireedge/vnc", { headers }).end();
    const [, socket] = (await once(sent, "upgrade")) as [IncomingMessage, Duplex];
    return socket;
  }

  it("leads to its pages, and names the client instead of what that pretends to be", async () => {
    const headers = { "x-forwarded-for": "192.0.2.1" };
    const page = await responseTo(to("websecure", "/fireedge/sunstone", { headers }).end());
    expect(await text(page)).to.equal("0 from 127.0.0.1");
    const root = await responseTo(to("websecure", "/").end());
    expect(root.headers.location).to.equal("/fireedge/sunstone");
    expect((await responseTo(to("websecure", "/other").end())).statusCode).to.equal(404);
  });

  it("lets nobody in without TLS, as the manual sets it up", async () => {
    const page = `http://${traefik?.addresses["web"] ?? ""}/fireedge/sunstone`;
    const [response] = (await once(get(page, { headers: { host } }), "response")) as [
      IncomingMessage,
    ];
    expect(response.headers.location).to.equal(`https://${host}/fireedge/sunstone`);
  });

  it("keeps consoles open, and with the manual's setting uploads too", async () => {
    const entryPoints = ["websecure", "hasty"];
    const consoles = await Promise.all(entryPoints.map(openConsole));
    const [upload, late] = entryPoints.map((name) => {
      const sent = to(name, "/fireedge/api/image/upload", { method: "POST" });
      sent.write("begin");
      return sent;
    });
    if (upload === undefined || late === undefined) throw new Error("there are two");
    late.on("error", Boolean);
    const isTaken = ({ statusCode }: IncomingMessage): boolean => statusCode === 200;
    expect(await responseTo(late).then(isTaken, () => false)).to.equal(false);
    upload.end(Buffer.alloc(20e6));
    expect(await text(await responseTo(upload))).to.equal("20000005 from 127.0.0.1");
    for (const each of consoles) {
      each.write("key");
      expect(String(await once(each, "data"))).to.equal("key");
      each.destroy();
    }
  });
});
