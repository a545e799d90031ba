import { once } from "node:events";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";

/** An HTTPS host name, and the address that it resolves to. */
export interface HttpsEndpoint {
  readonly name: string;
  readonly address: string;
  readonly port?: number;
  /** The CA certificate that clients trust. */
  readonly authority: string;
}

/** An HTTP response. */
export interface HttpsResponse {
  readonly status: number;
  readonly text: string;
}

/** Sends a GET request, or a POST request if there is a body. */
export function requestHttps(
  { name, address: host, port = 443, authority: ca }: HttpsEndpoint,
  path: string,
  body?: Buffer,
): Promise<HttpsResponse> {
  const headers = { host: name, ...(body === undefined ? {} : { "content-length": body.length }) };
  const method = body === undefined ? "GET" : "POST";
  const options = { host, port, path, method, headers, ca, servername: name, timeout: 120_000 };
  return new Promise((resolve, reject) => {
    const outgoing = request({ ...options, agent: false }, (response) => {
      text(response).then((responseText) => {
        resolve({ status: response.statusCode ?? 0, text: responseText });
      }, reject);
    });
    outgoing
      .on("error", reject)
      .on("timeout", () => outgoing.destroy(new Error("The request timed out")));
    outgoing.end(body);
  });
}

/** Returns the serial number of the server's certificate, or "" if the TLS handshake or verification fails. */
export async function readCertificateSerial(endpoint: HttpsEndpoint): Promise<string> {
  const { name, address: host, port = 443, authority: ca } = endpoint;
  const socket = connect({ host, port, ca, servername: name });
  const handshake = once(socket, "secureConnect");
  const serial = await handshake.then(
    () => socket.getPeerCertificate().serialNumber,
    () => "",
  );
  socket.destroy();
  return serial;
}
