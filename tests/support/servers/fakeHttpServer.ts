import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

/** Base class of fake HTTP servers on the loopback interface. */
export abstract class FakeHttpServer {
  /** The host and port, set by `start`. */
  address = "";
  readonly server = createServer((request, response) => {
    void text(request).then((body) => {
      this.handle(request, response, body);
    });
  });

  async start(): Promise<string> {
    this.address = await listen(this.server);
    return this.address;
  }

  stop(): void {
    closeServer(this.server);
  }

  protected abstract handle(request: IncomingMessage, response: ServerResponse, body: string): void;
}

/** Starts listening on the loopback interface, by default on a free port, and returns "HOST:PORT". */
export async function listen(server: Server, requestedPort = 0): Promise<string> {
  server.listen(requestedPort, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  return `127.0.0.1:${port}`;
}

/** Closes a server and all its connections. */
export function closeServer(server: Server): void {
  server.closeAllConnections();
  server.close();
}

/** Returns a free loopback "HOST:PORT" for another program to listen on. */
export async function findFreeLoopbackAddress(): Promise<string> {
  const server = createServer();
  const address = await listen(server);
  closeServer(server);
  return address;
}
