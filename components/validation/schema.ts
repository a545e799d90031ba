import { readFileSync } from "node:fs";
import { join } from "node:path";
import { componentType, packageName, packageRoot } from "../util";

/** Type of a value in a Pulumi schema. */
export interface TypeSpec {
  readonly description?: string;
  readonly type?: string;
  readonly $ref?: string;
  readonly plain?: boolean;
  /** `acceptsOutput` overrides `plain` for the component, while generated SDKs keep the plain type. */
  readonly language?: { readonly nodejs?: { readonly acceptsOutput?: boolean } };
  readonly items?: TypeSpec;
  readonly additionalProperties?: TypeSpec;
}

/** A type with a name: a group of properties, or a list of words. */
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

function ownSchema(): Schema {
  schema ??= JSON.parse(readFileSync(join(packageRoot(), "schema.json"), "utf8")) as Schema;
  return schema;
}

/** The component's arguments as the package's schema has them. */
export function argsSpec(): ObjectSpec {
  const resource = ownSchema().resources[componentType];
  if (resource === undefined) {
    throw new Error(`schema.json of ${packageName} lacks the component; run \`npm run schema\`.`);
  }
  return { properties: resource.inputProperties, required: resource.requiredInputs ?? [] };
}

/** The type that a reference of the schema leads to. */
export function referredType(reference: string): ObjectSpec | undefined {
  return ownSchema().types[reference.replace("#/types/", "")];
}

/** The type at a path such as "backup.repository.s3", also in the entries of a list; undefined if there is none. */
export function typeAt(path: string): TypeSpec | undefined {
  return path.split(".").reduce<TypeSpec | undefined>((type, key) => {
    const { properties = {} } = type === undefined ? {} : (membersOf(type) ?? {});
    return Object.hasOwn(properties, key) ? properties[key] : undefined;
  }, {});
}

/** The group that a type is, or that each entry of a list is; the type of no path is that of all arguments. */
export function membersOf(type: TypeSpec): ObjectSpec | undefined {
  const { $ref = type.items?.$ref } = type;
  if ($ref !== undefined) return referredType($ref);
  return type.type === undefined && type.items === undefined ? argsSpec() : undefined;
}
