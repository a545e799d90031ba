import {
  asObject,
  someDeep,
  isObject,
  type Json,
  type JsonObject,
  replaceDeep,
  getValue,
} from "../../util/json";

/** Pulumi's wire sentinel for a value that is unknown until the update. */
export const unknownValue = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Key under which Pulumi's wire format tags special objects, such as secrets and assets. */
export const signatureKey = "4dabf18193072939515e22adb298388d";

/** Values of `signatureKey`, by kind of object. */
export const signatures = {
  secret: "1b47061264138c4ac30d75fd1eb44270",
  outputValue: "d0e6a833031e9bbcd3f4e8bde6ca49a4",
  resource: "5cf8f73096256a8f31e491e813e4eb8e",
  asset: "c44067f5952c0a294b673a41bacd8c17",
  archive: "0def7320c3a5731c473e5ecbe6d01bc7",
} as const;

/**
 * Unwraps each serialized output value to a plain value, a secret or the unknown sentinel. Remote components and
 * functions receive their inputs as output values.
 */
export function unwrapOutputValues(inputs: JsonObject): JsonObject {
  return asObject(unwrap(inputs));
}

function unwrap(value: Json): Json {
  return replaceDeep(value, (part) => {
    // Return inputs without output values as they are, because copying every input would be slow.
    if (!someDeep(part, isOutputValue)) return part;
    if (!isObject(part) || !isOutputValue(part)) return undefined;
    const inner = "value" in part ? unwrap(part["value"] ?? null) : unknownValue;
    return part["secret"] === true ? { [signatureKey]: signatures.secret, value: inner } : inner;
  });
}

function isOutputValue(value: Json): boolean {
  return getValue(value, signatureKey) === signatures.outputValue;
}
