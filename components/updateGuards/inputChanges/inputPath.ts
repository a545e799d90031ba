// Hooks receive the component's inputs and outputs without types, and those of the last deployment may be of another
// release. The values are therefore unknown, but the compiler checks each name, so that a rename can't disable a guard.
import type * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "../../args";
import { getValue } from "../../util";
import { isSameAt } from "../../validation";

/** Removes the Outputs and Promises from a union, and leaves the plain value. */
export type Resolved<T> = T extends pulumi.OutputInstance<infer Value> ? Value : Awaited<T>;

/** The path of an input, such as "backup.repository.s3". A path ends at a list or a map. */
export type InputPath = FieldPath<OpenNebulaArgs>;

type FieldPath<T> = T extends string | number | boolean | readonly unknown[]
  ? never
  : string extends keyof T
    ? never
    : {
        [Key in keyof T & string]: Key | `${Key}.${FieldPath<Resolved<NonNullable<T[Key]>>>}`;
      }[keyof T & string];

/** Returns an input of the component, or the Output that contains it if it isn't known yet. */
export function getInput(inputs: unknown, path: InputPath): unknown {
  return getValue(inputs, ...path.split("."));
}

/** Returns true if an input is neither undefined nor null. */
export function hasInput(inputs: unknown, path: InputPath): boolean {
  return (getInput(inputs, path) ?? undefined) !== undefined;
}

/** Returns true unless front-end backups are disabled. */
export function hasBackups(inputs: unknown): boolean {
  return getInput(inputs, "backup.enabled") !== false;
}

/** Returns whether an input is unchanged, or undefined if either value isn't known yet. */
export function isSameInput(path: InputPath, before: unknown, after: unknown): boolean | undefined {
  return isSameAt(path.split("."), before, after);
}

/** The outputs that guards read. The component implements this interface. */
export interface GuardedOutputs {
  readonly hypervisorStates: unknown;
  readonly imageReference: unknown;
  readonly namespace: unknown;
  readonly sshPublicKey: unknown;
}

/** Returns an output of the component. */
export function getOutput(outputs: unknown, name: keyof GuardedOutputs): unknown {
  return getValue(outputs, name);
}
