import type { OutputInstance } from "@pulumi/pulumi";
import type { Json } from "../util";

/**
 * A published Kubernetes type as plain JSON. Every field is optional, because the API server omits empty values and a
 * manifest may be a patch. Only a required `name`, which identifies a list item such as a container, stays required.
 */
export type Plain<T> = unknown extends T
  ? Json
  : PlainValue<Exclude<T, Promise<unknown> | OutputInstance<unknown> | undefined>>;

type PlainValue<T> = T extends (infer Item)[]
  ? Plain<Item>[]
  : T extends object
    ? PlainObject<T>
    : T;

type PlainObject<T> = string extends keyof T
  ? Record<string, Plain<T[keyof T]>>
  : { [Key in keyof T]?: Plain<T[Key]> } & (T extends { name: unknown }
      ? { name: string }
      : unknown);
