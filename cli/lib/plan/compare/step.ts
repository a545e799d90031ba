import type { FieldChange } from "./fields";
import { type Declared, kindOf } from "./snapshot";

/** "rename": only the name or the parent changes, by an alias, and the object stays. */
export type Operation = "create" | "update" | "replace" | "delete" | "rename";

/** Change of one resource. */
export interface Step {
  /** Key of the resource; the former one if it is deleted. */
  readonly key: string;
  readonly operation: Operation;
  readonly type: string;
  /** Kind of the Kubernetes object, else the class. */
  readonly kind: string;
  readonly name: string;
  readonly before?: Declared;
  readonly after?: Declared;
  readonly changes: readonly FieldChange[];
  /** Reasons of a replacement: fields that can't change in place, or others. */
  readonly replacedBy: readonly string[];
  /** Its provider connects to another cluster now: it is created there, then deleted in the former one. */
  readonly isMoved?: boolean;
  /** The engine refuses this step, because the resource is protected. */
  readonly isRefused?: boolean;
}

/** Subject of a step. */
export function subjectOf(declared: Declared): Pick<Step, "key" | "type" | "name" | "kind"> {
  const { key, type, name } = declared;
  return { key, type, name, kind: kindOf(declared) };
}
