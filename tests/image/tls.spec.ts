import { once } from "node:events";
import { Agent, request } from "node:https";
import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { expect } from "chai";
import { isPortOpen } from "../support/cluster/connectivity";
import { requestHttps, readCertificateSerial } from "../support/cluster/httpsClient";
import { getTestImage } from "../support/image/testImage";
import { skipBecause } from "../support/mocha/skip";
import { eventually } from "../support/util/eventually";
import { postXml } from "../support/util/httpClient";
import { TestCa } from "../support/util/testCa";
import type { RunningContainer } from "./support/runningContainer";
import { usePod } from "./support/suiteHooks";
import { buildUserInfoCall } from "./support/xmlRpc";

const ports = "12633=2633/xml-rpc 12634=2634/h2 12616=2616 12474=2474 15030=5030";
const hidden = { OPENNEBULA_HIDDEN_ROLES: "oned fireedge oneflow onegate" };
const environment = { OPENNEBULA_TLS_PORTS: ports, OPENNEBULA_CERTIFICATE_SECONDS: "1" };

describe("TLS termination", () => {
  const ca = new TestCa();
  const pod = usePod();
  let address: string;
  let oned: RunningContainer;
  let tls: RunningContainer;

  before(async () => {
    address = await pod.address();
    await issueCertificate();
    oned = await pod.boot(hidden);
    for (const service of ["fireedge", "oneflow", "onegate"]) {
      await (await pod.start(service)).waitUntilHealthy(service);
    }
    tls = await pod.start("tls", environment);
    await eventually("the TLS proxy is healthy", () => tls.isHealthy("tls"));
  });

  async function issueCertificate(): Promise<void> {
    const files = Object.entries(await ca.issue(["localhost", "127.0.0.1", address]));
    for (const [name, content] of files) await pod.write(`tls/${name}`, content);
  }

  /** Opens a TLS connection. Rejects if the handshake fails. */
  async function handshake(port: number, options: ConnectionOptions = {}): Promise<TLSSocket> {
    const socket = connect({ host: address, port, ca: ca.certificate, ...options });
    await once(socket, "secureConnect");
    return socket;
  }

  const buildEndpoint = (port: number) => {
    return { name: "localhost", address, port, authority: ca.certificate };
  };
  const readSerial = (): Promise<string> => readCertificateSerial(buildEndpoint(12633));

  it("accepts TLS 1.3 and 1.2 on every port, and rejects older versions", async () => {
    for (const port of [12633, 12634, 12616, 12474, 15030]) {
      for (const version of ["TLSv1.3", "TLSv1.2"] as const) {
        const socket = await handshake(port, { minVersion: version, maxVersion: version });
        if (version === "TLSv1.2") {
          expect(socket.getCipher().name).to.match(/^ECDHE-ECDSA-(AES\d+-GCM|CHACHA20)/);
        }
        socket.destroy();
      }
      const old = { minVersion: "TLSv1", maxVersion: "TLSv1.1" } as const;
      const attempt = handshake(port, { ...old, ciphers: "ALL:@SECLEVEL=0" });
      expect(await attempt.then(() => "connected", String), String(port)).to.match(
        /alert|version/i,
      );
    }
  });

  it("negotiates HTTP/2 for gRPC and HTTP/1.1 for XML-RPC", async () => {
    for (const [port, protocol] of [
      [12634, "h2"],
      [12633, "http/1.1"],
    ] as const) {
      const socket = await handshake(port, { ALPNProtocols: ["h2", "http/1.1"] });
      expect(socket.alpnProtocol).to.equal(protocol);
      socket.destroy();
    }
  });

  it("works with the OpenNebula CLI if it trusts the CA", async () => {
    await pod.asRoot("install -m 0444 /pod/tls/ca.crt /pod/run/ca.crt");
    const show = ["ONE_XMLRPC=https://127.0.0.1:12633/RPC2", "oneuser", "show", "0"];
    const { code, stderr } = await oned.run("env", "SSL_CERT_FILE=/run/ca.crt", ...show);
    expect(code, stderr).to.equal(0);
    expect((await oned.run("env", ...show)).code).not.to.equal(0);
  });

  it("keeps client connections alive although oned closes each connection", async () => {
    const agent = new Agent({ keepAlive: true, ca: ca.certificate });
    const call = async (): Promise<boolean> => {
      const headers = { "content-type": "text/xml" };
      const options = { host: address, port: 12633, path: "/RPC2", method: "POST", headers, agent };
      const outgoing = request(options, (response) => response.resume());
      outgoing.end(buildUserInfoCall(pod.password));
      await once(outgoing, "close");
      return outgoing.reusedSocket;
    };
    expect([await call(), await call()]).to.deep.equal([false, true]);
    agent.destroy();
  });

  it("proxies Sunstone, OneFlow and OneGate", async () => {
    expect((await requestHttps(buildEndpoint(12616), "/fireedge/sunstone")).text).to.match(
      /<title>/i,
    );
    for (const port of [12474, 15030]) {
      expect((await requestHttps(buildEndpoint(port), "/")).status).to.equal(401);
    }
  });

  it("redirects HTTP for Sunstone, passes it on to OneGate, and tells other clients to use TLS", async () => {
    const send = (port: number, path: string, method = "GET") =>
      fetch(`http://${address}:${port}${path}`, { method, redirect: "manual" });
    expect((await send(12616, "/fireedge/sunstone")).headers.get("location")).to.equal(
      `https://${address}:12616/fireedge/sunstone`,
    );
    expect((await send(15030, "/")).status).to.equal(401);
    for (const response of [
      await send(12633, "/RPC2", "POST"),
      await send(12616, "/fireedge/api/auth", "POST"),
      await send(12474, "/service"),
    ]) {
      expect(response.status).to.equal(400);
      expect(response.statusText).to.contain("Use https://");
      expect(await response.text()).to.contain("Use https://");
    }
    const grpc = await oned.run(
      "curl",
      "-si",
      "--http2-prior-knowledge",
      "-d",
      "",
      "http://127.0.0.1:12634/one.user.UserService/Info",
    );
    expect(grpc.stdout).to.contain("grpc-status: 9");
  });

  it("gives the client's address to the login log and to `undo`", async () => {
    const body = buildUserInfoCall(pod.password)
      .replace("one.user.info", "one.user.update")
      .replace(
        "<i4>-1</i4>",
        "<i4>0</i4></value></param><param><value><string>A=b</string></value></param><param><value><i4>1</i4>",
      );
    await postXml(
      `https://${address}:12633/RPC2`,
      body,
      AbortSignal.timeout(20_000),
      ca.certificate,
    );
    expect(await oned.log()).to.match(/ (?!127)[\d.]+ logged in as oneadmin$/m);
    const notes = await oned.run("sh", "-c", "cat /run/one/calls* /var/lib/one/undo/calls-*");
    expect(notes.stdout).to.match(/[ :](?!127)\d+(\.\d+){3} (one\.)?user.update (invoked )?0$/m);
  });

  it("keeps the unencrypted ports local to the pod", async () => {
    for (const port of [2633, 2634, 2616, 2474, 5030]) {
      expect((await tls.run("nc", "-z", "127.0.0.1", String(port))).code, `${port}`).to.equal(0);
      expect(await isPortOpen(address, port), `${port} from outside`).to.equal(false);
    }
  });

  it("proxies WebSocket upgrades and the data after them", async function () {
    if (!(await getTestImage()).isStub) {
      skipBecause(this, "the real FireEdge requires a login for WebSockets");
    }
    const socket = await handshake(12616);
    let received = "";
    socket.on("data", (chunk: Buffer) => (received += chunk.toString()));
    const exchange = async (text: string, expected: string): Promise<void> => {
      socket.write(text);
      await eventually(
        `the response contains ${expected}`,
        () => Promise.resolve(received.includes(expected)),
        15,
      );
    };
    const upgrade = [
      "GET /fireedge/websockets/hooks HTTP/1.1",
      "Host: localhost",
      "Connection: Upgrade",
      "Upgrade: websocket",
      "Sec-WebSocket-Version: 13",
      `Sec-WebSocket-Key: ${btoa("sixteen bytes...")}`,
    ];
    await exchange([...upgrade, "", ""].join("\r\n"), "101 Switching Protocols");
    await exchange("after", "after");
    socket.destroy();
  });

  it("reloads a renewed certificate without dropping connections", async () => {
    const previous = await readSerial();
    const socket = await handshake(12474);
    const sendRequest = async (): Promise<string> => {
      socket.write("HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n");
      return String(await once(socket, "data"));
    };
    // The gate waits 10 seconds for the first request, and 30 for the next.
    await sendRequest();
    await issueCertificate();
    const hasChanged = async (): Promise<boolean> => !["", previous].includes(await readSerial());
    await eventually("the new certificate is served", hasChanged, 10);
    const isLogged = async (): Promise<boolean> =>
      (await tls.log()).includes("reloaded the certificate: serial=");
    await eventually("the reload is logged", isLogged, 10);
    expect(await sendRequest()).to.match(/^HTTP\/1\.1 401/);
    socket.destroy();
  });

  it("keeps the previous certificate if the new key doesn't match", async () => {
    const previous = await readSerial();
    await pod.asRoot("openssl genpkey -algorithm RSA -out /pod/tls/tls.key 2>/dev/null");
    await eventually("the mismatch is logged", async () =>
      (await tls.log()).includes("doesn't match /etc/opennebula/tls/tls.crt"),
    );
    expect(await readSerial()).to.equal(previous);
    await issueCertificate();
    await eventually(
      "the valid certificate is served",
      async () => (await readSerial()) !== previous,
    );
  });

  it("exits cleanly on SIGTERM, and doesn't start without a certificate", async () => {
    expect(await tls.stop()).to.equal(0);
    await pod.write("tls/tls.crt", "placeholder-for-one-tls-certPem");
    expect(await pod.expectFailure("tls", environment)).to.match(
      /^tls: \S+tls\.crt contains no PEM certificate\. Put a certificate in tls\.crt/m,
    );
  });
});
