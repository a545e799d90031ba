import * as pulumi from "@pulumi/pulumi";
import { onFailure } from "../validation";

/** Advice for an object that exists already, by the URN of its resource. */
type Advice = (urn: string) => string;

/** Explains what to do when an object exists before Pulumi creates it. Each advice needs a `name` of its own. */
export function explainExistingObject(
  name: string,
  advice: Advice = adoption,
): pulumi.ResourceHookBinding {
  return onFailure(`${name}-tells-of-left-behind`, ({ errors, urn }) => {
    const text = adviceOn(errors, urn, advice);
    if (text !== undefined) void pulumi.log.error(text);
  });
}

/** The advice, if the creation failed because the object exists. */
export function adviceOn(
  errors: readonly string[],
  urn: string,
  advice: Advice = adoption,
): string | undefined {
  return errors.some((error) => /\balready exists\b/.test(error)) ? advice(urn) : undefined;
}

/** Explains how to get a running front-end into the state without giving it new keys. */
export function describeAdoption(): string {
  return (
    "If you renamed the component or moved it to another parent, add its previous name or parent to `aliases`. " +
    "If the state is lost or an update was interrupted, run `npx opennebula-kubernetes up`, which adopts the front-end with its passwords and keys. " +
    "If it belongs to another stack, use that stack, or set another name or `namespace`."
  );
}

function adoption(urn: string): string {
  const [type = "", name = ""] = urn.split("::").slice(-2);
  const kind = type.split(":").at(-1) ?? type;
  return `${kind} ${name} exists in the cluster but not in the state of this stack. ${describeAdoption()}`;
}
