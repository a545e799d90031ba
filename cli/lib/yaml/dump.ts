import type { Json } from "../util/json";
import { dump } from "./jsYaml";

/** Writes a value as a YAML document that has the same meaning in YAML 1.1 and 1.2, and always the same bytes. */
export function toYaml(value: Json): string {
  // No folded lines and no references, so that a diff shows each change in its place.
  return dump(value, { lineWidth: -1, noRefs: true, quoteStyle: "double" });
}
