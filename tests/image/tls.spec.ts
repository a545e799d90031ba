import { once } from "node:events";
import { Agent, request } from "node:https";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { expect } from "chai";
import { Authority } from "../support/authority";
import { eventually } from "../support/docker";
import { ask, serialOf } from "../support/publicName";
import { answers } from "../support/reachability";
import { skipBecause } from "../support/skip";
import { testImage } from "../support/testImage";
import type { Running } from "./running";
import { podForChapter } from "./testPod";
import { whoAmI } from "./xmlRpc";

const ports = "12633=2633/xml-rpc 12634=2634/h2 12616=2616 12474=2474 15030=5030";
const hidden = { OPENNEBULA_HIDDEN_ROLES: "oned fireedge oneflow onegate" };
const environment = { OPENNEBULA_TLS_PORTS: ports, OPENNEBULA_CERTIFICATE_SECONDS: "1" };

describe("TLS before a front-end", () => {
  const authority = new Authority();
  const pod = podForChapter();
  let address: string;
  let oned: Running;
  let tls: Running;

  before(async () => {
    address = await pod.address();
    await certify();
    oned = await pod.boot(hidden);
    for (const role of ["fireedge", "oneflow", "onegate"]) {
      await (await pod.start(role)).waitUntilHealthy(role);
    }
    tls = await pod.start("tls", environment);
    await eventually("TLS is spoken", () => tls.isHealthy("tls"));
  });

  async function certify(): Promise<void> {
    const files = Object.entries(await authority.issue(["localhost", "127.0.0.1", address]));
    for (const [name, content] of files) await pod.write(`tls/${name}`, content);
  }

  /** A connection that has been made; fails as its handshake does. */
  async function speak(port: number, options: ConnectionOptions = {}): Promise<TLSSocket> {
    const socket = connect({ host: address, port, ca: authority.certificate, ...options });
    await once(socket, "secureConnect");
    return socket;
  }

  const place = (port: number) => {
    return { name: "localhost", address, port, authority: authority.certificate };
  };
  const serial = (): Promise<string> => serialOf(place(12633));

  it("speaks 1.3 and 1.2 on every port, and nothing older", async () => {
    for (const port of [12633, 12634, 12616, 12474, 15030]) {
      for (const version of ["TLSv1.3", "TLSv1.2"] as const) {
        const socket = await speak(port, { minVersion: version, maxVersion: version });
        if (version === "TLSv1.2") {
          expect(socket.getCipher().name).to.match(/^ECDHE-ECDSA-(AES\d+-GCM|CHACHA20)/);
        }
        socket.destroy();
      }
      const old = { minVersion: "TLSv1", maxVersion: "TLSv1.1" } as const;
      const made = speak(port, { ...old, ciphers: "ALL:@SECLEVEL=0" });
      expect(await made.then(() => "spoken", String), String(port)).to.match(/alert|version/i);
    }
  });

  it("agrees on HTTP/2 for gRPC, and on HTTP/1.1 for the others", async () => {
    for (const [port, protocol] of [
      [12634, "h2"],
      [12633, "http/1.1"],
    ] as const) {
      const socket = await speak(port, { ALPNProtocols: ["h2", "http/1.1"] });
      expect(socket.alpnProtocol).to.equal(protocol);
      socket.destroy();
    }
  });

  it("carries OpenNebula's own command line, which trusts the authority", async () => {
    await pod.asRoot("install -m 0444 /pod/tls/ca.crt /pod/run/ca.crt");
    const show = ["ONE_XMLRPC=https://127.0.0.1:12633/RPC2", "oneuser", "show", "0"];
    const { code, stderr } = await oned.run("env", "SSL_CERT_FILE=/run/ca.crt", ...show);
    expect(code, stderr).to.equal(0);
    expect((await oned.run("env", ...show)).code).not.to.equal(0);
  });

  it("lets a client make all its calls by one handshake, though oned ends each connection", async () => {
    const agent = new Agent({ keepAlive: true, ca: authority.certificate });
    const call = async (): Promise<boolean> => {
      const headers = { "content-type": "text/xml" };
      const options = { host: address, port: 12633, path: "/RPC2", method: "POST", headers, agent };
      const asked = request(options, (response) => response.resume());
      asked.end(whoAmI(pod.password));
      await once(asked, "close");
      return asked.reusedSocket;
    };
    expect([await call(), await call()]).to.deep.equal([false, true]);
    agent.destroy();
  });

  it("carries Sunstone, OneFlow and OneGate", async () => {
    expect((await ask(place(12616), "/fireedge/sunstone")).text).to.match(/<title>/i);
    for (const port of [12474, 15030]) expect((await ask(place(port), "/")).status).to.equal(401);
  });

  it("refuses who speaks plainly, and leaves the daemons to the pod alone", async () => {
    const plain = fetch(`http://${address}:12633/RPC2`);
    expect(await plain.then(({ status }) => status, String)).to.match(/fetch failed/);
    for (const port of [2633, 2634, 2616, 2474, 5030]) {
      expect((await tls.run("nc", "-z", "127.0.0.1", String(port))).code, `${port}`).to.equal(0);
      expect(await answers(address, port), `${port} from outside`).to.equal(false);
    }
  });

  it("carries an upgrade to websockets, and what is said after it", async function () {
    if (!(await testImage()).standin) skipBecause(this, "FireEdge upgrades for those logged in");
    const socket = await speak(12616);
    let told = "";
    socket.on("data", (part: Buffer) => (told += part.toString()));
    const says = async (text: string, answer: string): Promise<void> => {
      socket.write(text);
      await eventually(`it answers ${answer}`, () => Promise.resolve(told.includes(answer)), 15);
    };
    const upgrade = [
      "GET /fireedge/websockets/hooks HTTP/1.1",
      "Host: localhost",
      "Connection: Upgrade",
      "Upgrade: websocket",
      "Sec-WebSocket-Version: 13",
      "Sec-WebSocket-Key: dGVzdA==",
    ];
    await says([...upgrade, "", ""].join("\r\n"), "101 Switching Protocols");
    await says("after", "after");
    socket.destroy();
  });

  it("takes up another certificate as it comes, under a connection that goes on", async () => {
    const former = await serial();
    const socket = await speak(12474);
    await certify();
    const another = async (): Promise<boolean> => !["", former].includes(await serial());
    await eventually("the second one is served", another, 10);
    const says = async (): Promise<boolean> =>
      (await tls.log()).includes("the certificate is replaced: serial=");
    await eventually("the log says so", says, 10);
    socket.write("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    const [answer] = (await once(socket, "data")) as [Buffer];
    expect(answer.toString()).to.match(/^HTTP\/1\.1 401/);
  });

  it("keeps the former certificate when the new one isn't its key's", async () => {
    const former = await serial();
    await pod.asRoot("openssl genpkey -algorithm RSA -out /pod/tls/tls.key 2>/dev/null");
    await eventually("the reason is told", async () =>
      (await tls.log()).includes("isn't the key of /etc/opennebula/tls/tls.crt"),
    );
    expect(await serial()).to.equal(former);
    await certify();
    await eventually("a good one is served", async () => (await serial()) !== former);
  });

  it("ends when it is asked to, and doesn't start without a certificate", async () => {
    expect(await tls.end()).to.equal(0);
    await pod.write("tls/tls.crt", "placeholder-for-one-tls-certPem");
    expect(await pod.refusal("tls", environment)).to.match(
      /^tls: \S+tls\.crt holds no certificate in PEM: put one into tls\.crt/m,
    );
  });
});
