import { comparable, nearestName } from "../../util";
import { type ObjectSpec, membersOf, referredType, typeAt, type TypeSpec } from "../schema";
import { chartWords } from "./chartWords";
import { type Group, type Place, scalarText } from "./foreignValues";
import { groupIn } from "./groupTexts";
import { hostsIn, withoutGroup } from "./hostList";
import { meantScalar, meantWord, switchMeant } from "./scalars";

/** A name that a group doesn't have. */
export interface Unknown {
  /** Path of the group; "" for the arguments themselves. */
  readonly path: string;
  readonly key: string;
  readonly value: unknown;
  readonly group: Group;
}

/** Where the value of an unknown name belongs: values by their paths, or the end of a sentence; undefined if nobody knows. */
export function placeOf({ path, key, value, group }: Unknown): Group | string | undefined {
  const above = plainPath(path);
  const place = chartWord(above, key);
  if (place === undefined) return undefined;
  if (typeof place === "string") {
    return membersAt(absolute(place, above), value, joined(above, key));
  }
  const found = place(value, group);
  const isAdvised = typeof found === "string" && found.startsWith("leave");
  const isOff = !isAdvised && isMap(value) && switchMeant(value["enabled"]) === false;
  // Most words that only switch something on don't look at the value.
  const isSwitch = typeof found !== "string" && place.length === 0;
  if (isOff || (isSwitch && switchMeant(value) === false)) return "leave it out to do without it.";
  if (typeof found === "string") return found;
  const entries = Object.entries(found).map(([to, one]) => {
    const path = absolute(to, above);
    return [path, meantAt(path, one)] as const;
  });
  return Object.fromEntries(entries);
}

function chartWord(path: string, key: string): Place | undefined {
  const word = (name: string): Place | undefined =>
    Object.hasOwn(chartWords, name) ? chartWords[name] : undefined;
  const anywhere = path === "" ? undefined : word(`*.${comparable(key)}`);
  const fits = typeof anywhere !== "string" || isPlace(absolute(anywhere, path));
  return (
    word(joined(path, key).split(".").map(comparable).join(".")) ?? (fits ? anywhere : undefined)
  );
}

/** True for a name that we know, and for any in a map. */
function isPlace(path: string): boolean {
  const above = typeAt(path.split(".").slice(0, -1).join("."));
  return typeAt(path) !== undefined || above?.additionalProperties !== undefined;
}

/** The members of a foreign group, each at its place here. Those that nobody knows are left out. */
export function membersAt(target: string, value: unknown, foreign = target): Group {
  const type = typeAt(target) ?? {};
  const names = Object.keys(membersOf(type)?.properties ?? {});
  if (names.length === 0 || type.type === "array" || !isMap(value)) {
    return { [target]: meantAt(target, value) };
  }
  const members = memberEntries(target, names, value, foreign);
  return members.length === 0 ? { [target]: {} } : Object.fromEntries(members);
}

function memberEntries(target: string, names: readonly string[], value: Group, foreign: string) {
  return Object.entries(value).flatMap(([key, member]) => {
    const written = { key, value: member, group: value };
    const isOwn = names.includes(key);
    const found = isOwn
      ? undefined
      : (placeOf({ path: foreign, ...written }) ?? placeOf({ path: target, ...written }));
    if (found !== undefined) return typeof found === "string" ? [] : Object.entries(found);
    const name = isOwn ? key : nearestName(key, names);
    return name === undefined ? [] : Object.entries(membersAt(joined(target, name), member));
  });
}

/** A value in the form that its place takes, as far as somebody can tell; otherwise as it is written. */
export function meantAt(path: string, value: unknown): unknown {
  const type = typeAt(path);
  if (type === undefined || value === undefined || value === null) return value;
  const group = membersOf(type);
  if (type.type === "array") return meantList(path, value, type.items ?? {});
  if (type.type === "object") return meantMap(value);
  const words = referredType(type.$ref ?? "")?.enum?.map((word) => word.value);
  if (words !== undefined) return meantWord(value, words);
  return group?.properties === undefined
    ? meantScalar(value, type.type, path)
    : meantGroup(path, value, group);
}

function meantList(path: string, value: unknown, items: TypeSpec): unknown {
  const given = path === "hypervisors" ? withoutGroup(value) : value;
  const parts =
    typeof given === "string" ? given.split(/[,\s]+/).filter((one) => one !== "") : given;
  const group = membersOf(items);
  if (group?.properties === undefined) {
    const all: readonly unknown[] = Array.isArray(parts)
      ? parts
      : isMap(parts)
        ? Object.values(parts)
        : [parts];
    return all.map((item) => meantScalar(item, items.type, path));
  }
  if (path === "remotes" && isMap(parts)) {
    return Object.keys(parts).map((file) => ({ path: file, content: "…" }));
  }
  // A number of machines says nothing about them.
  if (typeof parts === "number" && "name" in group.properties) return [{ name: "kvm1" }];
  const all: readonly unknown[] = Array.isArray(parts) ? parts : [parts];
  const entries = path === "hypervisors" ? all.flatMap(hostsIn) : all;
  return entries.flatMap((entry) =>
    isNamedByKeys(path, entry, group)
      ? namedEntries(path, entry, group)
      : [meantGroup(path, entry, group)],
  );
}

/** True for a map whose keys are names of entries: `kvm1: 192.0.2.21`. */
export function isNamedByKeys(path: string, value: unknown, group: ObjectSpec): value is Group {
  const names = Object.keys(group.properties ?? {});
  if (!isMap(value) || !names.includes("name") || Object.keys(value).length === 0) return false;
  return Object.keys(value).every(
    (key) => nearestName(key, names) === undefined && chartWord(plainPath(path), key) === undefined,
  );
}

function namedEntries(path: string, value: Group, group: ObjectSpec): Group[] {
  const hasAddress = "address" in (group.properties ?? {});
  return Object.entries(value).map(([name, member]) => {
    const address = typeof member === "string" && hasAddress ? { address: member } : {};
    return { name, ...address, ...(isMap(member) ? membersIn(path, member, group) : {}) };
  });
}

function meantMap(value: unknown): unknown {
  const parts = Array.isArray(value)
    ? value
    : typeof value === "string"
      ? value.split(",")
      : [value];
  const maps = parts.map((part: unknown) => {
    const [, name, text] = /^\s*([\w./-]+)\s*[=:]\s*(.*?)\s*$/.exec(scalarText(part)) ?? [];
    return isMap(part) ? part : name === undefined ? undefined : { [name]: text };
  });
  if (maps.includes(undefined)) return value;
  const all = Object.assign({}, ...(maps as Group[])) as Group;
  return Object.fromEntries(Object.entries(all).map(([name, one]) => [name, onlyOf(one)]));
}

/** What a list of one entry holds. */
function onlyOf(value: unknown): unknown {
  return Array.isArray(value) && value.length === 1 ? value[0] : value;
}

function meantGroup(path: string, value: unknown, group: ObjectSpec): unknown {
  if (isMap(value)) return membersIn(path, value, group);
  if (Array.isArray(value)) {
    if (value.every(isMap)) return membersIn(path, Object.assign({}, ...value) as Group, group);
    const names = Object.keys(group.properties ?? {});
    const isSwitches = path === "services" && value.every((one) => names.includes(scalarText(one)));
    return isSwitches
      ? Object.fromEntries(value.map((one) => [scalarText(one), { enabled: true }]))
      : value;
  }
  const [, key = "", text = ""] = /^(\w+) ?[:=;] ?([^/\s]\S*)$/.exec(String(value)) ?? [];
  if (Object.hasOwn(group.properties ?? {}, key)) return membersIn(path, { [key]: text }, group);
  if (/^[a-z]+:\/\//.test(String(value)) && path === "database") {
    return membersIn(path, { url: value }, group);
  }
  const known = groupIn(path, String(value));
  if (known !== undefined) return known;
  const { properties = {}, required = [] } = group;
  const names = Object.keys(properties);
  const takes = (name: string): boolean => {
    const { type, $ref } = properties[name] ?? {};
    const isWord = $ref !== undefined && referredType($ref)?.enum !== undefined;
    return type === typeof value || (isWord && typeof value === "string");
  };
  const isClass = names.includes("storageClass") && /^[a-z]/i.test(String(value));
  const usual = path === "restore" ? "snapshot" : isClass ? "storageClass" : undefined;
  const name = usual ?? required.find(takes) ?? names.find(takes);
  if (name === undefined || required.length > 1) return value;
  // A text where a password belongs nearby may be that one.
  const isOpen =
    typeof value === "number" ||
    !names.some((one) => /password|^secret/i.test(one)) ||
    harmless.test(String(value));
  return { [name]: isOpen ? meantAt(joined(path, name), value) : "…" };
}

/** The newest backup, or the name of a server with what follows it. */
const harmless =
  /^(latest|(dai|night|hour|week|month)ly|(https?:\/\/)?([a-z\d-]+\.)+[a-z]{2,}([:/][\w./:-]*)?)$/;

function membersIn(path: string, value: Group, { properties = {} }: ObjectSpec): Group {
  const tree: Record<string, unknown> = {};
  for (const [place, member] of memberEntries(path, Object.keys(properties), value, path)) {
    const below = place.slice(path.length + 1).split(".");
    if (place.startsWith(`${path}.`)) plant(tree, below, member);
  }
  return tree;
}

/** Puts a value into a tree of maps. */
export function plant(
  tree: Record<string, unknown>,
  [key = "", ...rest]: string[],
  value: unknown,
): void {
  if (rest.length === 0) {
    tree[key] = value;
    return;
  }
  const below = isMap(tree[key]) ? { ...tree[key] } : {};
  tree[key] = below;
  plant(below, rest, value);
}

function absolute(place: string, above: string): string {
  return place.startsWith(".") ? joined(above, place.slice(1)) : place;
}

/** A path without the numbers of entries. */
export function plainPath(path: string): string {
  return path.replaceAll(/\[\d+\]/g, "");
}

/** The last name in a path; that of a label or an annotation may have points in it. */
export function lastName(path: string): string {
  const names = plainPath(path).split(".");
  const map = names.findIndex(
    (_, index) => typeAt(names.slice(0, index).join("."))?.additionalProperties !== undefined,
  );
  return names.slice(map > 0 ? map : -1).join(".");
}

export function joined(path: string, key: string): string {
  return path === "" ? key : `${path}.${key}`;
}

export function isMap(value: unknown): value is Group {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
