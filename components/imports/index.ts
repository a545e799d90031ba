// The addresses besides the public ones from which tenants may import images.

import * as pulumi from "@pulumi/pulumi";
import type { PodPart } from "../pod";
import { checkFields, cidrRange, type Problems } from "../validation";

interface ImportSettings {
  readonly importRanges?: pulumi.Input<pulumi.Input<string>[]>;
}

export function resolveImportRanges(problems: Problems, { importRanges }: ImportSettings) {
  // A stack file's default is the empty list.
  if (Array.isArray(importRanges) && importRanges.length === 0) return undefined;
  return checkFields(problems, "", { importRanges }, { importRanges: cidrRange }).importRanges;
}

/** Builds the variable that oned's datastore driver inherits. */
export function buildImportPart({ importRanges }: ImportSettings): PodPart {
  if (importRanges === undefined) return {};
  const value = pulumi.output(importRanges).apply((ranges) => ranges.join(" "));
  return { oned: { env: [{ name: "OPENNEBULA_IMPORT_RANGES", value }] } };
}
