import * as pulumi from "@pulumi/pulumi";
import { checkWhenKnown, isDeferred } from "./deferred";
import {
  errorMessage,
  type InputRule,
  type Problems,
  type Rule,
  secretErrorMessage,
} from "./problems";
import { withoutFinalDot } from "./rules/addresses";
import { typeAt } from "./schema";

/**
 * Checks an input against a rule, and marks it if it is secret. A plain value is checked at once and its problem
 * collected; a deferred one is checked when it is known, and what uses the returned input waits for that.
 */
export function checkInput(
  problems: Problems,
  property: string,
  input: pulumi.Input<string>,
  checked: Rule<string> | InputRule,
): pulumi.Input<string> {
  const {
    rule,
    isAddress = false,
    written = isAddress ? withoutFinalDot : (text: string) => text,
    isSecret = secretArguments.includes(property),
    mayBeEmpty = false,
  } = typeof checked === "function" ? { rule: checked } : checked;
  if (!isDeferred(input)) {
    problems.check(property, input, rule, isSecret);
    const text = rule(input) === undefined ? written(input) : input;
    return isSecret ? pulumi.secret(text) : text;
  }
  const output: pulumi.Output<unknown> = pulumi.output(isSecret ? pulumi.secret(input) : input);
  if (!mayBeEmpty) return checkDeferredInput(property, output, rule).apply(written);
  const given = output.apply((value) => value ?? "");
  const ruleIfGiven: Rule<string> = (text) => (text === "" ? undefined : rule(text));
  return checkDeferredInput(property, given, ruleIfGiven).apply(written);
}

/** Does the same as `checkInput`, for a value that is known later in any case. */
export function checkDeferredInput(
  property: string,
  output: pulumi.Output<unknown>,
  rule: Rule<string>,
): pulumi.Output<string> {
  return pulumi.all([output, pulumi.isSecret(output)]).apply(([value, isSecret]) => {
    // An Output of another language, or of a looser program, may turn out to be anything.
    const violation = typeof value === "string" ? rule(value) : "is not a text; give one.";
    if (typeof value === "string" && violation === undefined) return value;
    throw new Error(
      isSecret
        ? secretErrorMessage(property, violation ?? "")
        : errorMessage(property, value, violation ?? ""),
    );
  });
}

/** A text that isn't known yet. The SDK has no public name for it; everything else would be a lie at preview. */
export function unknownText(): pulumi.Output<string> {
  const unknown: unknown = Reflect.get(pulumi, "unknown");
  return pulumi.output({ unknown }).apply((holder) => String(holder.unknown));
}

/** Arguments that are always secret: marked in Pulumi's state and in all that is made of them, and shown in no message. */
export const secretArguments: readonly string[] = [
  "credentials.oneadminPassword",
  "credentials.sshPrivateKey",
  "credentials.sshHostKey",
  "database.password",
  "keyRotation.formerBackupPassword",
  "image.build.password",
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

/** Arguments of which these fields have their defaults in place. */
export type WithDefaults<T, K extends keyof T> = Omit<T, K> & Readonly<Required<Pick<T, K>>>;

/** Rules for the fields of a group, and of groups in it. The rule of a list is for each of its elements. */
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

/** Checks the fields that are given, and returns the group with its Outputs checked and its secrets marked. */
export function checkFields<T extends object>(
  problems: Problems,
  path: string,
  group: T,
  rules: FieldRules<T>,
): T {
  const prefix = path === "" ? "" : `${path}.`;
  const checked = Object.entries(rules).map(([key, rule]) => [
    key,
    checkField(problems, prefix + key, Reflect.get(group, key), rule as AnyRule),
  ]);
  const given = checked.filter(([, value]) => value !== undefined);
  return { ...group, ...Object.fromEntries(given) } as T;
}

function checkField(problems: Problems, property: string, value: unknown, rule: AnyRule): unknown {
  if (Array.isArray(value)) {
    return value.map((item, index) => checkField(problems, `${property}[${index}]`, item, rule));
  }
  if (isDeferred(value) && !expectsString(property)) {
    return checkWhenKnown(problems, value, (late, known) =>
      checkField(late, property, known, rule),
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
  const type = typeAt(property.replaceAll(/\[\d+\]/g, ""));
  const { type: name = "string" } = (property.endsWith("]") ? type?.items : type) ?? {};
  return name === "string";
}
