// The equivalent of an SDK function, for code that the CLI shares with the component. Loading the SDK takes a second.
import type { Output } from "@pulumi/pulumi";

/** Returns true for a Pulumi `Output`, like `Output.isInstance`. */
export function isOutput(value: unknown): value is Output<unknown> {
  if (typeof value !== "object" || value === null) return false;
  return "apply" in value && typeof value.apply === "function";
}
