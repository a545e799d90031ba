import { type JsonObject, objectAt, textAt, textsAt } from "../../../lib/util/json";
import type { Request } from "../options";

/** The resources that `destroy` deletes with these options: all, or those that they choose, with what depends on them. */
export function affectedBy(
  { options }: Pick<Request, "options">,
  resources: readonly JsonObject[],
): JsonObject[] {
  const [targets, excluded] = [/^(--target|-t)$/, /^(--exclude|-x)$/].map((name) =>
    valuesOf(options, name).map(patternOf),
  );
  const isIn = (patterns: readonly RegExp[] = [], one: JsonObject): boolean =>
    patterns.some((pattern) => pattern.test(textAt(one, "urn") ?? ""));
  const chosen =
    targets === undefined || targets.length === 0
      ? resources
      : withDependents(
          resources.filter((one) => isIn(targets, one)),
          resources,
        );
  const sparesProtected = options.includes("--exclude-protected");
  const spared = withNeeds(
    resources.filter((one) => isIn(excluded, one) || (sparesProtected && one["protect"] === true)),
    resources,
  );
  return chosen.filter((one) => !spared.has(one));
}

function valuesOf(options: readonly string[], name: RegExp): string[] {
  return options.flatMap((option, at) => {
    const [, key = "", value] = /^([^=]+)=(.*)$/s.exec(option) ?? [option, option];
    const given = value ?? options[at + 1];
    return name.test(key) && given !== undefined ? [given] : [];
  });
}

/** As Pulumi reads it: one star stands for a part of a URN, and two for any number of them. */
function patternOf(urn: string): RegExp {
  const parts = urn.split(/(\*\*?)/).map((part) => {
    if (part === "**") return ".*";
    return part === "*" ? "[^:]*" : part.replace(/[.$^+?()[\]{}|\\]/g, "\\$&");
  });
  return new RegExp(`^${parts.join("")}$`, "s");
}

/** Without --target-dependents, Pulumi refuses to delete what others need. */
function withDependents(
  chosen: readonly JsonObject[],
  resources: readonly JsonObject[],
): JsonObject[] {
  const found = new Set(chosen);
  const urns = new Set(chosen.map((one) => textAt(one, "urn")));
  for (let size = -1; size < found.size;) {
    size = found.size;
    for (const one of resources) {
      if (found.has(one) || !neededBy(one).some((urn) => urns.has(urn))) continue;
      found.add(one);
      urns.add(textAt(one, "urn"));
    }
  }
  return resources.filter((one) => found.has(one));
}

/** What stays needs others, such as a claim its namespace, so Pulumi leaves these, too. */
function withNeeds(
  kept: readonly JsonObject[],
  resources: readonly JsonObject[],
): ReadonlySet<JsonObject> {
  const found = new Set(kept);
  // A set also gives what is added meanwhile.
  for (const one of found) {
    const needed = neededBy(one);
    for (const other of resources) {
      if (needed.includes(textAt(other, "urn") ?? "")) found.add(other);
    }
  }
  return found;
}

/** What a resource can't be without. */
function neededBy(one: JsonObject): string[] {
  const inputs = objectAt(one, "propertyDependencies");
  const provider = textAt(one, "provider")?.split("::").slice(0, -1).join("::");
  return [
    ...[textAt(one, "parent"), textAt(one, "deletedWith"), provider].flatMap((urn) => urn ?? []),
    ...textsAt(one, "dependencies"),
    ...Object.keys(inputs).flatMap((name) => textsAt(inputs, name)),
  ];
}
