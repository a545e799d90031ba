import { comparable, nearestName } from "../../util";
import { isDeferred } from "../deferred";
import { argsSpec, membersOf, type TypeSpec, typeAt } from "../schema";
import { flatAdvice } from "./flatNames";
import type { Group } from "./foreignValues";
import { movedText } from "./moves";
import { isOfOned, settingsIn } from "./onedSettings";
import { switchMeant } from "./scalars";
import {
  isMap,
  joined,
  meantAt,
  membersAt,
  placeOf,
  plainPath,
  type Unknown,
} from "./suggestInput";
import { yamlLine, yamlMembers } from "./yamlLine";

/** What to do about a name that a group doesn't have, as the end of a sentence. */
export function unknownAdvice(unknown: Unknown, names: readonly string[], args: unknown): string {
  const { path, key, value } = unknown;
  const text = (found: Group): string => `${movedText(found, path, args)}.`;
  if (path === "" && /^[x.][-_]/.test(key)) {
    return "write it above `config:`, where it may stand for values that others repeat.";
  }
  const known = placeOf(unknown);
  if (known !== undefined) return typeof known === "string" ? known : text(known);
  const comma = splitNumber(unknown) ?? ofOned(unknown, names);
  if (comma !== undefined) return comma;
  if (comparable(key) === "enabled" || comparable(key) === "enable") {
    if (!names.includes("enabled")) return switchAdvice(unknown);
  }
  const dotted = joined(path, key.replaceAll(/[:/]/g, ".").replace(/^opennebula-kubernetes\./, ""));
  if (/[.:/]/.test(key) && typeAt(plainPath(dotted)) !== undefined) {
    return text({ [plainPath(dotted)]: value });
  }
  const isSpelledOtherwise = names.some((name) => comparable(name) === comparable(key));
  const flat = isSpelledOtherwise ? undefined : flatAdvice(unknown, names, args);
  if (flat !== undefined) return flat;
  const places = isSpelledOtherwise ? [] : placesOf(key, value, plainPath(path));
  const near = places.length > 0 ? undefined : (nearestName(key, names) ?? endOf(key, path, names));
  if (near !== undefined) return renamed(near, unknown);
  if (places.length > 0) {
    const lines = places.map((place) => movedText(membersAt(place, value), path, args));
    return `${lines.join(", or ")}.`;
  }
  const elsewhere = path === "" ? undefined : outside(unknown, names);
  if (elsewhere !== undefined) return typeof elsewhere === "string" ? elsewhere : text(elsewhere);
  return `leave it out, or write one of these: ${[...names].sort().join(", ")}.`;
}

/** What is indented too far, or has a group too many around it, or a word too many in its name. */
function outside(unknown: Unknown, names: readonly string[]): Group | string | undefined {
  const { path, key, value } = unknown;
  const isArgument = Object.hasOwn(argsSpec().properties ?? {}, key) && key !== "version";
  if (isArgument) return { [key]: value };
  const plain = comparable(key);
  const near = names.find((name) => name.length > 4 && plain.startsWith(comparable(name)));
  if (near !== undefined) return renamed(near, unknown);
  const target = plainPath(path);
  const inner = isMap(value) ? membersAt(target, value) : {};
  return target in inner || Object.keys(inner).length === 0 ? undefined : inner;
}

/** The only name in a group that ends like this one: `class` is `loadBalancerClass`. */
function endOf(key: string, path: string, names: readonly string[]): string | undefined {
  const [found, ...others] = names.filter(
    (name) => key.length > 3 && comparable(name).endsWith(comparable(key)),
  );
  return path === "" || others.length > 0 ? undefined : found;
}

/** An attribute of OpenNebula's own file, which belongs into `settings`. */
function ofOned({ path, key, value }: Unknown, names: readonly string[]): string | undefined {
  const isOwn = names.some((name) => comparable(name) === comparable(key)) && key !== "RAFT";
  const isElsewhere = placesOf(key, value, "").length > 0;
  const isPlace = /^(settings(\[\d+\])?)?$/.test(path);
  if (!isOfOned(key) || isOwn || isElsewhere || !isPlace) return undefined;
  const entries = settingsIn({ [key]: value });
  if (path === "") return `write \`settings: ${yamlLine(entries)}\`.`;
  const [entry, ...others] = entries;
  if (entry !== undefined && others.length === 0) {
    const lines = Object.entries(entry).map(
      (line) => `\`${yamlMembers(Object.fromEntries([line]))}\``,
    );
    return `write ${lines.join(" and ")}.`;
  }
  return `write ${entries.map((entry) => `\`${yamlLine(entry)}\``).join(" and ")}.`;
}

/** `1,5Ti` between braces is 1, and a name `5Ti` without a value. */
export function splitNumber({ key, value, group }: Unknown): string | undefined {
  if (value !== null || !/^\d/.test(key)) return undefined;
  const numbers = Object.entries(group).filter(([, one]) => typeof one === "number");
  const [name = "", whole] = numbers.at(-1) ?? [];
  if (name === "") return undefined;
  const number = `${name}: ${String(whole)}`;
  // YAML takes the zeros off a number.
  return /^\d+$/.test(key)
    ? `write numbers with a point, \`${number}.${key}\` or \`${number}.0${key}\`, since a comma ends the value.`
    : `write a point in the number: \`${number}.${key}\`.`;
}

function renamed(name: string, { path, value }: Unknown): string {
  const target = joined(plainPath(path), name);
  const meant = isDeferred(value) ? value : meantAt(target, value);
  const isOther = JSON.stringify(meant) !== JSON.stringify(value);
  return isOther && !isMap(value)
    ? `${movedText({ [target]: meant }, path, {})}.`
    : `did you mean "${name}"?`;
}

/** Charts switch a part on by a member; here the group itself does. */
function switchAdvice({ path, value, group }: Unknown): string {
  const name = plainPath(path);
  if (path.endsWith("]")) {
    return switchMeant(value) === false
      ? "leave this entry out to do without it."
      : "leave it out, since an entry is enough.";
  }
  if (switchMeant(value) === false) return `leave out \`${name}\` to do without it.`;
  if (Object.keys(group).length > 1) return "leave it out, since the others switch it on.";
  const whole = name === "tls" ? "{ selfSigned: {} }" : "{}";
  return `write \`${name.split(".").at(-1) ?? ""}: ${whole}\`.`;
}

/** The places with this name, the nearest and shallowest of them. */
function placesOf(key: string, value: unknown, path: string): string[] {
  const found: string[] = [];
  const visit = (above: string, type: TypeSpec, depth: number): void => {
    for (const [name, member] of Object.entries(membersOf(type)?.properties ?? {})) {
      const place = above === "" ? name : `${above}.${name}`;
      if (comparable(name) === comparable(key) && fits(value, member)) found.push(place);
      if (depth < 4 && !place.startsWith("scheduling.affinity")) visit(place, member, depth + 1);
    }
  };
  visit("", {}, 0);
  const depthOf = (place: string): number => place.split(".").length;
  // In another group, a name such as "type" means something else.
  const all = found.filter((place) => path === "" || place.startsWith(`${path}.`));
  const least = Math.min(...all.map(depthOf));
  return all.filter((place) => depthOf(place) === least).slice(0, 2);
}

function fits(value: unknown, type: TypeSpec): boolean {
  const group = membersOf(type)?.properties;
  if (group === undefined || !isMap(value)) return !isMap(value) || type.type === "object";
  return Object.keys(value).some((key) => nearestName(key, Object.keys(group)) !== undefined);
}
