import * as pulumi from "@pulumi/pulumi";
import { isUnknown } from "../pulumiInternals";
import { findNearestName, isObject } from "../util";
import { describeMissingInput, joinPath, suggestProperty } from "./hints";
import { checkWhenKnown, isDeferred } from "./inputs";
import type { Problems } from "./problems";
import {
  getArgsSpec,
  getInputType,
  type ObjectSpec,
  resolveTypeRef,
  type TypeSpec,
} from "./schema";

/** Inputs for which "" is a value: the value of a setting, and the fields of Kubernetes types. */
const allowsEmptyString =
  /^((settings|pod\..*env)\[\d+\]\.value$|pod\.sidecars\[\d+\]\.(args|resources)|services\.\w+\.resources|scheduling\.(tolerations|affinity))/;

/** String inputs that also accept a number, as quantities do in Kubernetes manifests. */
const allowsNumber =
  /^container(Limits|Requests)\.|(storage|datastores|volume|bundled)\.size$|\.resources\.(requests|limits)\.|^tproxy\.entries\[\d+\]\.networks\[\d+\]$/;

/** Inputs whose values may be templates for another program. */
const allowsPlaceholder = /^(settings|remotes|configFiles|pod\.(env|sidecars))\[|annotations\./;

/** A variable reference of a shell, Helm, Ansible or a CI system. */
const placeholder = /^(\$\{.*\}|\$\(.*\)|\$[A-Z][A-Z\d_]+|%[A-Z_]+%|\{\{.*\}\}|<[\w -]+>)$/;

/** The format in which Pulumi passes on an unquoted YAML date or timestamp. */
const yamlTimestamp = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? [-+]\d{4} (UTC|[-+]\d{4})$/;

/** A Secret or ConfigMap holds at most 1 MiB. */
const maxStringLength = 1_048_576;

const decimalCommaHint = "In a decimal number, use a dot instead of a comma.";

/**
 * Validates the names and types of the inputs against schema.json, since stack configuration files and other languages
 * bypass TypeScript's checks. Returns the inputs without null and empty strings, which mean "unset" as in Helm values.
 */
export function validateSchema<T extends object>(problems: Problems, args: T | undefined): T {
  return checkObject(problems, "", args ?? {}, getArgsSpec()) as T;
}

/**
 * Validates an object whose fields may be Outputs at any depth, such as a Kubernetes type. If it has any, the check runs
 * once all have resolved, and a problem fails the update.
 */
export function checkResolved<T extends object>(
  problems: Problems,
  path: string,
  object: T | undefined,
  check: (problems: Problems, path: string, resolved: pulumi.Unwrap<T>) => void,
): void;
export function checkResolved(
  problems: Problems,
  path: string,
  object: unknown,
  check: (problems: Problems, path: string, resolved: unknown) => void,
): void {
  if (!containsDeferred(object)) {
    if (object !== undefined) check(problems, path, object);
    return;
  }
  const type = getInputType(stripIndexes(path)) ?? {};
  checkWhenKnown(problems, pulumi.output(object), (deferredProblems, resolved) => {
    const typed = checkValue(deferredProblems, path, resolved, type.items ?? type);
    if (deferredProblems.list.length === 0) check(deferredProblems, path, typed);
  });
}

function containsDeferred(value: unknown): boolean {
  return isDeferred(value) || (isObject(value) && Object.values(value).some(containsDeferred));
}

function checkObject(problems: Problems, path: string, object: object, spec: ObjectSpec): object {
  const { properties = {}, required = [] } = spec;
  const checked = new Map<string, unknown>();
  for (const [key, value] of Object.entries(object) as [string, unknown][]) {
    const property = joinPath(path, key);
    const type = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (value === undefined || value === null || type === undefined) continue;
    if (value !== "" || allowsEmptyString.test(property)) {
      checked.set(key, checkValue(problems, property, value, type));
    }
  }
  // A misspelled required property is reported once, as unknown.
  const misspelled = rejectUnknownKeys(problems, path, object, Object.keys(properties));
  for (const key of required.filter((name) => !checked.has(name) && !misspelled.has(name))) {
    const property = joinPath(path, key);
    problems.addWithoutValue(property, describeMissingInput(stripIndexes(property)), "Required");
  }
  return Object.fromEntries(checked);
}

/** Adds a problem for each unknown key. Returns the valid names that were suggested instead. */
function rejectUnknownKeys(
  problems: Problems,
  path: string,
  object: object,
  names: readonly string[],
): ReadonlySet<string> {
  const suggested = new Set<string>();
  for (const [key, value] of Object.entries(object) as [string, unknown][]) {
    if (value === undefined || names.includes(key)) continue;
    const { hint, sibling } = isDecimalFraction(object, key)
      ? { hint: decimalCommaHint }
      : suggestProperty(stripIndexes(path), key, names);
    problems.addWithoutValue(joinPath(path, key), `unknown property. ${hint}`, "UnknownProperty");
    if (sibling !== undefined) suggested.add(sibling);
  }
  return suggested;
}

/** Detects a decimal comma: YAML parses `{ size: 1,5Ti }` as `size: 1` and a key `5Ti` without a value. */
function isDecimalFraction(object: object, key: string): boolean {
  const hasNumber = Object.values(object).some((value) => typeof value === "number");
  return hasNumber && /^\d/.test(key) && Reflect.get(object, key) === null;
}

function checkValue(problems: Problems, path: string, value: unknown, spec: TypeSpec): unknown {
  if (value === undefined || isUnknown(value)) return value;
  if (value === null) {
    problems.addWithoutValue(path, "must not be null. Set a value or remove it.", "Required");
    return value;
  }
  if (isDeferred(value)) return checkDeferredValue(problems, path, value, spec);
  if (typeof value === "number" && allowsNumber.test(path)) return String(value);
  if (spec.$ref !== undefined) return checkReference(problems, path, value, spec.$ref);
  if (spec.type === "array") return checkArray(problems, path, value, spec.items);
  if (spec.type === "object") return checkMap(problems, path, value, spec.additionalProperties);
  checkScalar(problems, path, value, spec.type);
  return value;
}

function checkDeferredValue(
  problems: Problems,
  path: string,
  value: unknown,
  spec: TypeSpec,
): unknown {
  if (spec.plain === true) {
    const violation =
      "must be a plain value, not an Output, because it determines what is deployed.";
    problems.addWithoutValue(path, violation, "TypeInvalid");
    return value;
  }
  // A string's own rule checks it when it is known. These two are resolved with their list, which omits a missing value.
  if (spec.type === "string" && !/^hypervisors\[\d+\]\.(name|cluster)$/.test(path)) return value;
  return checkWhenKnown(problems, value, (deferredProblems, known) => {
    // Reject an Output that resolves to undefined, because resources were already declared as if the input were set.
    if (known !== undefined) return checkValue(deferredProblems, path, known, spec);
    const violation = "is an Output without a value. Set a value or omit the input.";
    deferredProblems.addWithoutValue(path, violation, "Required");
    return known;
  });
}

function checkReference(
  problems: Problems,
  path: string,
  value: unknown,
  reference: string,
): unknown {
  const spec = resolveTypeRef(reference);
  if (spec === undefined) return value;
  if (spec.enum !== undefined) {
    checkEnum(
      problems,
      path,
      value,
      spec.enum.map((member) => member.value),
    );
    return value;
  }
  if (isObject(value)) return checkObject(problems, path, value, spec);
  const names = Object.keys(spec.properties ?? {}).sort();
  const hint = `${getSwitchHint(value, spec)}Valid properties: ${names.join(", ")}.`;
  rejectType(problems, path, value, "map", hint);
  return value;
}

/** Returns what to write instead of a boolean such as `backup: true`, or "" for any other value. */
function getSwitchHint(value: unknown, { properties = {}, required = [] }: ObjectSpec): string {
  const word = typeof value === "boolean" || typeof value === "string" ? String(value) : "";
  const isOn = /^(true|yes|on|enabled)$/i.test(word);
  if (!isOn && !/^(false|no|off|disabled)$/i.test(word)) return "";
  if ("enabled" in properties) return `Write \`{ enabled: ${isOn} }\`. `;
  if (!isOn) return "Remove it to get the default. ";
  if (required.length === 0) return "Write `{}` to use it with its defaults. ";
  return `Use the form \`{ ${required.map((name) => `${name}: …`).join(", ")} }\`. `;
}

function checkEnum(
  problems: Problems,
  path: string,
  value: unknown,
  allowed: readonly string[],
): void {
  const literals = allowed.map((member) => JSON.stringify(member));
  if (literals.includes(JSON.stringify(value))) return;
  const nearest = typeof value === "string" ? findNearestName(value, allowed) : undefined;
  const hint = nearest === undefined ? "" : ` Did you mean "${nearest}"?`;
  problems.add(path, value, `must be one of ${literals.join(", ")}.${hint}`, "NotSupported");
}

// Validates each element of an array. Undefined elements are dropped, so `[host, hasSpare ? spare : undefined]` works.
function checkArray(
  problems: Problems,
  path: string,
  value: unknown,
  items: TypeSpec = {},
): unknown {
  if (Array.isArray(value)) {
    return value
      .map((item, index) => checkValue(problems, `${path}[${index}]`, item, items))
      .filter((item) => item !== undefined);
  }
  const { properties, required = [] } = resolveTypeRef(items.$ref ?? "") ?? {};
  const entry = required.map((name) => `${name}: …`).join(", ") || "…";
  rejectType(
    problems,
    path,
    value,
    "list",
    `Use the form \`[${properties ? `{ ${entry} }` : "…"}]\`.`,
  );
  return value;
}

// Validates each value of a map. Empty strings are kept, because a label or annotation may be empty.
function checkMap(
  problems: Problems,
  path: string,
  value: unknown,
  values: TypeSpec = {},
): unknown {
  if (!isObject(value)) {
    rejectType(problems, path, value, "map", "Use the form `{ key: value }`.");
    return value;
  }
  for (const key of Object.keys(value).filter((name) => isDecimalFraction(value, name))) {
    problems.addWithoutValue(`${path}.${key}`, `has no value. ${decimalCommaHint}`);
  }
  return Object.fromEntries(
    Object.entries<unknown>(value)
      .filter(([, member]) => member !== undefined && member !== null)
      .map(([key, member]) => [key, checkValue(problems, `${path}.${key}`, member, values)]),
  );
}

function checkScalar(problems: Problems, path: string, value: unknown, type?: string): void {
  const expected = type === "integer" ? "number" : type;
  const text = typeof value === "string" ? value : "";
  if (yamlTimestamp.test(text)) {
    problems.addWithoutValue(path, "was parsed as a YAML date. Put it in quotes.", "TypeInvalid");
  } else if (placeholder.test(text) && !allowsPlaceholder.test(path)) {
    problems.addWithoutValue(path, "is a placeholder, which isn't expanded. Use the actual value.");
  } else if (expected !== undefined && typeof value !== expected) {
    rejectType(problems, path, value, expected, getScalarHint(value, expected));
  } else if (text.length > maxStringLength) {
    const violation = `has ${text.length} characters, but Kubernetes accepts at most ${maxStringLength}.`;
    problems.addWithoutValue(path, violation, "OutOfRange");
  }
}

// Returns a hint for a value of the wrong type. YAML parses 7.4 as a number, and `yes` and `5m` as strings.
function getScalarHint(value: unknown, expected: string): string {
  if (expected === "boolean") return "Use true or false, without quotes.";
  if (expected === "number") return "Use digits only, without quotes or a unit.";
  if (isObject(value) && ("valueFrom" in value || "secretKeyRef" in value)) {
    return "Set the value itself, and encrypt it with `pulumi config set --secret`.";
  }
  return typeof value === "object" ? "Use a single value." : "Put it in quotes.";
}

// Reports a value of the wrong type. The message omits the value, which may be a misplaced secret.
function rejectType(
  problems: Problems,
  path: string,
  value: unknown,
  expected: string,
  hint: string,
): void {
  const actual = Array.isArray(value) ? "list" : isObject(value) ? "map" : typeof value;
  problems.addWithoutValue(path, `must be a ${expected}, not a ${actual}. ${hint}`, "TypeInvalid");
}

function stripIndexes(path: string): string {
  return path.replaceAll(/\[\d+\]/g, "");
}
