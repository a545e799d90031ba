import { portTable } from "../../daemons";
import { findNearestName } from "../../util";
import type { Problems, Violation } from "../../validation";

interface NodePortSettings {
  readonly type: string;
  readonly nodePorts: Readonly<Record<string, number>>;
  readonly nodePortRange: string;
}

/** Validates the names and numbers in `expose.nodePorts`, and `expose.nodePortRange`. */
export function checkNodePorts(problems: Problems, settings: NodePortSettings): void {
  const { type, nodePorts, nodePortRange } = settings;
  if (type === "ClusterIP" && Object.keys(nodePorts).length > 0) {
    const violation =
      'has no effect with expose.type "ClusterIP". Omit it, or use "NodePort" or "LoadBalancer".';
    problems.add("expose.nodePorts", nodePorts, violation, "Conflict");
  }
  problems.check("expose.nodePortRange", nodePortRange, (range) => {
    const { first, last } = parseRange(range);
    return /^[0-9]+-[0-9]+$/.test(range) && first >= 1 && first <= last && last <= 65535
      ? undefined
      : 'must be a port range, such as "30000-32767".';
  });
  const taken = new Set<number>();
  for (const [name, port] of Object.entries(nodePorts)) {
    const path = `expose.nodePorts.${name}`;
    const nameViolation = checkPortName(name, port);
    const rangeViolation = port === 0 ? undefined : checkPortRange(port, nodePortRange);
    if (nameViolation) problems.add(path, port, nameViolation, "UnknownProperty");
    else if (rangeViolation) problems.add(path, port, rangeViolation, "OutOfRange");
    else if (port !== 0 && taken.has(port)) {
      problems.add(path, port, "is used twice. Choose another node port.", "Duplicate");
    }
    taken.add(port);
  }
}

/** Checks that `monitorPort` is also a valid node port, because hypervisors connect to monitord's port number. */
export function checkMonitorNodePort(
  port: number,
  settings: NodePortSettings,
): Violation | undefined {
  const { nodePorts, nodePortRange } = settings;
  if (checkPortRange(port, nodePortRange) !== undefined) {
    return `must be in the node port range (${nodePortRange}), because hypervisors connect to monitord's port number. Set \`monitorPort: ${parseRange(nodePortRange).first + 1124}\`, or use expose.type "LoadBalancer".`;
  }
  const owner = Object.entries(nodePorts).find(([, taken]) => taken === port);
  return (
    owner && `is already assigned to "${owner[0]}" in \`expose.nodePorts\`. Choose another port.`
  );
}

function checkPortName(name: string, port: number): Violation | undefined {
  const names = portTable
    .filter(({ monitoring, secures }) => monitoring !== true && secures === undefined)
    .map((port) => port.name);
  if (names.includes(name)) return undefined;
  const suggestion = /^(https?|web|ui|sunstone)$/i.test(name)
    ? "fireedge"
    : findNearestName(name, names);
  return suggestion === undefined
    ? `is set for an unknown port. Valid names are ${names.join(", ")}. For monitoring, use \`monitorPort\`.`
    : `is set for an unknown port. Use \`${suggestion}: ${port}\`.`;
}

function checkPortRange(port: number, range: string): Violation | undefined {
  const { first, last } = parseRange(range);
  // Suggest a node port that ends in the same digits, by the common convention of 30443 for 443.
  const example = first + (Math.trunc(port) % 1000);
  return Number.isInteger(port) && port >= first && port <= last
    ? undefined
    : `must be an integer in the node port range ${range}${example >= first && example <= last ? `, such as ${example}` : ""}.`;
}

function parseRange(range: string): { first: number; last: number } {
  const [first = 0, last = 0] = range.split("-").map(Number);
  return { first, last };
}
