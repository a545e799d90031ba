import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import type { JsonObject } from "../../util/json";

/** Reads the values of a message. */
export function fromStruct(message: Struct | undefined): JsonObject {
  return message?.toJavaScript() ?? {};
}

/** Writes values into a message. */
export function toStruct(values: JsonObject): Struct {
  return Struct.fromJavaScript(values);
}
