import type { SerializedFields } from "../util/serialized";

/** Inputs that are built field by field. The compiler checks the name of an assigned field, but not that of a spread one. */
export type Draft<Args> = {
  -readonly [Key in keyof SerializedFields<Args>]: SerializedFields<Args>[Key];
};
