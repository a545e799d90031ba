import { createSocket } from "node:dgram";
import { connect } from "node:net";
import type { SimulationSettings } from "../support/hosts/monitoringSimulation";
import { hostMessages, type MonitorMessage, encodeMonitorMessage } from "./monitorMessages";

// Sends the monitoring messages of many hypervisors, and prints a line for each message: sequence number, host, type
// and timestamp in milliseconds. Unless `areHosts` is set, the sequence number is sent as the host ID. The monitor
// daemon logs each unknown ID, so a number that is missing from its log identifies a lost message.

const settings = JSON.parse(process.argv[2] ?? "{}") as Required<SimulationSettings>;
const { address, port, hosts, seconds, factor, firstNumber, areHosts } = settings;
let sequence = firstNumber;

function logMessage(host: number, type: string, failure = ""): void {
  process.stdout.write(`${sequence} ${host} ${type} ${Date.now()}${failure}\n`);
}

/**
 * Sends a message periodically, starting at an offset that differs for each host. Real hosts send all messages at
 * startup, so with `areHosts` the offset is at most 30 seconds.
 */
function repeat(host: number, message: MonitorMessage, send: (text: string) => void): void {
  const period = (message.seconds * 1000) / factor;
  const spread = areHosts ? Math.min(period, 30_000) : period;
  const report = (): void => {
    sequence++;
    logMessage(host, message.type);
    const sender = areHosts ? host : sequence;
    send(encodeMonitorMessage(message.type, sender, message.payload(sender)));
  };
  setTimeout(
    () => {
      report();
      setInterval(report, period);
    },
    (spread * host) / hosts,
  );
}

for (let host = 0; host < hosts; host++) {
  const socket = createSocket("udp4");
  for (const message of hostMessages) {
    repeat(host, message, (text) => {
      if (message.protocol === "UDP") socket.send(text, port, address);
      else sendOverTcp(text);
    });
  }
}

function sendOverTcp(text: string): void {
  const current = sequence;
  const socket = connect({ host: address, port, timeout: 5000 });
  const onFailure = (): void => {
    process.stdout.write(`${current} failed\n`);
    socket.destroy();
  };
  socket
    .on("connect", () => socket.end(text))
    .on("error", onFailure)
    .on("timeout", onFailure);
}

setTimeout(() => process.exit(0), seconds * 1000);
