import { checkWhenKnown, isDeferred } from "./deferred";
import { missingText } from "./hints/missing";
import { shapeRemedy, wordRemedy } from "./hints/remedies";
import { isNamedByKeys, lastName, plainPath } from "./hints/suggestInput";
import { splitNumber, unknownAdvice } from "./hints/unknown";
import { yamlMembers } from "./hints/yamlLine";
import type { Problems } from "./problems";
import { argsSpec, type ObjectSpec, referredType, type TypeSpec } from "./schema";

/** Texts that may be empty: the value of a setting, and what is in groups of Kubernetes' own. */
const mayBeEmpty =
  /^(settings\[\d+\]\.value$|services\.\w+\.resources|scheduling\.(tolerations|affinity))/;

/** Texts that may be written as a number, as in Kubernetes' YAML. */
const numbers =
  /^containerLimits\.|(storage|datastores|volume|bundled)\.size$|\.resources\.(requests|limits)\.|^tproxy\.entries\[\d+\]\.networks\[\d+\]$/;

/**
 * Checks names and types of the arguments against the package's schema. TypeScript has done so for its own programs;
 * nothing has for the other languages and for stack files. Answers with the arguments that are given: null and a text of
 * no characters mean that one isn't, as values of charts and of YAML do.
 */
export function checkShape<T extends object>(problems: Problems, args: T): T {
  return checkGroup({ problems, args }, "", args, argsSpec()) as T;
}

interface Run {
  readonly problems: Problems;
  /** All arguments, as they are given. */
  readonly args: object;
}

function checkGroup(
  run: Run,
  path: string,
  group: object,
  { properties = {}, required = [] }: ObjectSpec,
): object {
  const prefix = path === "" ? "" : `${path}.`;
  const given = new Map<string, unknown>();
  for (const [key, value] of Object.entries(group) as [string, unknown][]) {
    const property = prefix + key;
    const type = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (value === undefined || value === null || type === undefined) continue;
    if (value !== "" || mayBeEmpty.test(property)) {
      given.set(key, checkValue(run, property, value, type));
    }
  }
  const advice = refuseUnknown(run, path, group, Object.keys(properties));
  const isMissing = (name: string): boolean =>
    !given.has(name) && !advice.includes(`\`${name}: `) && !advice.includes(`"${name}"`);
  for (const key of required.filter(isMissing)) {
    run.problems.addWithoutValue(prefix + key, missingText(prefix + key));
  }
  return Object.fromEntries(given);
}

/** Names that the group doesn't have. Those with the same advice share a sentence. */
function refuseUnknown(
  { problems, args }: Run,
  path: string,
  group: object,
  names: readonly string[],
) {
  const advised = new Map<string, string[]>();
  for (const [key, value] of Object.entries(group) as [string, unknown][]) {
    if (value === undefined || names.includes(key)) continue;
    const advice = unknownAdvice({ path, key, value, group: { ...group } }, names, args);
    advised.set(advice, [...(advised.get(advice) ?? []), path === "" ? key : `${path}.${key}`]);
  }
  for (const [advice, keys] of advised) {
    const what = keys.length === 1 ? "isn't a property" : "aren't properties";
    problems.addWithoutValue(keys.join(", "), `${what}; ${advice}`);
  }
  return [...advised.keys()].join(" ");
}

function checkValue(run: Run, path: string, value: unknown, spec: TypeSpec): unknown {
  if (value === undefined) return value;
  if (value === null) {
    run.problems.addWithoutValue(path, "is null; give a value, or leave it out.");
    return value;
  }
  if (isDeferred(value)) return checkDeferredValue(run, path, value, spec);
  if (typeof value === "number" && numbers.test(path)) return String(value);
  if (spec.$ref !== undefined) return checkReference(run, path, value, spec.$ref);
  if (spec.type === "array") return checkArray(run, path, value, spec.items);
  if (spec.type === "object") return checkMap(run, path, value, spec.additionalProperties);
  checkScalar(run, path, value, spec.type);
  return value;
}

function checkDeferredValue(run: Run, path: string, value: unknown, spec: TypeSpec): unknown {
  if (spec.plain !== true) return value;
  if (spec.language?.nodejs?.acceptsOutput !== true) {
    run.problems.addWithoutValue(
      path,
      "is an Output, and it decides what is deployed: it must be known when the program runs; give a plain value.",
    );
    return value;
  }
  return checkWhenKnown(run.problems, value, (problems, known) => {
    // Whether the argument is set has already decided which resources exist.
    if (known !== undefined) return checkValue({ ...run, problems }, path, known, spec);
    problems.addWithoutValue(path, "is an Output without a value; give a value, or omit it.");
    return known;
  });
}

function checkReference(run: Run, path: string, value: unknown, reference: string): unknown {
  const spec = referredType(reference);
  if (spec === undefined) return value;
  if (spec.enum !== undefined) {
    const allowed = spec.enum.map((member) => JSON.stringify(member.value));
    if (!allowed.includes(JSON.stringify(value))) {
      const remedy = shapeRemedy(path, value) || "; give one of these";
      run.problems.add(path, value, `is not one of ${allowed.join(", ")}${remedy}.`);
    }
    return value;
  }
  if (isMap(value)) return checkGroup(run, path, value, spec);
  run.problems.addWithoutValue(
    path,
    `is ${kindOf(value)}, and it must be a map of: ${Object.keys(spec.properties ?? {}).join(", ")}${shapeRemedy(path, value)}.`,
  );
  return value;
}

// An element isn't left out: what is empty there is a mistake.
function checkArray(run: Run, path: string, value: unknown, items: TypeSpec = {}): unknown {
  if (Array.isArray(value)) {
    const entry = referredType(items.$ref ?? "") ?? {};
    const isNamed = (item: unknown): boolean =>
      typeof item === "string" || isNamedByKeys(path, item, entry);
    if (entry.properties !== undefined && value.some(isNamed)) {
      const remedy =
        shapeRemedy(path, value) ||
        `; its members are: ${Object.keys(entry.properties).join(", ")}`;
      run.problems.addWithoutValue(path, `each entry must be a map${remedy}.`);
      return value;
    }
    // Programs write `[host, spare ? other : undefined]`.
    return value
      .map((item, index) => checkValue(run, `${path}[${index}]`, item, items))
      .filter((item) => item !== undefined);
  }
  const remedy = shapeRemedy(path, value);
  run.problems.addWithoutValue(path, `is ${kindOf(value)}, and it must be a list${remedy}.`);
  return value;
}

// The value of a label or an annotation may be empty.
function checkMap(run: Run, path: string, value: unknown, values: TypeSpec = {}): unknown {
  if (!isMap(value)) {
    run.problems.addWithoutValue(
      path,
      `is ${kindOf(value)}, and it must be a map${shapeRemedy(path, value)}.`,
    );
    return value;
  }
  for (const key of Object.keys(value)) {
    const advice = splitNumber({ path, key, value: value[key], group: value });
    if (advice !== undefined) {
      run.problems.addWithoutValue(`${path}.${key}`, `is no name; ${advice}`);
    }
  }
  const given = Object.entries(value).filter(
    ([, member]) => member !== undefined && member !== null,
  );
  return Object.fromEntries(
    given.map(([key, member]) => [key, checkValue(run, `${path}.${key}`, member, values)]),
  );
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

// The value isn't shown: it may be a secret in the wrong place.
function checkScalar(run: Run, path: string, value: unknown, type?: string): void {
  const expected = type === "integer" ? "number" : type;
  if (typeof value === "string" && changedTime.test(value)) {
    run.problems.addWithoutValue(path, "is a date that YAML has changed; put it in quotes.");
    return;
  }
  if (typeof value === "string" && placeholder.test(value) && !templates.test(path)) {
    const words = "is a placeholder that nobody fills in here; write the text itself.";
    run.problems.addWithoutValue(path, words);
    return;
  }
  if (expected !== undefined && typeof value !== expected) {
    const advice = scalarRemedy(path, value, expected);
    run.problems.addWithoutValue(
      path,
      `is ${kindOf(value)}, and it must be a ${expected}${advice}.`,
    );
  } else if (typeof value === "string" && value.length > longestText) {
    run.problems.addWithoutValue(
      path,
      `has ${value.length} characters, and Kubernetes takes at most ${longestText}; give a shorter text.`,
    );
  }
}

/** What Pulumi makes of a date or time without quotes. */
const changedTime = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)? [-+]\d{4} (UTC|[-+]\d{4})$/;

/** What shells, Helm, Ansible and CI put values in the place of. */
const placeholder = /^(\$\{.*\}|\$\(.*\)|\$[A-Z][A-Z\d_]+|%[A-Z_]+%|\{\{.*\}\}|<[\w -]+>)$/;

/** Texts in which such words mean something to others. */
const templates = /^(settings|remotes)\[|annotations\./;

// A Secret or ConfigMap holds 1 MiB.
const longestText = 1_048_576;

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  return typeof value === "object" ? "a map" : `a ${typeof value}`;
}

/** A line with the first of several texts, where only one may be. */
function firstOf(path: string, value: unknown): string {
  const first: unknown = Array.isArray(value) ? value[0] : undefined;
  return typeof first === "string"
    ? `; write one text, such as \`${yamlMembers({ [lastName(path)]: first })}\``
    : "; write one text";
}

// YAML takes 7.4 for a number, and "yes" and 5m for texts.
function scalarRemedy(path: string, value: unknown, expected: string): string {
  if (expected === "string") {
    const isScalar = typeof value === "number" || typeof value === "boolean";
    if (!isScalar) return shapeRemedy(path, value) || firstOf(path, value);
    return wordRemedy(plainPath(path), value) ?? "; put it in quotes";
  }
  const remedy = shapeRemedy(path, value);
  if (remedy !== "" || typeof value !== "string") return remedy;
  return expected === "boolean"
    ? "; write true or false, without quotes"
    : "; write digits such as 300, without quotes and without a unit";
}
