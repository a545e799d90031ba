import { isObject, type Json, type JsonObject, mapObject } from "../../util/json";
import { segments } from "./fields";

/**
 * The declared object with the former values of what its option `ignoreChanges` names, as an update leaves them. `paths` are
 * Pulumi's, such as `spec.ports[*].nodePort`.
 */
export function withIgnored(
  declared: JsonObject,
  former: JsonObject,
  paths: readonly string[],
): JsonObject {
  return paths.reduce((object, path) => {
    const kept = keptAt(object, former, segments(path));
    return isObject(kept) ? kept : object;
  }, declared);
}

// Like Pulumi, it doesn't ignore items that were added to a list or removed from it.
function keptAt(
  declared: Json | undefined,
  former: Json | undefined,
  [key, ...further]: readonly string[],
): Json | undefined {
  if (key === undefined) return former;
  if (Array.isArray(declared) && Array.isArray(former)) {
    if (key === "*" && declared.length !== former.length) return declared;
    return declared.map((item, i) => {
      const isNamed = i < former.length && (key === "*" || key === String(i));
      return isNamed ? (keptAt(item, former[i], further) ?? null) : item;
    });
  }
  if (!isObject(declared)) return declared;
  const there = isObject(former) ? former : {};
  if (key !== "*") return withMember(declared, key, keptAt(declared[key], there[key], further));
  if (further.length === 0) return there;
  return mapObject(declared, (item, name) => keptAt(item, there[name], further) ?? null);
}

function withMember(object: JsonObject, key: string, value: Json | undefined): JsonObject {
  const { [key]: _, ...others } = object;
  return value === undefined ? others : { ...others, [key]: value };
}
