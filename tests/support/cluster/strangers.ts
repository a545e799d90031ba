// Clients of a test front-end that connect and never log in, and real clients that must get through anyway.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { buildUserInfoCall, type OnedAccess } from "../../image/support/xmlRpc";
import { runForOutput } from "../util/runCommand";
import type { SampleKeyPair } from "../util/sampleKeys";
import { createTempDir } from "../util/tempDir";

export const publishedPorts = {
  ssh: 22,
  oned: 2633,
  grpc: 2634,
  fireedge: 2616,
  oneflow: 2474,
  onegate: 5030,
} as const;
export type PortName = keyof typeof publishedPorts;

export const portNames = Object.keys(publishedPorts) as PortName[];

/** Returns whether `tls` applies to a port. OneGate keeps its unencrypted port for the transparent proxy. */
export const takesTls = (name: PortName): boolean => name !== "ssh" && name !== "onegate";

/** Idle and slow connections to every port of a front-end. They have their own process, which doesn't delay a real client's. */
export class Strangers {
  private constructor(private readonly crowd: ChildProcess) {}

  /** Opens `count` connections to each port. */
  static async start(address: string, count: number, isTls: boolean): Promise<Strangers> {
    const crowd = fork(join(__dirname, "crowd.ts"), [address, String(count), String(isTls)], {
      execArgv: ["--import=tsx"],
    });
    await Promise.race([once(crowd, "message"), once(crowd, "exit")]);
    return new Strangers(crowd);
  }

  /** Closes the connections. Throws if they have ended earlier. */
  async stop(): Promise<void> {
    if (!this.crowd.kill()) throw new Error("The strangers' process has exited");
    await once(this.crowd, "exit");
  }
}

/** Logs in to each port as oneadmin, over a new connection. */
export class RealClient {
  private readonly keyFile = join(createTempDir(), "key");

  constructor(
    private readonly frontEnd: OnedAccess & { readonly sshKey: SampleKeyPair },
    private readonly isTls = false,
  ) {
    writeFileSync(this.keyFile, frontEnd.sshKey.privateKey, { mode: 0o600 });
  }

  /** Throws unless the daemon behind the port gives the expected answer. */
  async call(name: PortName): Promise<void> {
    const { password } = this.frontEnd;
    const basic = { authorization: `Basic ${btoa(`oneadmin:${password}`)}` };
    const login = JSON.stringify({ user: "oneadmin", token: password });
    const [send, expected] = (
      {
        ssh: [() => this.runOverSsh("echo done"), "done"],
        oned: [() => this.post(buildUserInfoCall(password)), "<boolean>1<"],
        grpc: [() => this.callGrpc(), "7."],
        fireedge: [
          () =>
            this.request(name, "/fireedge/api/auth", { "content-type": "application/json" }, login),
          '"OK"',
        ],
        oneflow: [() => this.request(name, "/service", basic), "DOCUMENT_POOL"],
        // No VM exists, so OneGate's own refusal must do.
        onegate: [() => this.request(name, "/vm", {}), "Not authorized"],
      } as const
    )[name];
    const answer = await send();
    if (!answer.includes(expected)) throw new Error(`${name} answered ${answer.slice(0, 200)}`);
  }

  /** Sends an XML-RPC call, and returns the response's body. */
  post(body: string): Promise<string> {
    return this.request("oned", "/RPC2", { "content-type": "text/xml" }, body);
  }

  runOverSsh(command: string, input?: string): Promise<string> {
    const options = [
      "BatchMode=yes",
      "StrictHostKeyChecking=no",
      "UserKnownHostsFile=/dev/null",
      "ConnectTimeout=30",
    ];
    const target = `oneadmin@${this.frontEnd.address ?? ""}`;
    return runForOutput(
      "ssh",
      [
        "-F",
        "none",
        "-i",
        this.keyFile,
        ...options.map((option) => `-o${option}`),
        target,
        command,
      ],
      { input },
    );
  }

  /** Calls one.system.version. The request can be padded with an unknown field. */
  async callGrpc(padding = 0): Promise<string> {
    const scheme = this.isTls ? "https" : "http";
    const session = http2.connect(`${scheme}://${this.frontEnd.address ?? ""}:2634`, {
      rejectUnauthorized: false,
    });
    session.on("error", () => undefined);
    try {
      const login = Buffer.from(`oneadmin:${this.frontEnd.password}`);
      const message = Buffer.concat([
        Buffer.from([0x0a, login.length]),
        login,
        Buffer.alloc(padding * 2, "\x78\x01"),
      ]);
      const header = Buffer.alloc(5);
      header.writeUInt32BE(message.length, 1);
      const headers = {
        ":method": "POST",
        ":path": "/one.system.SystemService/Version",
        "content-type": "application/grpc",
        te: "trailers",
      };
      return await text(
        session
          .request(headers, { signal: AbortSignal.timeout(30_000) })
          .end(Buffer.concat([header, message])),
      );
    } finally {
      session.destroy();
    }
  }

  private async request(
    name: PortName,
    path: string,
    headers: Record<string, string>,
    body?: string,
  ): Promise<string> {
    const target = {
      host: this.frontEnd.address,
      port: publishedPorts[name],
      path,
      headers,
      agent: false,
      rejectUnauthorized: false,
    };
    const options = {
      ...target,
      method: body === undefined ? "GET" : "POST",
      signal: AbortSignal.timeout(30_000),
    };
    const [response] = (await once(
      (this.isTls && takesTls(name) ? https : http).request(options).end(body),
      "response",
    )) as [http.IncomingMessage];
    return text(response);
  }
}
