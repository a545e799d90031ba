// The component's inputs and outputs as the CLI receives them: serialized by Pulumi, and not always readable.
import type * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "../../../components/args";
import type { OpenNebula } from "../../../components/opennebula";
import { isObject, type Json, type JsonObject } from "../util/json";

/** Removes the Outputs and Promises from a union, and leaves the plain value. */
type Resolved<T> = T extends pulumi.OutputInstance<infer Value> ? Value : Awaited<T>;

/** The placeholder or mask of a whole object. Each field reads as undefined. */
type HiddenObject<T> = string & { readonly [Key in keyof T]?: never };

/** A serialized `T`. A string replaces an unknown or masked value of any type, and `Secret` replaces a secret. */
type Serialized<T, Secret> = unknown extends T
  ? Json
  : T extends readonly (infer Item)[]
    ? Serialized<Resolved<Item>, Secret>[] | string | Secret
    : T extends object
      ? SerializedFields<T, Secret> | HiddenObject<T>
      : T | string | Secret;

/** The fields of a serialized `T`. All are optional, because another version of the component may have written them. */
export type SerializedFields<T, Secret = never> = string extends keyof T
  ? Record<string, Serialized<Resolved<NonNullable<T[keyof T]>>, Secret>>
  : { readonly [Key in keyof T]?: Serialized<NonNullable<Resolved<T[Key]>>, Secret> };

/** A front-end's inputs, with each secret revealed or masked by a string. */
export type FrontEndInputs = SerializedFields<OpenNebulaArgs>;

/** A front-end's inputs in a registration, a plan or the state, where each secret is an object. */
export type RecordedInputs = SerializedFields<OpenNebulaArgs, JsonObject>;

/** A front-end's outputs in a registration or the state, where each secret is an object. */
export type RecordedOutputs = SerializedFields<
  Omit<OpenNebula, keyof pulumi.ComponentResource>,
  JsonObject
>;

/** The name of a top-level input. */
export type InputName = keyof OpenNebulaArgs;

/** The path of an input, such as "backup.repository.s3". A path ends at a list or a map. */
export type InputPath = FieldPath<OpenNebulaArgs>;

type FieldPath<T> = T extends string | number | boolean | readonly unknown[]
  ? never
  : string extends keyof T
    ? never
    : {
        [Key in keyof T & string]: Key | `${Key}.${FieldPath<Resolved<NonNullable<T[Key]>>>}`;
      }[keyof T & string];

/** Types the inputs of a front-end whose secrets are revealed or masked. The component has validated them. */
export function toFrontEndInputs(inputs: Json | undefined): FrontEndInputs {
  return isObject(inputs) ? inputs : {};
}

/** Returns the inputs of a resource that is a front-end. */
export function getRecordedInputs(component?: { readonly inputs?: Json }): RecordedInputs {
  return isObject(component?.inputs) ? component.inputs : {};
}

/** Returns the outputs of a resource that is a front-end. */
export function getRecordedOutputs(component?: { readonly outputs?: Json }): RecordedOutputs {
  return isObject(component?.outputs) ? component.outputs : {};
}

/** Returns a recorded string, or undefined if it is empty or secret. */
export function getPlainString(value: Json | undefined): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** Returns an input object, or undefined if a placeholder or a mask replaces it. */
export function getKnownObject<T>(value: T): Exclude<T, string> | undefined {
  return isKnownObject(value) ? value : undefined;
}

/** Lists the objects in an input list. A list that is unknown or secret has none. */
export function listKnownItems<Item>(
  list: Item[] | string | JsonObject | undefined,
): Exclude<Item, string>[] {
  return Array.isArray(list) ? list.filter(isKnownObject) : [];
}

function isKnownObject<T>(value: T): value is Exclude<T, string> {
  return isObject(value);
}
