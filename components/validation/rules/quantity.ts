import type { Rule, Violation } from "../problems";

// Kubernetes' own grammar: sign, digits with at most one point, and one of three kinds of suffix.
const form = /^([+-]?)([0-9]+(?:\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]+)?$/;

const factors: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** The number that a Kubernetes quantity stands for, such as bytes or cores; NaN if the text isn't a quantity. */
export function amountOf(quantity: string): number {
  const [, sign, digits = "NaN", suffix = ""] = form.exec(quantity) ?? [];
  const factor = /^[eE][+-]?[0-9]/.test(suffix) ? Number(`1${suffix}`) : (factors[suffix] ?? 1);
  return Number(digits) * factor * (sign === "-" ? -1 : 1);
}

const smallestVolume = "100Mi";

/** The size that somebody writes with "GB", a space or a comma. */
function sizeMeant(value: string): string {
  const plain = value.replaceAll(/\s/g, "").replace(",", ".");
  const [, meant = ""] = /^([0-9.]+[KMGTP]i?)(B|bytes?|o|octets?)?$/i.exec(plain) ?? [];
  return meant.replace(/[a-z]/i, (unit) => unit.toUpperCase());
}

/** A size of a volume. */
export const sizeRule: Rule<string> = (value) => {
  const bytes = amountOf(value);
  if (Number.isNaN(bytes) || bytes <= 0) {
    const written = sizeMeant(value);
    return amountOf(written) > 0
      ? `is not written as Kubernetes writes a size; write "${written}".`
      : 'is not a size; write a Kubernetes quantity of bytes such as "20Gi".';
  }
  if (bytes < 1) {
    return 'is less than a byte: "m" means thousandths; write megabytes as "M" or "Mi".';
  }
  if (bytes >= amountOf(smallestVolume)) return undefined;
  const meant = /^\d+$/.test(value) && bytes < 100_000 ? `${value}Gi` : "20Gi";
  return `is ${bytes} bytes, too few for a volume of OpenNebula; give ${smallestVolume} or more, with its unit, such as "${meant}".`;
};

/** An amount of memory, CPU or another resource that a container asks for or is limited to. */
export function resourceRule(resource: string): Rule<string> {
  return (value) => {
    const amount = amountOf(value);
    if (Number.isNaN(amount)) {
      const [, cores] = /^([\d.,]+) ?(?:v?cpus?|cores?|kerne?|c[oœ]eurs?)$/i.exec(value) ?? [];
      const written = cores?.replace(",", ".") ?? sizeMeant(value);
      if (amountOf(written) > 0) return `is not a quantity; write "${written}".`;
      return 'is not a quantity; write one as Kubernetes does, such as "500m" of cpu or "512Mi" of memory.';
    }
    if (amount < 0) return "is negative; give zero or more.";
    return /^(memory|ephemeral-storage|hugepages-)/.test(resource)
      ? bytesViolation(value, amount)
      : coresViolation(resource, value);
  };
}

function bytesViolation(value: string, bytes: number): Violation | undefined {
  if (/[num]$/.test(value)) {
    return `asks for thousandths of a byte; write "${value.slice(0, -1)}Mi" for megabytes.`;
  }
  return bytes > 0 && bytes < 2 ** 20
    ? `is ${bytes} bytes, in which no process runs; write "${bytes}${bytes >= 64 ? "Mi" : "Gi"}", with its unit.`
    : undefined;
}

// No container needs 100 cores, so three digits or more probably mean thousandths.
function coresViolation(resource: string, value: string): Violation | undefined {
  return resource === "cpu" && /^[0-9]{3,}$/.test(value)
    ? `is a number of whole cores; write "${value}m" for thousandths of a core.`
    : undefined;
}

/** A whole number within bounds: what it is, as the sentence begins, and what it counts, unless nothing. */
export function wholeNumberRule(
  what: string,
  least: number,
  most: number,
  unit?: string,
): Rule<number> {
  const number = unit === undefined ? "a whole number" : `a whole number of ${unit}`;
  return (value) =>
    Number.isInteger(value) && value >= least && value <= most
      ? undefined
      : `is not ${what}; give ${number} from ${least} to ${most}.`;
}
