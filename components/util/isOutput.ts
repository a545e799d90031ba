import type { Output } from "@pulumi/pulumi";

/** Returns true for a Pulumi `Output`. For code that the CLI shares: `Output.isInstance` would load the SDK, which takes a second. */
export function isOutput(value: unknown): value is Output<unknown> {
  if (typeof value !== "object" || value === null) return false;
  return "apply" in value && typeof value.apply === "function";
}
