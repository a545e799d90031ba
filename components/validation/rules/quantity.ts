import type { Rule, Violation } from "../problems";

// The Kubernetes quantity grammar: a sign, a decimal number, and a decimal, binary or exponent suffix.
const quantityPattern =
  /^([+-]?)([0-9]+(?:\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]+)?$/;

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

/** Parses a Kubernetes quantity into a number, such as bytes or cores. Returns NaN if the string isn't a quantity. */
export function parseQuantity(quantity: string): number {
  const [, sign, digits = "NaN", suffix = ""] = quantityPattern.exec(quantity) ?? [];
  const factor = /^[eE][+-]?[0-9]/.test(suffix) ? Number(`1${suffix}`) : (factors[suffix] ?? 1);
  return Number(digits) * factor * (sign === "-" ? -1 : 1);
}

const minVolumeSize = "100Mi";

export const sizeRule: Rule<string> = (value) => {
  const bytes = parseQuantity(value);
  if (Number.isNaN(bytes) || bytes <= 0) {
    return 'is not a valid size. Use a Kubernetes quantity such as "20Gi".';
  }
  if (bytes < 1) {
    return 'is less than one byte, because "m" means milli. Use "M" or "Mi" for megabytes.';
  }
  if (bytes >= parseQuantity(minVolumeSize)) return undefined;
  const suggestion = /^\d+$/.test(value) && bytes < 100_000 ? `${value}Gi` : "20Gi";
  return `is only ${bytes} bytes. Use at least ${minVolumeSize} and include the unit, such as "${suggestion}".`;
};

/** Returns the rule for a container's request or limit of a resource such as "cpu" or "memory". */
export function resourceRule(resource: string): Rule<string> {
  return (value) => {
    const amount = parseQuantity(value);
    if (Number.isNaN(amount)) {
      return 'is not a Kubernetes quantity. Use a value such as "500m" for CPU or "512Mi" for memory.';
    }
    if (amount < 0) return "must not be negative.";
    return /^(memory|ephemeral-storage|hugepages-)/.test(resource)
      ? checkBytes(value, amount)
      : checkCores(resource, value);
  };
}

function checkBytes(value: string, bytes: number): Violation | undefined {
  if (/[num]$/.test(value)) {
    return `is in fractions of a byte. Use "${value.slice(0, -1)}Mi" for megabytes.`;
  }
  return bytes > 0 && bytes < 2 ** 20
    ? `is only ${bytes} bytes. Include the unit, such as "${bytes}${bytes >= 64 ? "Mi" : "Gi"}".`
    : undefined;
}

// No container needs 100 cores, so three or more digits probably mean millicores.
function checkCores(resource: string, value: string): Violation | undefined {
  return resource === "cpu" && /^[0-9]{3,}$/.test(value)
    ? `means ${value} whole cores. Use "${value}m" for millicores.`
    : undefined;
}

/** Returns a rule for an integer in an inclusive range. `description` is a noun phrase such as "a port number". */
export function wholeNumberRule(
  description: string,
  min: number,
  max: number,
  unit?: string,
): Rule<number> {
  const number = unit === undefined ? "a whole number" : `a whole number of ${unit}`;
  return (value) =>
    Number.isInteger(value) && value >= min && value <= max
      ? undefined
      : `is not ${description}. Use ${number} from ${min} to ${max}.`;
}

/** Rule for the number of days that data is kept. */
export const retentionRule = wholeNumberRule("a retention period", 1, 36_500, "days");
