import { type JsonObject, getObject, getString, getStrings } from "../../../lib/util/json";
import type { UpOptions } from "../options";

/** Returns the resources that `destroy` deletes, taking --target, --exclude and --exclude-protected into account. */
export function listDestroyTargets(
  { options: pulumiArgs }: Pick<UpOptions, "options">,
  resources: readonly JsonObject[],
): JsonObject[] {
  const [targets = [], excluded = []] = [/^(--target|-t)$/, /^(--exclude|-x)$/].map((name) =>
    getFlagValues(pulumiArgs, name).map(toUrnPattern),
  );
  const getUrn = (resource: JsonObject): string => getString(resource, "urn") ?? "";
  const matches = (patterns: readonly RegExp[], resource: JsonObject): boolean =>
    patterns.some((pattern) => pattern.test(getUrn(resource)));
  const dependencies = new Map(resources.map((resource) => [resource, listDependencies(resource)]));
  const dependsOn = (resource: JsonObject, other: JsonObject): boolean =>
    dependencies.get(resource)?.includes(getUrn(other)) === true;
  // Pulumi either deletes the dependents of a target too (--target-dependents), or rejects the command.
  const selected = collectTransitively(
    resources.filter((resource) => targets.length === 0 || matches(targets, resource)),
    (target) => resources.filter((other) => dependsOn(other, target)),
  );
  const excludesProtected = pulumiArgs.includes("--exclude-protected");
  // Pulumi keeps the dependencies of an excluded resource, such as the namespace of a PVC.
  const retained = collectTransitively(
    resources.filter(
      (resource) =>
        matches(excluded, resource) || (excludesProtected && resource["protect"] === true),
    ),
    (kept) => resources.filter((other) => dependsOn(kept, other)),
  );
  return resources.filter((resource) => selected.has(resource) && !retained.has(resource));
}

function getFlagValues(pulumiArgs: readonly string[], name: RegExp): string[] {
  return pulumiArgs.flatMap((option, index) => {
    const [, key = "", value] = /^([^=]+)=(.*)$/s.exec(option) ?? [option, option];
    const flagValue = value ?? pulumiArgs[index + 1];
    return name.test(key) && flagValue !== undefined ? [flagValue] : [];
  });
}

/** Compiles a URN glob as Pulumi does: `*` matches within one segment, and `**` across segments. */
function toUrnPattern(urn: string): RegExp {
  const parts = urn.split(/(\*\*?)/).map((part) => {
    if (part === "**") return ".*";
    return part === "*" ? "[^:]*" : part.replace(/[.$^+?()[\]{}|\\]/g, "\\$&");
  });
  return new RegExp(`^${parts.join("")}$`, "s");
}

/** Returns the start items and all items that `listNext` reaches from them. */
function collectTransitively<T>(start: readonly T[], listNext: (item: T) => T[]): Set<T> {
  const found = new Set(start);
  // Iterating over a Set also visits the items that are added during the loop.
  for (const item of found) for (const next of listNext(item)) found.add(next);
  return found;
}

/** Returns the URNs that a resource depends on, including its parent and provider. */
function listDependencies(resource: JsonObject): string[] {
  const inputs = getObject(resource, "propertyDependencies");
  const provider = getString(resource, "provider")?.split("::").slice(0, -1).join("::");
  return [
    ...[getString(resource, "parent"), getString(resource, "deletedWith"), provider].flatMap(
      (urn) => urn ?? [],
    ),
    ...getStrings(resource, "dependencies"),
    ...Object.keys(inputs).flatMap((name) => getStrings(inputs, name)),
  ];
}
