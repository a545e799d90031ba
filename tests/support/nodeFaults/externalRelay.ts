import type { Cleanup } from "../mocha/cleanup";
import { eventually } from "../util/eventually";

/**
 * Starts a host outside the cluster that relays API calls and UDP monitoring to a load balancer's address, and returns the
 * host's address. If the tests run on a node, that node's kube-proxy would hide a failure of the load balancer.
 */
export async function startExternalRelay(remains: Cleanup, target: string): Promise<string> {
  const host = await remains.addExternalHost(false);
  const relays = [
    [
      "-T",
      "60",
      "TCP4-LISTEN:2633,fork,reuseaddr,backlog=128",
      `TCP4:${target}:2633,connect-timeout=10`,
    ],
    // One socket sends all datagrams, as a monitoring agent does.
    ["-u", "UDP4-RECV:4124", `UDP4-SENDTO:${target}:4124`],
  ];
  // A full pipe would block the relay, which reports each failed connection.
  for (const args of relays) host.spawn("socat", ...args).stderr.resume();
  const isListening = async () =>
    (await host.listUnreachablePorts(host.address, [2633])).length === 0;
  await eventually("the relay listens", isListening);
  return host.address;
}
