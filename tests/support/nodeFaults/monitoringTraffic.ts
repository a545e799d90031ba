import { createSocket } from "node:dgram";
import { encodeMonitorMessage } from "../../outside-host/monitorMessages";
import { firstSequenceNumber } from "../hosts/monitoringSimulation";
import { eventually } from "../image/docker";
import { execInPod } from "../kubernetes/kubectl";

const monitorPort = 4124;

/**
 * UDP beacons from one source port, as a host sends them. Such a flow stays with a lost leader unless its conntrack entry is
 * removed. Each beacon names another unknown host, which the monitor daemon logs.
 */
export class MonitoringTraffic {
  private readonly socket = createSocket("udp4");
  private readonly timer: NodeJS.Timeout;
  private host = firstSequenceNumber;

  constructor(address: string) {
    this.timer = setInterval(() => {
      const beacon = encodeMonitorMessage("BEACON_HOST", ++this.host, "");
      // A Service without endpoints rejects datagrams.
      this.socket.send(beacon, monitorPort, address, () => undefined);
    }, 500);
  }

  /** Waits until a pod has received a beacon that is sent from now on. */
  async waitForArrival(namespace: string, pod: string, seconds: number): Promise<void> {
    const sent = this.host;
    const place = { namespace, pod, container: "oned" };
    const hasArrived = async (): Promise<boolean> => {
      const log = await execInPod(place, "tail -n 100 /var/log/one/monitor.log");
      return [...log.matchAll(/unknown host (\d+)/g)].some(([, host]) => Number(host) > sent);
    };
    await eventually(`UDP monitoring reaches ${pod}`, hasArrived, seconds, 1000);
  }

  stop(): void {
    clearInterval(this.timer);
    this.socket.close();
  }
}
