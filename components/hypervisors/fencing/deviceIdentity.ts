import { imageTable } from "../../util";
import { withoutFinalDot } from "../../validation";
import type { PowerControl } from "./deviceSettings";

/** Server that a power control switches, as far as the text tells. */
interface ServerPlace {
  readonly address: string;
  readonly port: string;
  /** What chooses one of several servers there, such as outlets. */
  readonly choice: Readonly<Record<string, readonly string[]>>;
}

/** What is known of power controls. docker/caretaker/recovery/place.rb reads it too, and also compares the addresses behind names. */
interface Controls {
  /** Ports of SSH, Telnet, HTTP, SNMP, HTTPS and IPMI, so that they lead to one controller. */
  readonly ports: readonly string[];
  /** Agents of a management controller, which has one server: they take no notice of `plug`. */
  readonly ofOneServer: string;
  /** Options that say the same, by the name that they have here. */
  readonly same: Readonly<Record<string, string>>;
  /** Options that choose a server. All others, such as logins and times, don't. */
  readonly choosing: readonly string[];
}

const known = imageTable("caretaker/recovery/controls.json") as Controls;
const ofOneServer = new RegExp(`^${known.ofOneServer}$`);

/** True if both power controls switch the same server, or may do so. */
export function isSameServer(one: PowerControl, other: PowerControl): boolean {
  const [first, second] = [placeOf(one), placeOf(other)];
  if (first === undefined || second === undefined) return false;
  return (
    first.address === second.address &&
    first.port === second.port &&
    Object.entries(first.choice).every(([key, values]) => {
      const others = second.choice[key];
      return others === undefined || values.some((value) => others.includes(value));
    })
  );
}

/** Undefined while the address isn't known. */
function placeOf(control: PowerControl): ServerPlace | undefined {
  const { redfish, ipmi, agent, system } = control;
  if (typeof redfish === "string") {
    if (!URL.canParse(redfish)) return undefined;
    const { hostname, port } = new URL(redfish);
    return place(hostname, port, system === undefined ? {} : { system });
  }
  if (typeof ipmi === "string") return place(ipmi, "", {});
  return agent === undefined ? undefined : placeOfAgent(agent, control.options ?? {});
}

function placeOfAgent(agent: string, given: object): ServerPlace | undefined {
  const options = textsOf(given);
  if (options === undefined) return undefined;
  const isByPlug = /^(1|yes|on|true)$/i.test(options["port_as_ip"] ?? "");
  const address = (isByPlug ? options["plug"] : options["ip"]) ?? agent;
  const ignored = isByPlug || ofOneServer.test(agent) ? "plug" : "";
  const choice = Object.entries(options).filter(
    ([key]) => [...known.choosing, "switch"].includes(key) && key !== ignored,
  );
  return place(address, options["ipport"] ?? "", Object.fromEntries(choice));
}

/** Options by one name for each; undefined while one isn't known. */
function textsOf(given: object): Readonly<Record<string, string>> | undefined {
  const texts: Record<string, string> = {};
  for (const [key, value] of Object.entries(given) as [string, unknown][]) {
    if (typeof value !== "string" && typeof value !== "number") return undefined;
    const name = key.replaceAll("-", "_");
    texts[known.same[name] ?? name] = String(value);
  }
  return texts;
}

function place(
  address: string,
  port: string,
  { plug, system, switch: number = "1", ...others }: Record<string, string>,
): ServerPlace {
  const lists = Object.entries(others).map(([key, value]) => [key, [canonical(value)]] as const);
  return {
    address: canonicalAddress(address),
    port: known.ports.includes(port) ? "" : port,
    choice: {
      ...Object.fromEntries(lists),
      ...(plug !== undefined && { plug: outlets(plug, number) }),
      ...(system !== undefined && { system: [canonical(lastPart(system))] }),
    },
  };
}

/** Outlets as "switch:outlet". An agent takes several for a server with two power supplies. */
function outlets(plug: string, number: string): string[] {
  return plug.split(",").map((each) => {
    const [outlet = "", of = number] = /^\s*\d+:\d+\s*$/.test(each)
      ? each.split(":").reverse()
      : [each];
    return `${canonical(of)}:${canonical(outlet)}`;
  });
}

function lastPart(path: string): string {
  return path.replace(/\/+$/, "").replace(/^.*\//, "");
}

function canonical(text: string): string {
  return text
    .trim()
    .toLowerCase()
    .replace(/^0+(?=\d+$)/, "");
}

/** The name or address in one form for all ways to write it, which the parser of URLs knows. */
export function canonicalAddress(text: string): string {
  const name = withoutFinalDot(text.trim().toLowerCase());
  const url = `http://${name.includes(":") && !name.startsWith("[") ? `[${name}]` : name}`;
  return URL.canParse(url) ? withoutFinalDot(new URL(url).hostname) : name;
}
