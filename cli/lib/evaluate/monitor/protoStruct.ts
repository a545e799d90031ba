import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import type { JsonObject } from "../../util/json";

/** Converts a protobuf `Struct` to a plain object. */
export function fromStruct(message: Struct | undefined): JsonObject {
  return message?.toJavaScript() ?? {};
}

/** Converts a plain object to a protobuf `Struct`. */
export function toStruct(values: JsonObject): Struct {
  return Struct.fromJavaScript(values);
}
