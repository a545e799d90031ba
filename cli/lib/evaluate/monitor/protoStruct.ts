import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import type { JsonObject } from "../../util/json";

export function fromStruct(message: Struct | undefined): JsonObject {
  return message?.toJavaScript() ?? {};
}

export function toStruct(values: JsonObject): Struct {
  return Struct.fromJavaScript(values);
}
