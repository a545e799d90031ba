import { spawn } from "node:child_process";
import { createServer as createProxy, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { runForOutput } from "../util/runCommand";
import { TempDir, createTempDir } from "../util/tempDir";
import { TestCa } from "../util/testCa";
import { listen, closeServer } from "./fakeHttpServer";

/**
 * A fake public Git host that serves the bare repositories in a directory, behind a proxy that rejects all other hosts.
 */
export class GitServer {
  private readonly proxy = createProxy().on("connect", (request, socket) => {
    this.tunnel(request, socket);
  });
  private readonly server = createServer((request, response) => {
    void this.handle(request, response);
  });
  private address = "";

  constructor(
    private readonly directory: string,
    private readonly host: string,
  ) {}

  /**
   * Starts the server and returns the environment that routes Go programs to it. Only the npm registry bypasses the
   * proxy.
   */
  async start(): Promise<Record<string, string>> {
    const ca = new TestCa();
    const files = await ca.issue([this.host]);
    this.server.setSecureContext({ cert: files["tls.crt"], key: files["tls.key"] });
    this.address = await listen(this.server);
    const registry = (await runForOutput("npm", ["config", "get", "registry"])).trim();
    return {
      HTTPS_PROXY: `http://${await listen(this.proxy)}`,
      NO_PROXY: new URL(registry).hostname,
      SSL_CERT_FILE: new TempDir(createTempDir()).write("ca.crt", ca.certificate),
    };
  }

  stop(): void {
    closeServer(this.proxy);
    closeServer(this.server);
  }

  private tunnel({ url }: IncomingMessage, client: Duplex): void {
    if (url !== `${this.host}:443`) {
      client.end("HTTP/1.1 403 Forbidden\r\n\r\n");
      return;
    }
    const server = connect(Number(this.address.split(":")[1]), "127.0.0.1", () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      client.pipe(server).pipe(client);
    });
    for (const socket of [client, server]) socket.on("error", () => client.destroy());
  }

  // Delegates to `git http-backend`, a CGI program.
  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, search } = new URL(request.url ?? "", "https://git");
    const env = {
      ...process.env,
      GIT_PROJECT_ROOT: this.directory,
      GIT_HTTP_EXPORT_ALL: "1",
      PATH_INFO: pathname,
      QUERY_STRING: search.slice(1),
      REQUEST_METHOD: request.method,
      CONTENT_TYPE: request.headers["content-type"],
      HTTP_CONTENT_ENCODING: request.headers["content-encoding"]?.toString(),
      HTTP_GIT_PROTOCOL: request.headers["git-protocol"]?.toString(),
    };
    const backend = spawn("git", ["http-backend"], { env, stdio: ["pipe", "pipe", "inherit"] });
    request.pipe(backend.stdin);
    const output = Buffer.concat(await backend.stdout.toArray());
    const end = output.indexOf("\r\n\r\n");
    for (const line of output.subarray(0, end).toString().split("\r\n")) {
      const [name = "", value = ""] = line.split(": ");
      if (name === "Status") response.statusCode = Number.parseInt(value);
      else response.setHeader(name, value);
    }
    response.end(output.subarray(end + 4));
  }
}
