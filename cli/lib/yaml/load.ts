import { CORE_SCHEMA, defineScalarTag, loadAll, mergeTag, NOT_RESOLVED } from "./jsYaml";

/** Numbers as Go's YAML has them, by which Pulumi and kubectl read: 04124 is octal, and 1_000 a thousand. */
const numberTag = defineScalarTag<number | string>("tag:yaml.org,2002:int", {
  implicit: true,
  resolve: (source) => numberIn(source) ?? NOT_RESOLVED,
  identify: () => false,
});

/** A date or time without quotes is a moment there, and then becomes this text. */
const timeTag = defineScalarTag<string>("tag:yaml.org,2002:timestamp", {
  implicit: true,
  resolve: (source) => timeIn(source) ?? NOT_RESOLVED,
  identify: () => false,
});

const dateForm = /^(\d{4})-(\d\d?)-(\d\d?)$/;
// With a letter in the middle, a time has a zone; with a blank, it has none.
const momentForm =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:[Tt](?=.*(?:Z|[-+]\d\d:\d\d)$)| (?=[\d:.]+$))(\d\d?):(\d\d?):(\d\d?)(\.\d{1,9})?(Z|[-+]\d\d:\d\d)?$/;

function timeIn(source: string): string | undefined {
  const found = dateForm.exec(source) ?? momentForm.exec(source);
  if (found === null) return undefined;
  const [, year = "", month = "", day = "", hour = "", minute = "", second = ""] = found;
  const [fraction = "", zone = "Z"] = found.slice(7);
  const two = (digits: string): string => digits.padStart(2, "0");
  const date = [year, two(month), two(day)].join("-");
  const time = [hour, minute, second].map(two).join(":");
  const moment = new Date(`${date}T${time}Z`);
  if (Number.isNaN(moment.getTime()) || !moment.toISOString().startsWith(date)) return undefined;
  const offset = zone.replace(":", "");
  const isUniversal = /^(Z|[-+]0000)$/.test(offset);
  const place = isUniversal ? "+0000 UTC" : `${offset} ${offset}`;
  return `${date} ${time}${fraction.replace(/\.?0+$/, "")} ${place}`;
}

/** What JSON doesn't have, no setting can have. */
const endlessTag = defineScalarTag<number | string>("tag:yaml.org,2002:float", {
  implicit: true,
  resolve: (source) => {
    if (/^[-+]?\.(inf|Inf|INF)$|^\.(nan|NaN|NAN)$/.test(source)) {
      throw new Error("A value is no number that can be written out; put it in quotes.");
    }
    return numberIn(source) ?? NOT_RESOLVED;
  },
  identify: () => false,
});

const schema = CORE_SCHEMA.withTags(mergeTag, numberTag, timeTag, endlessTag);

function numberIn(source: string): number | string | undefined {
  if (!/^[-+.\d]/.test(source)) return undefined;
  const [, sign = "", digits = ""] = /^([-+]?)(.*)$/s.exec(source.replaceAll("_", "")) ?? [];
  const whole = wholeIn(digits);
  if (whole !== undefined) {
    const value = sign === "-" ? -whole : whole;
    // A number has no place for all digits of a long one, such as an account's.
    const isKept =
      value >= -(2n ** 63n) && value < 2n ** 64n && !Number.isSafeInteger(Number(value));
    return isKept ? String(value) : Number(value);
  }
  if (!/^(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(digits)) return undefined;
  const size = Number(digits);
  return Number.isFinite(size) ? (sign === "-" ? -size : size) : undefined;
}

function wholeIn(digits: string): bigint | undefined {
  if (/^0[0-7]+$/.test(digits)) return BigInt(`0o${digits}`);
  if (/^0(x[\da-f]+|o[0-7]+|b[01]+)$/i.test(digits)) return BigInt(digits.toLowerCase());
  return /^(0|[1-9]\d*)$/.test(digits) ? BigInt(digits) : undefined;
}

/** The content of a file with settings, as Pulumi's engine reads it; undefined if there is nothing but comments. */
export function loadSettings(text: string): unknown {
  const all = loadAll(text, { schema });
  if (all.length > 1) {
    throw new Error("A line --- begins a second part, which nobody reads; take that line out.");
  }
  return all[0];
}

/** The content of a kubeconfig. Like kubectl, this takes the last of several keys with one name. */
export function loadKubeconfig(text: string): unknown {
  return loadAll(text, { schema, json: true })[0];
}

/** Decodes a file by its byte-order mark: PowerShell and some editors on Windows write UTF-16. */
export function decoded(bytes: Buffer): string {
  const mark = bytes.subarray(0, 2).toString("hex");
  const encoding = mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error("The file isn't encoded in UTF-8; save it again in that encoding.");
  }
}
