import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { docker } from "../../support/image/docker";
import { mariaDbEnvironment } from "./mariaDb";
import type { Environment } from "./pod";

/** Relays a pod's connections to its MariaDB server, and can lose a reply as a failing network or proxy does. */
export class DatabaseRelay {
  /** The address of the MariaDB server. */
  target = "";
  private trigger: string | undefined;
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer((client) => {
    this.relay(client);
  });

  /** Listens on Docker's bridge, and returns the environment variables that point a pod at the relay. */
  async start(): Promise<Environment> {
    const format = "{{range .IPAM.Config}}{{.Gateway}}{{end}}";
    const host = (await docker(["network", "inspect", "-f", format, "bridge"])).trim();
    await once(this.server.listen(0, host), "listening");
    const { port } = this.server.address() as AddressInfo;
    return { ...mariaDbEnvironment, OPENNEBULA_DB_HOST: host, OPENNEBULA_DB_PORT: String(port) };
  }

  stop(): void {
    for (const socket of this.sockets) socket.destroy();
    this.server.close();
  }

  /** Closes the connection of the next statement that contains this text, once the server has executed it. */
  loseReplyTo(text: string): void {
    this.trigger = text;
  }

  private relay(client: Socket): void {
    const server = connect(3306, this.target);
    const close = (): void => {
      for (const socket of [client, server]) this.sockets.delete(socket.destroy());
    };
    for (const socket of [client, server]) {
      this.sockets.add(socket.setNoDelay().on("error", close).on("close", close));
    }
    client.on("data", (data: Buffer) => {
      if (this.trigger === undefined || !data.includes(this.trigger)) return;
      this.trigger = undefined;
      server.unpipe(client).once("data", close).resume();
    });
    client.pipe(server).pipe(client);
  }
}
