import { type JsonObject, getObject, getString, getStrings } from "../../../lib/util/json";
import type { UpOptions } from "../options";

/** Returns the resources that `destroy` deletes, taking --target, --exclude and --exclude-protected into account. */
export function listDestroyTargets(
  { options: pulumiArgs }: Pick<UpOptions, "options">,
  resources: readonly JsonObject[],
): JsonObject[] {
  const [targets, excluded] = [/^(--target|-t)$/, /^(--exclude|-x)$/].map((name) =>
    getFlagValues(pulumiArgs, name).map(toUrnPattern),
  );
  const matches = (patterns: readonly RegExp[] = [], resource: JsonObject): boolean =>
    patterns.some((pattern) => pattern.test(getString(resource, "urn") ?? ""));
  const selected =
    targets === undefined || targets.length === 0
      ? resources
      : withDependents(
          resources.filter((resource) => matches(targets, resource)),
          resources,
        );
  const excludesProtected = pulumiArgs.includes("--exclude-protected");
  const retained = withDependencies(
    resources.filter(
      (resource) =>
        matches(excluded, resource) || (excludesProtected && resource["protect"] === true),
    ),
    resources,
  );
  return selected.filter((resource) => !retained.has(resource));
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

/** Adds all transitive dependents. Pulumi either deletes them too (--target-dependents) or rejects the command. */
function withDependents(
  selected: readonly JsonObject[],
  resources: readonly JsonObject[],
): JsonObject[] {
  const found = new Set(selected);
  const urns = new Set(selected.map((resource) => getString(resource, "urn")));
  for (let size = -1; size < found.size;) {
    size = found.size;
    for (const resource of resources) {
      if (found.has(resource) || !listDependencies(resource).some((urn) => urns.has(urn))) continue;
      found.add(resource);
      urns.add(getString(resource, "urn"));
    }
  }
  return resources.filter((resource) => found.has(resource));
}

/**
 * Adds all transitive dependencies, such as the namespace of a PVC. Pulumi keeps them along with an excluded resource.
 */
function withDependencies(
  kept: readonly JsonObject[],
  resources: readonly JsonObject[],
): ReadonlySet<JsonObject> {
  const found = new Set(kept);
  // Iterating over a Set also visits the items that are added during the loop.
  for (const resource of found) {
    const dependencies = listDependencies(resource);
    for (const other of resources) {
      if (dependencies.includes(getString(other, "urn") ?? "")) found.add(other);
    }
  }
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
