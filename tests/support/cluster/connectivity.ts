import { once } from "node:events";
import { connect } from "node:net";
import type * as automation from "@pulumi/pulumi/automation";
import { execInPod } from "../kubernetes/kubectl";

/** Returns true if a TCP port accepts connections. */
export async function isPortOpen(host: string, port: number, seconds = 10): Promise<boolean> {
  const socket = connect({ host, port });
  const connected = once(socket, "connect", { signal: AbortSignal.timeout(seconds * 1000) });
  const isOpen = await connected.then(Boolean, () => false);
  socket.destroy();
  return isOpen;
}

/** Returns a stack output, and throws unless it is a string. */
export function getStringOutput(outputs: automation.OutputMap, name: string): string {
  const value: unknown = outputs[name]?.value;
  if (typeof value !== "string") throw new Error(`The stack has no output ${name}.`);
  return value;
}

/** Runs a script as oneadmin in the oned container, and returns its stdout. */
export function execAsOneadmin(name: string, script: string): Promise<string> {
  return execInPod({ namespace: name, pod: `${name}-0`, container: "oned" }, script);
}
