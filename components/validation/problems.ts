import * as pulumi from "@pulumi/pulumi";
import { markAsRunError } from "../pulumiErrors";
import { getValue } from "../util";
import { mayDependOn } from "./dependencies";
import { isPlaceholder } from "./placeholders";

/** What is wrong with a value and how to fix it. Completes a sentence that starts with the value. */
export type Violation = string;

/** A validation rule. Returns what is wrong with the value, or undefined if the value is valid. */
export type Rule<T> = (value: T) => Violation | undefined;

/** A rule for a string input, with options. */
export interface InputRule {
  readonly rule: Rule<string>;
  /** Whether the value is a DNS name or address, whose trailing dot is removed. */
  readonly isAddress?: boolean;
  /** Converts a valid value to the form that Kubernetes requires. Default: unchanged. */
  readonly normalize?: (text: string) => string;
  /** Whether the value is secret. Default: true if `secretInputPaths` lists the input. */
  readonly isSecret?: boolean;
  /** Whether an Output may resolve to no value, like a missing output of another stack. The value then becomes "". */
  readonly mayBeEmpty?: boolean;
}

/** Kind of a validation problem, modeled on the field error types of the Kubernetes API. */
export type ProblemCode =
  | "Required"
  | "Invalid"
  | "TypeInvalid"
  | "OutOfRange"
  | "Duplicate"
  | "Conflict"
  | "NotSupported"
  | "UnknownProperty";

export interface Problem {
  readonly code: ProblemCode;
  /** Path of the input, such as `hypervisors[0].name`. */
  readonly propertyPath: string;
  readonly message: string;
}

/** Reports all invalid inputs of a component. */
export class ValidationError extends pulumi.InputPropertiesError {
  constructor(
    message: string,
    readonly problems: readonly Problem[],
  ) {
    // Leave `errors` empty, because the Pulumi engine would print the value at each path, which may be a password.
    super({ message, errors: [] });
    markAsRunError(this);
  }
}

/** Collects the problems of a component's inputs, so that the user sees all of them at once. */
export class Problems {
  private readonly problems: Problem[] = [];
  private readonly unknownPaths: string[] = [];

  /** @param hidesValues whether the checked values are secret and must not appear in messages */
  constructor(private readonly hidesValues = false) {}

  /** Discards later problems that may follow from the value assumed for an unknown input. */
  markUnknown(propertyPath: string): void {
    this.unknownPaths.push(propertyPath);
  }

  private isUncertain(propertyPath: string, violation: Violation, code: ProblemCode): boolean {
    if (code === "UnknownProperty") return false;
    const isCrossField = code === "Required" || code === "Conflict";
    const isAffectedBy = (path: string) => mayDependOn(propertyPath, path, isCrossField);
    // A violation that quotes a placeholder is about another input's unknown value.
    return isPlaceholder(violation) || this.unknownPaths.some(isAffectedBy);
  }

  /** Adds a problem whose message includes the value, unless the values are secret. */
  add(
    propertyPath: string,
    value: unknown,
    violation: Violation,
    code: ProblemCode = "Invalid",
  ): void {
    if (this.isUncertain(propertyPath, violation, code) || [value].flat().some(isPlaceholder)) {
      return;
    }
    const message = this.hidesValues
      ? formatSecretViolation(propertyPath, violation, value)
      : formatViolation(propertyPath, value, violation);
    this.problems.push({ code, propertyPath, message });
  }

  /** Adds an `Invalid` problem if the value violates the rule. A secret value is never shown. */
  check<T>(propertyPath: string, value: T, rule: Rule<T>, isSecret = false): void {
    const violation = isPlaceholder(value) ? undefined : rule(value);
    if (violation === undefined) return;
    if (!isSecret) this.add(propertyPath, value, violation);
    else {
      const message = formatSecretViolation(propertyPath, violation, value);
      this.problems.push({ code: "Invalid", propertyPath, message });
    }
  }

  /** Adds a problem that has no single offending value, such as a missing property. */
  addWithoutValue(propertyPath: string, violation: Violation, code: ProblemCode = "Invalid"): void {
    if (this.isUncertain(propertyPath, violation, code)) return;
    this.problems.push({ code, propertyPath, message: `${propertyPath}: ${violation}` });
  }

  /** The problems, in the order in which they were added. */
  get list(): readonly Problem[] {
    return this.problems;
  }

  /** The messages of the problems. */
  get all(): readonly string[] {
    return this.problems.map(({ message }) => message);
  }

  /** Throws a `ValidationError` that lists the problems, if there are any. */
  throwIfAny(resource: string, args: object = {}): void {
    const { length } = this.problems;
    if (length === 0) return;
    const lines = this.problems.map(
      (problem) => `  - ${problem.message}${formatEntryName(args, problem)}`,
    );
    const header = `OpenNebula "${resource}" has ${length} invalid input${length === 1 ? "" : "s"}:`;
    throw new ValidationError([header, ...lines].join("\n"), this.problems);
  }
}

// Adds the name of a list entry to an error message, because a zero-based index alone is easy to misread.
function formatEntryName(args: object, { propertyPath, message }: Problem): string {
  const [, list = "", index] = /^(\w+)\[(\d+)\]/.exec(propertyPath) ?? [];
  const name = getValue(args, list, index ?? "", "name");
  return typeof name !== "string" || message.includes(name) ? "" : ` (${name})`;
}

/** Formats a validation error as the property path, the value, and what is wrong with it. */
export function formatViolation(property: string, value: unknown, violation: Violation): string {
  return `${property}: ${formatValue(value)} ${violation}`;
}

/** Formats a validation error without the secret value, and without a quoted suggestion that repeats a word of `value`. */
export function formatSecretViolation(
  property: string,
  violation: Violation,
  value?: unknown,
): string {
  const secretWords = new Set(typeof value === "string" ? listWords(value) : []);
  const redacted = violation.replaceAll(/"(?:[^"\\]|\\.)*"/g, (quoted) =>
    listWords(quoted).some((word) => secretWords.has(word)) ? "[secret]" : quoted,
  );
  return `${property}: the value (not shown) ${redacted}`;
}

/** Lists uppercase words without accents, and numbers. PEM markers and HTTP schemes are public, so they don't count. */
function listWords(text: string): string[] {
  const bare = text.normalize("NFD").replaceAll(/\p{M}|-----[A-Z ]+-----|https?:/gu, "");
  return bare.toUpperCase().match(/\p{L}+|\d+/gu) ?? [];
}

function formatValue(value: unknown): string {
  const text = value === undefined ? "undefined" : JSON.stringify(value);
  return text.length > 120 ? `${text.slice(0, 117)}...` : text;
}
