import * as pulumi from "@pulumi/pulumi";
import { checkFields, isDnsName, type Problems, type Rule, urlRule } from "../../validation";

/** Way to switch a hypervisor off from outside: give one of `redfish`, `ipmi` and `agent`. */
export interface PowerControl {
  /** URL of its management controller (BMC) with Redfish, such as "https://kvm7-bmc.example.net". */
  redfish?: pulumi.Input<string>;
  /** DNS name or IP address of its management controller with IPMI 2.0. */
  ipmi?: pulumi.Input<string>;
  /** A program of the package fence-agents, such as "fence_apc" for a power switch. */
  agent?: string;
  /** Options of `agent`, by the names that its manual page lists for standard input, such as { ip: "192.0.2.9", plug: "7" }. */
  options?: Record<string, pulumi.Input<string>>;
  /** User who may switch the machine off. Default: `recovery.user`. */
  user?: pulumi.Input<string>;
  /** Password of that user, a secret. Default: `recovery.password`. */
  password?: pulumi.Input<string>;
  /** Number or name of the machine, where a controller with Redfish has several. Default: the only one. */
  system?: string;
  /**
   * Check the certificate of the controller with Redfish. Most controllers come with a self-signed certificate, which
   * this refuses. Default: true.
   */
  checkCertificate?: boolean;
  /**
   * Check that the controller belongs to this hypervisor, by the UUID that both know. Otherwise a wrong address would switch
   * off another server. Default: true.
   */
  checkServer?: boolean;
}

const ways = ["redfish", "ipmi", "agent"] as const;

/** Checks how a hypervisor is switched off. */
export function resolvePowerControl(
  problems: Problems,
  path: string,
  control: PowerControl,
): PowerControl {
  const given = ways.filter((way) => control[way] !== undefined);
  if (given.length !== 1) {
    const count =
      given.length === 0 ? "has no method" : `has several methods (${given.join(", ")})`;
    problems.addWithoutValue(path, `${count}; give one of redfish, ipmi and agent.`);
  }
  if (control.options !== undefined && control.agent === undefined) {
    problems.addWithoutValue(
      `${path}.options`,
      "belong to `agent`, which is missing; leave them out.",
    );
  }
  for (const key of Object.keys(control.options ?? {})) {
    problems.check(`${path}.options`, key, optionRule);
  }
  const fields = { checkCertificate: true, checkServer: true, ...control };
  const checked = checkFields<PowerControl>(problems, path, fields, {
    redfish: urlRule,
    ipmi: controllerRule,
    agent: agentRule,
    user: lineRule,
    password: { rule: lineRule, isSecret: true },
  });
  const { options } = control;
  if (options === undefined) return checked;
  // Some agents take passwords of their own among them.
  const rules = Object.keys(options).map(
    (key) => [key, { rule: lineRule, isSecret: true }] as const,
  );
  return {
    ...checked,
    options: checkFields(problems, `${path}.options`, options, Object.fromEntries(rules)),
  };
}

// A server that lost its network or its disks goes on, and its virtual machines would run twice.
const ofConnections =
  /^fence_(brocade|cisco_mds|compute|crosslink|evacuate|ifmib|mpath|sanbox2|scsi)$/;
const withoutState = /^fence_(ack_manual|dummy|heuristics_ping|kdump|ovh|rcd_serial|sbd)$/;
const instead =
  'give `redfish`, `ipmi`, or the agent of a power switch, such as "fence_apc_snmp", or use `recovery.lease`.';

const agentRule: Rule<string> = (value) => {
  if (!/^fence_[a-z0-9_]+$/.test(value)) {
    return 'is not a program of fence-agents; write its name, such as "fence_ipmilan".';
  }
  if (ofConnections.test(value)) {
    return `cuts a server off from its network or its disks, and leaves it on; ${instead}`;
  }
  return withoutState.test(value)
    ? `can't tell whether a server's power is off; ${instead}`
    : undefined;
};

const optionRule: Rule<string> = (value) =>
  /^[a-z][a-z0-9_-]*$/.test(value) && value !== "action"
    ? undefined
    : 'is not an option that an agent takes here; write one such as "ip" or "plug".';

const controllerRule: Rule<string> = (value) =>
  isDnsName(value) || /^[0-9a-fA-F.:]+$/.test(value)
    ? undefined
    : "is neither a DNS name nor an IP address; give one, without scheme and port.";

// Agents read one option a line.
export const lineRule: Rule<string> = (value) =>
  /^[^\p{Cc}]+$/u.test(value)
    ? undefined
    : "has control characters or is empty; give one line of text.";
