import { comparable, nearestName } from "../../util";

const [on, off] = [
  /^(true|yes|on|y|1|enabled?|ja|oui|s[ií])$/i,
  /^(false|no|off|n|0|none|disabled?|nein|non)$/i,
];

/** True or false for a word or number that people write instead; undefined for any other. */
export function switchMeant(value: unknown): boolean | undefined {
  if (typeof value === "boolean") return value;
  const text = typeof value === "string" || typeof value === "number" ? String(value) : "";
  return on.test(text) ? true : off.test(text) ? false : undefined;
}

const digits = [
  "zero",
  "one",
  "two",
  "three",
  "four",
  "five",
  "six",
  "seven",
  "eight",
  "nine",
  "ten",
];
const logLevels = ["erro", "warn", "info", "debu"];
const seconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

/** The only text or number in groups within each other, as in `metadata: { name: cloud }`. */
function onlyIn(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const [first, ...others] = Object.entries(value) as [string, unknown][];
  return first !== undefined && others.length === 0 && plainNames.test(first[0])
    ? onlyIn(first[1])
    : undefined;
}

// What is below others may be secret, and an advice would show it.
const plainNames = /^(metadata|name|count|number|replicas|value|size|storage|host|url|address)$/;

/** A text, number or switch in the form that its place takes; as it is written, if nobody knows. */
export function meantScalar(value: unknown, type: string | undefined, path: string): unknown {
  const one: unknown = Array.isArray(value) && value.length === 1 ? value[0] : value;
  if (typeof one === "object" && one !== null) {
    const {
      name,
      cron,
      enabled,
      value: amount,
      unit,
    }: Readonly<Record<string, unknown>> = {
      ...one,
    };
    if (typeof amount === "number" && typeof unit === "string") return `${amount}${unit}`;
    if (type === "boolean" && typeof enabled === "boolean") return enabled;
    if (typeof name === "string") return name;
    if (typeof cron === "string") return cron;
    // Parts of the name of a place in a directory.
    if (Array.isArray(one)) return isParted(one) ? one.join(",") : value;
    const only = onlyIn(one);
    return only === undefined ? value : meantScalar(only, type, path);
  }
  if (type === "string") return typeof one === "number" ? String(one) : one;
  if (type === "boolean") return switchMeant(one) ?? one;
  return type === "number" || type === "integer" ? (numberMeant(String(one), path) ?? one) : one;
}

function isParted(parts: readonly unknown[]): boolean {
  return parts.every((part) => typeof part === "string" && /^\w+=/.test(part));
}

function numberMeant(text: string, path: string): number | undefined {
  const level = path.endsWith("logLevel") ? logLevels.indexOf(text.toLowerCase().slice(0, 4)) : -1;
  if (level >= 0) return level;
  const word = digits.indexOf(text.toLowerCase());
  if (word >= 0) return word;
  const [, amount = "", unit = ""] =
    /^\s*(\d[\d_]*(?:[.,]\d+)?)\s*([\p{L}\p{Sc}%]*)\s*(?:\/(?:tcp|udp)|[,;])?$/iu.exec(text) ?? [];
  if (amount === "") return undefined;
  const number = Number(amount.replaceAll("_", "").replace(",", "."));
  return number * factorOf(unit, path);
}

const days: Readonly<Record<string, number>> = { d: 1, w: 7, m: 30, y: 365 };

function factorOf(unit: string, path: string): number {
  if (path.endsWith("Days")) return days[unit.charAt(0).toLowerCase()] ?? 1;
  if (!/(Milliseconds|Seconds)$/.test(path) || unit === "") return 1;
  const isSmall = /^(ms|milli)/i.test(unit);
  const factor = isSmall ? 0.001 : (seconds[unit.charAt(0).toLowerCase()] ?? 1);
  return path.endsWith("Milliseconds") ? factor * 1000 : factor;
}

const shortWords: Readonly<Record<string, string>> = {
  rwo: "ReadWriteOnce",
  rwop: "ReadWriteOncePod",
  rwx: "ReadWriteMany",
  lb: "LoadBalancer",
  ldaps: "simple_tls",
  ssl: "simple_tls",
  tls: "simple_tls",
  starttls: "start_tls",
  primary: "master",
  main: "master",
  leader: "master",
  secondary: "slave",
  replica: "slave",
  follower: "slave",
  ignore: "warn",
  continue: "warn",
  abort: "fail",
  add: "ins",
  insert: "ins",
  append: "ins",
  delete: "rm",
  remove: "rm",
  replace: "set",
  update: "set",
};

/** The word of a list that somebody means; as it is written, if nobody knows. */
export function meantWord(value: unknown, words: readonly string[]): unknown {
  const one: unknown = Array.isArray(value) && value.length === 1 ? value[0] : value;
  if (typeof one !== "string") return one;
  const short = shortWords[comparable(one)];
  return words.find((word) => word === short) ?? nearestName(one, words) ?? one;
}
