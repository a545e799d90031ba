import { createServer, type Server, type Socket } from "node:net";

/** A loopback address that accepts connections at once and keeps them until a server takes them. */
export interface Endpoint {
  readonly address: string;
  readonly sockets: Server;
  /** Passes waiting and new connections to a server. */
  connect(serve: (socket: Socket) => void): void;
}

/** Opens one. Neither it nor a connection keeps the process running, which may be the program's. */
export async function listen(): Promise<Endpoint> {
  const waiting: Socket[] = [];
  let take = (socket: Socket): void => void waiting.push(socket);
  const sockets = createServer((socket) => {
    take(socket.unref());
  });
  await new Promise<void>((resolve, reject) => {
    sockets.once("error", reject).listen(0, "127.0.0.1", resolve);
  });
  const bound = sockets.unref().address();
  const port = typeof bound === "object" && bound !== null ? bound.port : 0;
  const connect: Endpoint["connect"] = (serve) => {
    take = serve;
    waiting.splice(0).forEach(serve);
  };
  return { address: `127.0.0.1:${port}`, sockets, connect };
}
