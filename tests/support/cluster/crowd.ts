// The process of `Strangers`: keeps idle and slow connections open, and reopens each one that is closed.
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import tls from "node:tls";
import { type PortName, portNames, publishedPorts, takesTls } from "./strangers";

const [host, count, isTls] = process.argv.slice(2);

/** What a stranger sends at once, and what it then sends one character at a time. */
type Script = readonly [first: string, slowly: string];

const idle: Script = ["", ""];
/** The second has the header of a TLS record of 512 bytes. */
const stalledHandshakes: readonly Script[] = [idle, ["\x16\x03\x01\x02\x00", "\x01".repeat(200)]];

function listScripts(name: PortName): readonly Script[] {
  if (name === "ssh") {
    return [idle, ["", "SSH-2.0-".padEnd(200, "x")], ["SSH-2.0-stranger\r\n", ""]];
  }
  if (name === "grpc") {
    return [
      idle,
      ["", "PRI * HTTP/2.0\r\n\r\n"],
      ["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0", ""],
    ];
  }
  const path = {
    oned: "/RPC2",
    fireedge: "/fireedge/api/auth",
    oneflow: "/service_template",
    onegate: "/vm",
  }[name];
  const type = name === "oned" ? "text/xml" : "application/json";
  const head = (length: number) =>
    `POST ${path} HTTP/1.1\r\nHost: one\r\nContent-Type: ${type}\r\nContent-Length: ${length}\r\n\r\n`;
  const body = " ".repeat(200);
  return [idle, ["", head(0)], [head(1000), body], [head(90_000) + " ".repeat(20_000), body]];
}

function open(name: PortName, script: Script, speaksTls: boolean): void {
  const options = { host, port: publishedPorts[name] };
  const socket = speaksTls
    ? tls.connect({ ...options, rejectUnauthorized: false })
    : connect(options);
  const rest = script[1].split("");
  socket.write(script[0], "latin1");
  socket.resume().on("error", () => undefined);
  const timer = setInterval(() => {
    const character = socket.connecting ? undefined : rest.shift();
    if (character !== undefined) socket.write(character);
  }, 3000);
  socket.on("close", () => {
    clearInterval(timer);
    setTimeout(open, 1000, name, script, speaksTls);
  });
}

async function fill(name: PortName): Promise<void> {
  const hasTls = isTls === "true" && takesTls(name);
  for (let number = 0; number < Number(count); number++) {
    // Handshakes cost this process as much CPU as the proxy, so most strangers stall in theirs.
    const isStalled = hasTls && number % 7 !== 0;
    const scripts = isStalled ? stalledHandshakes : listScripts(name);
    open(name, scripts[number % scripts.length] ?? idle, hasTls && !isStalled);
    if (number % 10 === 0) await sleep(50);
  }
}

process.on("disconnect", () => process.exit());
void Promise.all(portNames.map((name) => fill(name))).then(() => process.send?.("connected"));
