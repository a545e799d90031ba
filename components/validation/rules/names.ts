import { createHash } from "node:crypto";
import { distance } from "fastest-levenshtein";
import { comparable } from "../../util";
import { hostsIn } from "../hints/hostList";
import { yamlLine } from "../hints/yamlLine";
import type { Rule } from "../problems";
import { bareAddress, isDnsName } from "./addresses";
import { kindName, specialKind } from "./cidrRanges";

const dnsLabel = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/;
const qualifiedName = /^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$/;

export const dnsLabelRule: Rule<string> = (value) =>
  value.length <= 63 && dnsLabel.test(value)
    ? undefined
    : `is not a Kubernetes name; ${plainNameOf(value)}use at most 63 lower-case letters, digits and hyphens, with a letter or digit at both ends.`;

/** A name that Kubernetes takes, near to one that it doesn't, as the beginning of an advice. */
function plainNameOf(value: string): string {
  const name = value
    .toLowerCase()
    .replaceAll("ß", "ss")
    .normalize("NFD")
    .replaceAll(/\p{M}/gu, "")
    .replaceAll(/[^a-z\d]+/g, "-")
    .replaceAll(/^[-\d]+|-+$/g, "");
  const isAdvice = name !== value && name.length >= 2 && name.length <= 42;
  return isAdvice ? `write "${name}", or ` : "";
}

export const objectNameRule: Rule<string> = (value) =>
  isObjectName(value)
    ? undefined
    : `is not the name of a Kubernetes object; ${/^\W*$/.test(value) ? "leave it out, or " : plainNameOf(value)}use at most 253 lower-case letters, digits, hyphens and dots.`;

function isObjectName(value: string): boolean {
  return value.length <= 253 && value.split(".").every((part) => dnsLabel.test(part));
}

export const dnsDomainRule: Rule<string> = (value) =>
  isDnsName(value) && value === value.toLowerCase()
    ? undefined
    : 'is not a DNS domain; write one in lower case such as "cluster.local".';

// The Job of the hypervisors has "-hypervisors-" and 8 characters behind it, and its name is a label of at most 63; a
// Service's name begins with a letter.
export const componentNameRule: Rule<string> = (value) =>
  value.length <= 42 && dnsLabel.test(value) && /^[a-z]/.test(value)
    ? undefined
    : `can't name the StatefulSet, its Services and its Job; ${plainNameOf(value)}use at most 42 lower-case letters, digits and hyphens, with a letter first and a letter or digit last.`;

/** The name of a front-end's object, such as "one-backup". If it would be too long, it is cut, and a digest keeps it unique. */
export function nameOfAtMost(length: number, frontEnd: string, part: string): string {
  const whole = `${frontEnd}-${part}`;
  if (whole.length <= length) return whole;
  const digest = createHash("sha256").update(frontEnd).digest("hex").slice(0, 6);
  const end = `-${digest}-${part}`;
  return `${frontEnd.slice(0, length - end.length)}${end}`;
}

/** Keys of labels, node selectors and tolerations: an optional domain, "/", and a name. */
export const labelKeyRule: Rule<string> = (value) =>
  isQualified(value)
    ? undefined
    : `is not a key that Kubernetes takes; ${keyMeant(value)}use up to 63 letters, digits, "-", "_" and ".", with a letter or digit at both ends, and a domain with "/" before them if you like.`;

function keyMeant(value: string): string {
  const meant = value.trim().replaceAll(/[^A-Za-z0-9._/-]+/g, "-");
  return meant !== value && isQualified(meant) ? `write "${meant}", or another name: ` : "";
}

/** Keys of annotations: as those of labels, with capitals in the domain. */
export const annotationKeyRule: Rule<string> = (value) => labelKeyRule(value.toLowerCase());

/** `loadBalancerClass` of a Service. */
export const classRule: Rule<string> = (value) =>
  isQualified(value)
    ? undefined
    : 'is not a class of load balancers; write the name that its controller documents, such as "service.k8s.aws/nlb".';

function isQualified(value: string): boolean {
  const [name = "", domain, ...rest] = value.split("/").reverse();
  const isDomainRight = domain === undefined || isObjectName(domain);
  return rest.length === 0 && isDomainRight && name.length <= 63 && qualifiedName.test(name);
}

export const labelValueRule: Rule<string> = (value) =>
  value === "" || (value.length <= 63 && qualifiedName.test(value))
    ? undefined
    : `is not a value that a label takes; ${labelMeant(value)}use at most 63 letters, digits, "-", "_" and ".", with a letter or digit at both ends, or put it into an annotation.`;

function labelMeant(value: string): string {
  const meant = value
    .replaceAll(/^[^A-Za-z0-9]+|[^A-Za-z0-9]+$/g, "")
    .replaceAll(/[^A-Za-z0-9._-]+/g, "-");
  return qualifiedName.test(meant) && meant.length <= 63 ? `write "${meant}", or ` : "";
}

/** A user of a machine. */
export const userNameRule: Rule<string> = (value) =>
  /^[A-Za-z_][A-Za-z0-9._-]{0,31}$/.test(value)
    ? undefined
    : "is not the name of a user; use at most 32 letters, digits, dots, hyphens and underscores.";

/** Characters that oned refuses in names of objects. */
const forbiddenInNames = /[&|:\\";/'#{}$<>\t\n\v\f\r]/;
const mostNameBytes = 128;

/** Drivers that OpenNebula brings, for monitoring and for virtualization. */
export const packagedDrivers: readonly string[] = ["kvm", "qemu", "lxc"];

/** True if oned takes the text as the name of an object. It counts bytes. */
export function isOpenNebulaName(text: string): boolean {
  return text !== "" && !forbiddenInNames.test(text) && Buffer.byteLength(text) <= mostNameBytes;
}

/** Name of a host: oned is stricter with it than with the others. */
export const hostNameRule: Rule<string> = (value) => {
  if (/^[A-Za-z0-9][A-Za-z0-9._-]{0,61}[A-Za-z0-9]$/.test(value)) {
    const kind = specialKind(value);
    // Other hypervisors and the consoles connect to the name too, so an address beside it doesn't help.
    return (
      kind &&
      `is ${kindName(kind)}, and front-end and other hypervisors connect to the host by its name; give a name or address that they reach.`
    );
  }
  const all = hostsIn(value);
  if (all.length > 1) {
    const entries = all.map((one) => yamlLine(one)).join(", ");
    return `stands for several hosts; write an entry for each: \`${entries}\`.`;
  }
  const bare = bareAddress(value);
  return bare !== undefined
    ? `is more than the name of a host; write ${JSON.stringify(bare)}.`
    : `is not a name that OpenNebula gives to a host; ${plainNameOf(value)}use 2 to 63 letters, digits, dots, hyphens and underscores, with a letter or digit at both ends.`;
};

export const clusterNameRule: Rule<string> = (value) =>
  isOpenNebulaName(value) && value === value.trim()
    ? undefined
    : `is not the name of an OpenNebula cluster; use at most ${mostNameBytes} bytes without any of & | : \\ " ; / ' # { } $ < >.`;

export const networkRule: Rule<string> = (value) =>
  isOpenNebulaName(value) && value === value.trim()
    ? undefined
    : `is not a virtual network of OpenNebula; give its id, or its name of at most ${mostNameBytes} bytes without any of & | : \\ " ; / ' # { } $ < >.`;

/** A time zone that OpenNebula's daemons and Kubernetes know. Their names are files, so capitals count. */
export const timeZoneRule: Rule<string> = (value) => {
  const known = knownZone(value);
  if (known === undefined) {
    const meant = zoneMeant(value);
    return meant === undefined
      ? 'is not a time zone; give the IANA name of one, such as "Europe/Berlin" or "America/New_York".'
      : `is not a time zone; write "${meant}".`;
  }
  const isSpelledSo = known === value || known.toLowerCase() !== value.toLowerCase();
  return isSpelledSo && /^[A-Z]/.test(value) && !/\/[a-z]/.test(value)
    ? undefined
    : `has other capitals than the time zone; write ${isSpelledSo ? 'them as in "Europe/Berlin"' : JSON.stringify(known)}.`;
};

const shortZones: Readonly<Record<string, string>> = {
  ...{ mez: "Europe/Berlin", mesz: "Europe/Berlin", cest: "Europe/Berlin", bst: "Europe/London" },
  ...{ ist: "Asia/Kolkata", jst: "Asia/Tokyo", edt: "America/New_York", cst: "America/Chicago" },
  ...{ cdt: "America/Chicago", mdt: "America/Denver", pst: "America/Los_Angeles" },
  ...{ pdt: "America/Los_Angeles", aest: "Australia/Sydney" },
};

/** The zone of a city, or with a mistyped name. */
function zoneMeant(value: string): string | undefined {
  const zones = Intl.supportedValuesOf("timeZone");
  const plain = comparable(value);
  const short = shortZones[plain];
  if (short !== undefined) return short;
  const [, sign, hours] = /^(?:UTC|GMT)([+-])0?(\d{1,2})(?::?00)?$/i.exec(value) ?? [];
  // The names of these zones count the other way round.
  if (hours !== undefined) return `Etc/GMT${sign === "+" ? "-" : "+"}${hours}`;
  const city = (zone: string): string => comparable(zone.split("/").at(-1) ?? "");
  return (
    zones.find((zone) => comparable(zone) === plain || city(zone) === plain) ??
    zones.find((zone) => distance(comparable(zone), plain) <= 2 && city(zone)[0] === city(value)[0])
  );
}

// ICU takes short names of its own, such as PST. Kubernetes and the C library know no others than these.
const shortNames = "CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET".split(" ");

/** The name that ICU has for a zone, which may have several; undefined if it knows none. Offsets have no name. */
function knownZone(name: string): string | undefined {
  const isForeign = name.length === 3 && !shortNames.includes(name.toUpperCase());
  if (!/^[A-Za-z]/.test(name) || isForeign) return undefined;
  try {
    return new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions().timeZone;
  } catch {
    return undefined;
  }
}
