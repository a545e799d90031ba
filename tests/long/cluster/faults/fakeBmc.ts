import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "./kvmHost";

const root = "/redfish/v1/Systems";

/** Waits until the front-end has matched the BMCs of this many hosts. Until then, their VMs don't fail over. */
export function waitForFencingTests(
  hostCount: number,
  readHostPool: () => Promise<string>,
): Promise<void> {
  const areTested = async (): Promise<boolean> =>
    (await readHostPool()).split("<POWER_TRIED>").length > hostCount;
  return eventually("all fencing devices were tested", areTested, 600, 2000);
}

/** A fake Redfish BMC that reports and switches off the power of all test hosts. */
export class FakeBmc {
  private readonly http = createServer(
    (request, response) => void this.handleRequest(request, response),
  );

  constructor(private readonly servers: ReadonlyMap<string, KvmHost>) {}

  /** Listens at an address that pods can reach, and returns the URL. */
  async listen(address: string): Promise<string> {
    await new Promise<void>((resolve) => this.http.listen(0, address, resolve));
    return `http://${address}:${(this.http.address() as AddressInfo).port}`;
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.http.close(resolve));
    this.http.closeAllConnections();
    await closed;
  }

  private async handleRequest(
    { method, url }: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const respond = (content: object): void => {
      response.end(JSON.stringify(content));
    };
    if (url === root) {
      respond({
        Members: [...this.servers.keys()].map((name) => ({ "@odata.id": `${root}/${name}` })),
      });
      return;
    }
    const server = requireInitialized(this.servers.get(url?.split("/")[4] ?? ""));
    if (!server.hasBmc) {
      response.destroy();
      return;
    }
    if (method === "POST") await server.powerOff();
    respond({ PowerState: server.isOn ? "On" : "Off", UUID: server.uuid });
  }
}
