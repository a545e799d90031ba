import { readFileSync } from "node:fs";
import { join } from "node:path";
import { componentType, packageName, packageRoot } from "../util";

export interface TypeSpec {
  readonly description?: string;
  readonly type?: string;
  readonly $ref?: string;
  readonly plain?: boolean;
  readonly items?: TypeSpec;
  readonly additionalProperties?: TypeSpec;
}

/** A named type in a Pulumi schema: an object type or an enum. */
export interface ObjectSpec {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, TypeSpec>>;
  readonly required?: readonly string[];
  readonly enum?: readonly { readonly value: string }[];
}

interface Schema {
  readonly types: Readonly<Record<string, ObjectSpec>>;
  readonly resources: Readonly<
    Record<string, { inputProperties: Record<string, TypeSpec>; requiredInputs?: string[] }>
  >;
}

let schema: Schema | undefined;

function loadSchema(): Schema {
  schema ??= JSON.parse(readFileSync(join(packageRoot(), "schema.json"), "utf8")) as Schema;
  return schema;
}

export function getArgsSpec(): ObjectSpec {
  const resource = loadSchema().resources[componentType];
  if (resource === undefined) {
    throw new Error(
      `schema.json of ${packageName} doesn't contain the component. Run \`npm run schema\`.`,
    );
  }
  return { properties: resource.inputProperties, required: resource.requiredInputs ?? [] };
}

export function resolveTypeRef(reference: string): ObjectSpec | undefined {
  return loadSchema().types[reference.replace("#/types/", "")];
}

/** Returns the type of the input at a path such as "backup.repository.s3". Paths omit list indexes. */
export function getInputType(path: string): TypeSpec | undefined {
  return path.split(".").reduce<TypeSpec | undefined>((type, key) => {
    const { properties = {} } = type === undefined ? {} : (getObjectType(type) ?? {});
    return Object.hasOwn(properties, key) ? properties[key] : undefined;
  }, {});
}

/** Returns the object type of a value or of its list elements. The empty type stands for the component's inputs. */
export function getObjectType(type: TypeSpec): ObjectSpec | undefined {
  const { $ref = type.items?.$ref } = type;
  if ($ref !== undefined) return resolveTypeRef($ref);
  return type.type === undefined && type.items === undefined ? getArgsSpec() : undefined;
}

/** Splits a doc comment into its "Default: …." sentence and the remaining text. */
export function splitDefault(text: string): { meaning: string; value: string | undefined } {
  const defaultClause = /\s*\bDefault:\s+(.+?)\.(?=\s+[A-Z]|\s*$)/s;
  const value = defaultClause.exec(text)?.[1];
  return { meaning: text.replace(defaultClause, "").trim(), value };
}

/** Parses a documented default if it is a literal. Returns undefined if it is prose. */
export function parseDefaultLiteral(text: string | undefined): unknown {
  return text !== undefined && /^("[^"]*"|[0-9]+|true|false)$/.test(text)
    ? JSON.parse(text)
    : undefined;
}

/** Returns true if a value equals the documented default of the input at a path such as "showback.enabled". */
export function isDefault(path: string, value: unknown): boolean {
  const { description = "" } = getInputType(path) ?? {};
  return value !== undefined && parseDefaultLiteral(splitDefault(description).value) === value;
}

/**
 * Returns whether a change of the input at a path restarts the front-end pods. The input's doc comment, or that of its
 * parent, says "Pod restart: no." or "Pod restart: sometimes." unless it does.
 */
export function getPodRestart(path: string): "yes" | "no" | "sometimes" {
  const { description = "" } = getInputType(path) ?? {};
  const [, value] = /\bPod\s+restart:\s+(\w+)/.exec(description) ?? [];
  if (value === "no" || value === "sometimes") return value;
  return path.includes(".") ? getPodRestart(path.slice(0, path.lastIndexOf("."))) : "yes";
}
