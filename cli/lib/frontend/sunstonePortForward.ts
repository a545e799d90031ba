import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import type { Address, Api } from "../kubernetes/client";

const port = 2616;

/**
 * A connection to a pod's port, with the members that are used here: the client's own type needs the types of another
 * package.
 */
interface Tunnel {
  onclose: unknown;
  close(): void;
}

/** Sunstone of a front-end, at an address of this machine. */
export interface Opened {
  readonly address: string;
  readonly close: () => void;
}

/** Leads a port of this machine to Sunstone in a pod: the usual one, unless that is in use. */
export async function openSunstone(api: Api, pod: Address): Promise<Opened> {
  const { name, namespace = "default" } = pod;
  const way = api.portForward;
  const server = createServer((socket) => {
    // A browser breaks connections off, and opens others.
    socket.on("error", () => socket.destroy());
    way.portForward(namespace, name, [port], socket, null, socket).then(
      (opened: Tunnel | (() => Tunnel | null)) => {
        const tunnel = typeof opened === "function" ? opened() : opened;
        if (tunnel === null) return;
        tunnel.onclose = () => socket.end();
        socket.on("close", () => {
          tunnel.close();
        });
      },
      () => socket.destroy(),
    );
  });
  const listening = (wanted: number) => once(server.listen(wanted, "127.0.0.1"), "listening");
  await listening(port).catch(() => listening(0));
  const { port: own } = server.address() as AddressInfo;
  return { address: `http://localhost:${own}/fireedge/sunstone`, close: () => server.close() };
}

/** How the first user logs in to Sunstone. */
export function loginText(address: string, password: string): string {
  return `Sunstone   ${address}\nUser       oneadmin\nPassword   ${password}\n`;
}
