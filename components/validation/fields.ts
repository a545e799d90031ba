import * as pulumi from "@pulumi/pulumi";
import { CodedError } from "../util";
import { checkWhenKnown, isDeferred } from "./inputs";
import { isPlaceholder } from "./placeholders";
import {
  formatViolation,
  type InputRule,
  type Problems,
  type Rule,
  formatSecretViolation,
} from "./problems";
import { withoutFinalDot } from "./rules/addresses";
import { getInputType } from "./schema";

/**
 * Validates and normalizes a string input, and marks it as secret if required. A plain value is checked immediately. A
 * deferred value is checked when it resolves, and resources that use the returned input wait for that check.
 */
export function checkInput(
  problems: Problems,
  property: string,
  input: pulumi.Input<string>,
  ruleOrOptions: Rule<string> | InputRule,
): pulumi.Input<string> {
  const {
    rule,
    isAddress = false,
    normalize = isAddress ? withoutFinalDot : (text: string) => text,
    isSecret = secretInputPaths.includes(property),
    mayBeEmpty = false,
  } = typeof ruleOrOptions === "function" ? { rule: ruleOrOptions } : ruleOrOptions;
  const convert = (text: string): string => (isPlaceholder(text) ? text : normalize(text));
  if (!isDeferred(input)) {
    problems.check(property, input, rule, isSecret);
    const text = rule(input) === undefined ? convert(input) : input;
    return isSecret ? pulumi.secret(text) : text;
  }
  const output: pulumi.Output<unknown> = pulumi.output(isSecret ? pulumi.secret(input) : input);
  if (!mayBeEmpty) return checkDeferredInput(property, output, rule).apply(convert);
  const orEmpty = output.apply((value) => value ?? "");
  const ruleUnlessEmpty: Rule<string> = (text) => (text === "" ? undefined : rule(text));
  return checkDeferredInput(property, orEmpty, ruleUnlessEmpty).apply(convert);
}

/** Validates a string Output when it resolves. The returned Output fails if the value violates the rule. */
export function checkDeferredInput(
  property: string,
  output: pulumi.Output<unknown>,
  rule: Rule<string>,
): pulumi.Output<string> {
  return pulumi.all([output, pulumi.isSecret(output)]).apply(([value, isSecret]) => {
    if (typeof value === "string" && isPlaceholder(value)) return value;
    // An Output from another language or from untyped code can resolve to any type.
    const violation = typeof value === "string" ? rule(value) : "must be a string.";
    if (typeof value === "string" && violation === undefined) return value;
    throw new CodedError(
      "InvalidInput",
      isSecret
        ? formatSecretViolation(property, violation ?? "", value)
        : formatViolation(property, value, violation ?? ""),
    );
  });
}

/** Makes an input fail if it is a Pulumi secret, for objects that more users can read than a Secret. */
export function rejectSecret(
  property: string,
  input: pulumi.Input<string>,
  violation: string,
): pulumi.Input<string> {
  if (!isDeferred(input)) return input;
  const output = pulumi.output(input);
  return pulumi.all([output, pulumi.isSecret(output)]).apply(([text, isSecret]) => {
    if (!isSecret) return text;
    const message = formatSecretViolation(property, `is a Pulumi secret, and ${violation}`);
    throw new CodedError("InvalidInput", message);
  });
}

/** Paths of the inputs that are always secret. They are encrypted in the Pulumi state and never appear in messages. */
export const secretInputPaths: readonly string[] = [
  "credentials.oneadminPassword",
  "credentials.sshPrivateKey",
  "credentials.sshHostKey",
  "database.password",
  "keyRotation.formerBackupPassword",
  "image.build.password",
  "packageLogin.username",
  "packageLogin.password",
  "enrolment.login.privateKey",
  "recovery.password",
  "vmBackup.repository.s3.accessKeyId",
  "vmBackup.repository.s3.secretAccessKey",
  ...["backup.copy", "vmBackup.copy"].flatMap((group) => [
    `${group}.s3.accessKeyId`,
    `${group}.s3.secretAccessKey`,
    `${group}.sftp.privateKey`,
  ]),
  ...["backup", "restore"].flatMap((group) => [
    `${group}.password`,
    `${group}.repository.s3.accessKeyId`,
    `${group}.repository.s3.secretAccessKey`,
    `${group}.repository.sftp.privateKey`,
  ]),
];

/** Makes the properties `K` required, because their defaults have been applied. */
export type WithDefaults<T, K extends keyof T> = Omit<T, K> & Readonly<Required<Pick<T, K>>>;

/** Rules for the properties of an object and its nested objects. The rule of a list applies to each element. */
export type FieldRules<T> = { readonly [K in keyof T]?: FieldRule<Known<T[K]>> };

/** The plain value of an optional input. */
type Known<V> = Exclude<NonNullable<V>, Promise<unknown> | pulumi.OutputInstance<unknown>>;

type FieldRule<V> = [V] extends [readonly (infer Element)[]]
  ? FieldRule<Known<Element>>
  : [V] extends [number]
    ? Rule<number>
    : [V] extends [pulumi.Input<string | undefined>]
      ? Rule<string> | InputRule
      : FieldRules<V>;

type AnyRule = Rule<unknown> | InputRule | FieldRules<object>;

/** Validates the properties that are set. Returns a copy of the object with checked Outputs and marked secrets. */
export function checkFields<T extends object>(
  problems: Problems,
  path: string,
  object: T,
  rules: FieldRules<T>,
): T {
  const prefix = path === "" ? "" : `${path}.`;
  const checked = Object.entries(rules).map(([key, rule]) => [
    key,
    checkField(problems, prefix + key, Reflect.get(object, key), rule as AnyRule),
  ]);
  const defined = checked.filter(([, value]) => value !== undefined);
  return { ...object, ...Object.fromEntries(defined) } as T;
}

function checkField(problems: Problems, property: string, value: unknown, rule: AnyRule): unknown {
  if (Array.isArray(value)) {
    return value.map((item, index) => checkField(problems, `${property}[${index}]`, item, rule));
  }
  if (isDeferred(value) && !expectsString(property)) {
    return checkWhenKnown(problems, value, (deferredProblems, known) =>
      checkField(deferredProblems, property, known, rule),
    );
  }
  if (typeof value === "string" || isDeferred(value)) {
    return checkInput(problems, property, value as string, rule as InputRule);
  }
  if (typeof value === "object" && value !== null) {
    return checkFields(problems, property, value, rule);
  }
  if (value !== undefined) problems.check(property, value, rule as Rule<unknown>);
  return value;
}

function expectsString(property: string): boolean {
  const type = getInputType(property.replaceAll(/\[\d+\]/g, ""));
  const { type: name = "string" } = (property.endsWith("]") ? type?.items : type) ?? {};
  return name === "string";
}
