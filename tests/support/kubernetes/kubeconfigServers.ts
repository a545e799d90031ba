import { readFileSync } from "node:fs";
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import https from "node:https";
import net, { type AddressInfo, type Socket } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { TLSSocket } from "node:tls";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

/** A host name of the API server that only the proxies resolve. Go never uses a proxy variable for the loopback. */
export const proxiedHost = "api.cluster.test";

const pkiScript = `
set -euo pipefail
cd "$1"
# issue NAME ISSUER EXTENSION [KEY_TYPE]
issue() {
  local signer=(-CA "$2.crt" -CAkey "$2.key")
  [[ $1 != "$2" ]] || signer=()
  openssl req -x509 -config /dev/null -newkey \${4:-ec -pkeyopt ec_paramgen_curve:P-256} -nodes -keyout "$1.key" -out "$1.crt" \\
    -days 2 -subj "/CN=$1" "\${signer[@]}" -addext "$3" -addext subjectKeyIdentifier=hash
}
ca=basicConstraints=critical,CA:TRUE
names=subjectAltName=IP:127.0.0.1,DNS:${proxiedHost},DNS:kubernetes.default.svc
issue root root $ca
issue stranger stranger $ca
issue intermediate root $ca
issue server intermediate $names
issue renamed intermediate subjectAltName=DNS:kubernetes,IP:192.0.2.1
issue weak weak $names rsa:1024
issue client intermediate extendedKeyUsage=clientAuth`;

/** What the API server and the proxies saw of a client's last request. Empty values are omitted. */
export type Observation = Readonly<Record<string, string>>;

/** API servers, proxies and an OIDC issuer on the loopback interface, which record how a client connects. */
export class KubeconfigServers {
  private readonly directory = createTempDir();
  private readonly servers: net.Server[] = [];
  private readonly sockets = new Set<Duplex>();
  private readonly ports = new Map<string, number>();
  private proxy: string | undefined;
  private observation: Observation | undefined;

  async start(): Promise<void> {
    await runForOutput("bash", ["-c", pkiScript, "bash", this.directory]);
    const handle = this.handle.bind(this);
    for (const name of ["server", "renamed", "weak"]) {
      await this.listen(name, https.createServer(this.getTlsOptions(name), handle));
    }
    await this.listen("plain", http.createServer(handle));
    const tunnel = this.tunnel.bind(this);
    await this.listen("httpProxy", http.createServer(handle).on("connect", tunnel));
    const secureProxy = https.createServer(this.getTlsOptions("server"));
    await this.listen("httpsProxy", secureProxy.on("connect", tunnel));
    await this.listen("socksProxy", net.createServer(this.serveSocks.bind(this)));
  }

  stop(): void {
    for (const server of this.servers) server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  /** Returns "HOST:PORT" of a server or proxy. */
  address(name: string, host = "127.0.0.1"): string {
    return `${host}:${this.ports.get(name)}`;
  }

  /** Returns the concatenated PEM files, such as "root.crt". */
  pem(...files: string[]): string {
    return files.map((file) => readFileSync(join(this.directory, file), "utf8")).join("");
  }

  /** Returns and clears the last observation. */
  takeObservation(): Observation | undefined {
    const { observation } = this;
    [this.observation, this.proxy] = [undefined, undefined];
    return observation;
  }

  private getTlsOptions(name: string): https.ServerOptions {
    const chain = name === "weak" ? [] : ["intermediate.crt"];
    return {
      cert: this.pem(`${name}.crt`, ...chain),
      key: this.pem(`${name}.key`),
      ca: this.pem("root.crt"),
      ciphers: "DEFAULT:@SECLEVEL=1",
      requestCert: true,
      rejectUnauthorized: false,
    };
  }

  private async listen(name: string, server: net.Server): Promise<void> {
    this.servers.push(server);
    server.on("connection", (socket) => this.sockets.add(socket.on("error", () => undefined)));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    this.ports.set(name, (server.address() as AddressInfo).port);
  }

  private handle(request: IncomingMessage, response: ServerResponse): void {
    const { socket, url = "", headersDistinct } = request;
    response.setHeader("content-type", "application/json");
    if (url.startsWith("/issuer")) {
      void this.serveIssuer(request, response);
      return;
    }
    const isAuthorized = socket instanceof TLSSocket && socket.authorized;
    const headers = Object.entries(headersDistinct)
      .filter(([name]) => /^(authorization|impersonate-)/.test(name))
      .map(([name, values = []]) => [name, Buffer.from(values.join("|"), "latin1").toString()]);
    const seen = {
      ...(Object.fromEntries(headers) as Observation),
      prefix: url.replace(/\/version.*/, "").replace(/:\d+/, ""),
      client: isAuthorized ? String(socket.getPeerCertificate().subject.CN) : "",
      sni: (socket instanceof TLSSocket && socket.servername) || "",
      proxy: this.proxy ?? "",
    };
    this.observation = Object.fromEntries(Object.entries(seen).filter(([, value]) => value !== ""));
    response.end(JSON.stringify({ major: "1", minor: "34", gitVersion: "v1.34.1" }));
  }

  /** Exchanges the refresh token "first" for new tokens, if the form identifies the client. */
  private async serveIssuer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method === "GET") {
      const origin = request.url?.startsWith("/issuer/plain")
        ? `http://${this.address("plain")}`
        : `https://${this.address("server")}`;
      response.end(JSON.stringify({ token_endpoint: `${origin}/issuer/token` }));
      return;
    }
    const form = new URLSearchParams(await text(request));
    const isValid =
      form.get("refresh_token") === "first-refresh" && form.get("client_id") === "cli";
    const tokens = { access_token: "a", id_token: validJwt, refresh_token: "second-refresh" };
    response.writeHead(isValid ? 200 : 400).end(JSON.stringify(isValid ? tokens : {}));
  }

  private tunnel({ url = "", headers }: IncomingMessage, socket: Duplex): void {
    const login = atob(headers["proxy-authorization"]?.split(" ")[1] ?? "");
    this.proxy = `${login}@${url.replace(/:\d+$/, "")}`;
    this.relay(socket, Number(url.split(":").at(-1)), "HTTP/1.1 200 OK\r\n\r\n");
  }

  /** Serves SOCKS5 without authentication, for targets that are given by name. */
  private serveSocks(socket: Socket): void {
    socket.once("data", () => {
      socket.write(Buffer.of(5, 0));
      socket.once("data", (request: Buffer) => {
        this.proxy = `socks@${request.subarray(5, -2).toString()}`;
        const port = request.readUint16BE(request.length - 2);
        this.relay(socket, port, Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
      });
    });
  }

  private relay(socket: Duplex, port: number, reply: string | Buffer): void {
    if (![...this.ports.values()].includes(port)) {
      socket.destroy();
      return;
    }
    const upstream = net.connect(port, "127.0.0.1", () => {
      socket.write(reply);
      socket.pipe(upstream).pipe(socket);
    });
    this.sockets.add(upstream.on("error", () => undefined));
  }
}

const buildJwt = (exp: number): string =>
  `e30.${Buffer.from(JSON.stringify({ exp })).toString("base64url")}.c2ln`;

export const [validJwt, expiredJwt] = [buildJwt(4_102_444_800), buildJwt(1)];
