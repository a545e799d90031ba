import * as pulumi from "@pulumi/pulumi";
import { type Server, serverAt } from "../../network";
import { mapInput } from "../../validation";
import type { PowerControl } from "./deviceSettings";
import type { RecoveredSettings } from "./settings";

const bySnmp = /^fence_(emerson|ibmblade|intelmodular|ipdu|lindypdu|\w+_snmp)$/;
const byIpmi = /^fence_(idrac|ilo[345]|imm|ipmilan|ipmilanplus)$/;

/** SSH, Telnet and the web: what agents speak that neither know SNMP nor IPMI. */
const otherPorts = [22, 23, 80, 443];

/** The controllers and power switches that the front-end connects to when a hypervisor has died. */
export function powerServers({
  recovery,
  hypervisors = [],
}: RecoveredSettings): pulumi.Input<pulumi.Input<Server>[]> {
  if (recovery === undefined) return [];
  return mapInput(hypervisors, (hosts) =>
    hosts.flatMap(({ powerControl }) =>
      powerControl === undefined ? [] : serversOf(powerControl),
    ),
  );
}

function serversOf({ redfish, ipmi, agent = "", options = {} }: PowerControl) {
  if (redfish !== undefined) return [serverAt(redfish)];
  if (ipmi !== undefined) return [serverWith(ipmi, 623, "UDP")];
  const address = options["ip"] ?? options["ipaddr"];
  // Agents of a public cloud find it by themselves.
  if (address === undefined) return [serverWith("cloud", 443)];
  const port = options["ipport"];
  if (bySnmp.test(agent)) return [serverWith(address, port ?? 161, "UDP")];
  if (byIpmi.test(agent)) return [serverWith(address, port ?? 623, "UDP")];
  return (port === undefined ? otherPorts : [port]).map((each) => serverWith(address, each));
}

// Options of agents are secret, since some are passwords. An address isn't, and a NetworkPolicy shows it.
function serverWith(
  host: pulumi.Input<string>,
  port: pulumi.Input<string | number>,
  protocol?: "UDP",
): pulumi.Output<Server> {
  return pulumi.unsecret(
    pulumi.all([host, port]).apply(([name, number]) => ({
      host: name,
      port: Number(number),
      ...(protocol && { protocol }),
    })),
  );
}
