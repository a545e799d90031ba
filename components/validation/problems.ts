import * as pulumi from "@pulumi/pulumi";
import { valueAt } from "./resourceHooks";

/** Problem of a value and how to fix it, as the end of a sentence that begins with the value. */
export type Violation = string;

/** A rule returns a violation, or undefined when the value keeps it. */
export type Rule<T> = (value: T) => Violation | undefined;

/** A rule for a text, with its options. */
export interface InputRule {
  readonly rule: Rule<string>;
  /** A DNS name or an address: a final dot is taken off. */
  readonly isAddress?: boolean;
  /** Changes the text to the form that Kubernetes needs. Default: as it is given. */
  readonly written?: (text: string) => string;
  /** A secret. Default: whether the argument is listed as one. */
  readonly isSecret?: boolean;
  /** True if an Output may turn out to be empty, such as an output that another stack lacks: it arrives as "". */
  readonly mayBeEmpty?: boolean;
}

/** The problems of one component's arguments, collected so that a user sees all of them at once. */
export class Problems {
  private readonly sentences: string[] = [];

  /** @param hidesValues true if the checked values are secret, so that no message shows them */
  constructor(private readonly hidesValues = false) {}

  /** Adds a problem of a property whose value may be shown. */
  add(property: string, value: unknown, violation: Violation): void {
    this.sentences.push(
      this.hidesValues
        ? secretErrorMessage(property, violation)
        : errorMessage(property, value, violation),
    );
  }

  /** Adds the problem that a value has with a rule, if it has one. A secret value is never shown. */
  check<T>(property: string, value: T, rule: Rule<T>, isSecret = false): void {
    const violation = rule(value);
    if (violation === undefined) return;
    if (isSecret) this.sentences.push(secretErrorMessage(property, violation));
    else this.add(property, value, violation);
  }

  /** Adds a problem that lies in no single value, such as a missing property. */
  addWithoutValue(property: string, violation: Violation): void {
    this.sentences.push(`${property}: ${violation}`);
  }

  get all(): readonly string[] {
    return this.sentences;
  }

  // No property paths: the engine prints the whole value behind each path, and a group may hold a password.
  throwIfAny(resource: string, args: object = {}): void {
    if (this.sentences.length === 0) return;
    const list = this.sentences.map((text) => `  - ${text}${whose(args, text)}`).join("\n");
    const count = this.sentences.length === 1 ? "a problem" : `${this.sentences.length} problems`;
    throw new pulumi.InputPropertiesError({
      message: `OpenNebula "${resource}" has ${count} in its arguments:\n${list}`,
      errors: [],
    });
  }
}

// Users don't count list entries from zero, so an entry with a name, such as a hypervisor, is called by it.
function whose(args: object, sentence: string): string {
  const [, list = "", index] = /^(\w+)\[(\d+)\]/.exec(sentence) ?? [];
  const name = valueAt(args, [list, index ?? "", "name"]);
  return typeof name !== "string" || sentence.includes(name) ? "" : ` (${name})`;
}

/** The sentence that names property, value, rule and what to do. */
export function errorMessage(property: string, value: unknown, violation: Violation): string {
  return `${property}: ${shown(value)} ${violation}`;
}

/** The sentence for a value that is secret. */
export function secretErrorMessage(property: string, violation: Violation): string {
  return `${property}: the value (not shown) ${violation}`;
}

function shown(value: unknown): string {
  const text = value === undefined ? "undefined" : JSON.stringify(value);
  return text.length > 120 ? `${text.slice(0, 117)}...` : text;
}
