import { createSocket } from "node:dgram";
import { MonitoringProxy } from "../hosts/monitoringProxy";
import { eventually } from "../util/eventually";

const monitorPort = 4124;

/**
 * Datagrams from one source port, as a host sends them. Such a flow stays with a lost leader unless its conntrack entry is
 * removed.
 */
export class MonitoringTraffic {
  private readonly socket = createSocket("udp4");
  private readonly timer: NodeJS.Timeout;
  private message = "PROBE";

  constructor(address: string) {
    this.timer = setInterval(() => {
      // A Service without endpoints rejects datagrams.
      this.socket.send(this.message, monitorPort, address, () => undefined);
    }, 500);
  }

  /** Waits until a pod has received a datagram that is sent from now on. */
  async waitForArrival(namespace: string, pod: string, seconds: number): Promise<void> {
    const proxy = new MonitoringProxy({ namespace, pod, container: "oned" });
    [this.message = ""] = await proxy.createProbes(1);
    const hasArrived = async (): Promise<boolean> => (await proxy.listArrivedProbes()).length > 0;
    await eventually(`UDP monitoring reaches ${pod}`, hasArrived, seconds, 1000);
  }

  stop(): void {
    clearInterval(this.timer);
    this.socket.close();
  }
}
