import { portTable } from "../../daemons";
import { nearestName } from "../../util";
import type { Problems, Violation } from "../../validation";

/** Node ports as a user gives them, and the cluster's range. */
interface NodePorts {
  readonly type: string;
  readonly nodePorts: Readonly<Record<string, number>>;
  readonly nodePortRange: string;
}

/** Checks names, numbers and the range that they must lie in. */
export function checkNodePorts(problems: Problems, given: NodePorts): void {
  const { type, nodePorts, nodePortRange } = given;
  if (type === "ClusterIP" && Object.keys(nodePorts).length > 0) {
    problems.add(
      "expose.nodePorts",
      nodePorts,
      'have no effect with expose.type "ClusterIP"; leave them out, or use "NodePort" or "LoadBalancer".',
    );
  }
  problems.check("expose.nodePortRange", nodePortRange, (range) => {
    const { first, last } = limits(range);
    return /^[0-9]+-[0-9]+$/.test(range) && first >= 1 && first <= last && last <= 65535
      ? undefined
      : 'is not a range; write first and last port such as "30000-32767".';
  });
  const taken = new Set<number>();
  for (const [name, port] of Object.entries(nodePorts)) {
    problems.check(
      `expose.nodePorts.${name}`,
      port,
      (value) =>
        nameViolation(name, value) ??
        (value === 0
          ? undefined
          : (rangeViolation(value, nodePortRange) ??
            (taken.has(value) ? "is given twice; choose another node port." : undefined))),
    );
    taken.add(port);
  }
}

/** Reason why monitord's port can't be a node port too, as hypervisors need it; undefined if it can. */
export function nodePortViolation(port: number, given: NodePorts): Violation | undefined {
  const { nodePorts, nodePortRange } = given;
  if (rangeViolation(port, nodePortRange) !== undefined) {
    return `can't be a node port (${nodePortRange}), and hypervisors connect to the port that monitord has; write \`monitorPort: ${Number(nodePortRange.split("-")[0]) + 1124}\`, or use expose.type "LoadBalancer".`;
  }
  const owner = Object.entries(nodePorts).find(([, taken]) => taken === port);
  return owner && `is given to "${owner[0]}" by expose.nodePorts; choose another one.`;
}

function nameViolation(name: string, port: number): Violation | undefined {
  const names = portTable
    .filter(({ monitoring, secures }) => monitoring !== true && secures === undefined)
    .map((port) => port.name);
  if (names.includes(name)) return undefined;
  const meant = /^(https?|web|ui|sunstone)$/i.test(name) ? "fireedge" : nearestName(name, names);
  return meant === undefined
    ? `is for a port that isn't there; the names are ${names.join(", ")}, and monitoring has monitorPort.`
    : `is for a port that isn't there; write \`${meant}: ${port}\`.`;
}

function rangeViolation(port: number, range: string): Violation | undefined {
  const { first, last } = limits(range);
  // As people number them: 30443 for 443.
  const near = first + (port % 1000);
  return Number.isInteger(port) && port >= first && port <= last
    ? undefined
    : `is outside the node port range ${range}; ${near >= first && near <= last ? `write ${near}, or ` : ""}choose a whole number in it.`;
}

function limits(range: string): { first: number; last: number } {
  const [first = 0, last = 0] = range.split("-").map(Number);
  return { first, last };
}
