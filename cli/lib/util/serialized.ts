// Resource inputs and outputs as Pulumi serializes them, where any value may be unknown or secret.
import type { Resolved } from "../../../components/updateGuards";
import { isObject, type Json, type JsonObject } from "./json";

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
