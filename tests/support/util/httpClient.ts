import { randomInt } from "node:crypto";
import { request } from "node:http";
import { request as requestWithTls } from "node:https";
import { text } from "node:stream/consumers";

/** The source ports, which are below both the NodePort range and the kernel's ephemeral range. */
const firstPort = 15_000;
const portCount = 15_000;

/** Starts at random, because the previous test process may have left conntrack entries. */
let portIndex = randomInt(portCount);

/** The error codes for a source port that another socket uses. */
const portInUse: readonly unknown[] = ["EADDRINUSE", "EADDRNOTAVAIL"];

/** The connection timeout. Without it, an attempt to reach a lost node would last as long as a slow call may. */
const connectSeconds = 10;

/**
 * Posts an XML document on a new connection, and returns the response's body.
 *
 * Each connection uses the next source port. An unanswered attempt to connect to a Service leaves a conntrack entry for two
 * minutes. If the kernel picked that port again, the connection would bypass the Service's current endpoints and fail.
 */
export async function postXml(
  url: string,
  body: string,
  signal: AbortSignal,
  ca?: string,
): Promise<string> {
  for (;;) {
    portIndex = (portIndex + 1) % portCount;
    try {
      return await postFromPort(firstPort + portIndex, url, body, { signal, ca });
    } catch (error) {
      if (!(error instanceof Error && "code" in error && portInUse.includes(error.code))) {
        throw error;
      }
    }
  }
}

function postFromPort(
  localPort: number,
  url: string,
  body: string,
  connection: { signal: AbortSignal; ca: string | undefined },
): Promise<string> {
  const headers = { "content-type": "text/xml" };
  const options = { method: "POST", headers, agent: false, localPort, ...connection };
  const send = url.startsWith("https:") ? requestWithTls : request;
  return new Promise((resolve, reject) => {
    const call = send(url, { ...options, timeout: connectSeconds * 1000 }, (response) => {
      resolve(text(response));
    });
    call.on("timeout", () => {
      if (call.socket?.connecting !== true) return;
      call.destroy(new Error(`No connection to ${url} within ${connectSeconds} s`));
    });
    call.on("error", reject).end(body);
  });
}
