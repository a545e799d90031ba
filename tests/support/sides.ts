import type { SnapshotResource, StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import type { JsonObject } from "../../cli/lib/util/json";
import { componentType } from "../../components/util";

/** A resource; its key is "type::name", with the types of its parents in front, joined by "$". */
export function declared(
  key: string,
  inputs: JsonObject = {},
  more: Partial<SnapshotResource> = {},
): SnapshotResource {
  const [chain = "", name = ""] = key.split("::");
  const type = chain.slice(chain.lastIndexOf("$") + 1);
  return { key, type, name, inputs, aliases: [], ...more };
}

/** A front-end without arguments. */
export const frontEnd = declared(`${componentType}::one`, {}, { frontEnd: "one" });

/** One side of a comparison. */
export function sideOf(...resources: SnapshotResource[]): StackSnapshot {
  return { project: "cloud", stack: "dev", resources, encrypted: {} };
}

/** A Kubernetes object of the front-end. */
export function objectIn(kind: string, inputs: JsonObject = {}, name = "one"): SnapshotResource {
  const key = `${componentType}$kubernetes:core/v1:${kind}::${name}`;
  return declared(key, { kind, ...inputs }, { frontEnd: "one" });
}
