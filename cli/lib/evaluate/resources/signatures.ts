import {
  asObject,
  holds,
  isObject,
  type Json,
  type JsonObject,
  replaceIn,
  valueAt,
} from "../../util/json";

/** The mark of the SDK and the engine for a value that only an update knows. */
export const unknownValue = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** The SDK marks an object that isn't a map by this key. */
export const signatureKey = "4dabf18193072939515e22adb298388d";

/** Kinds of such objects, by the key's value. */
export const signatures = {
  secret: "1b47061264138c4ac30d75fd1eb44270",
  outputValue: "d0e6a833031e9bbcd3f4e8bde6ca49a4",
  resource: "5cf8f73096256a8f31e491e813e4eb8e",
  asset: "c44067f5952c0a294b673a41bacd8c17",
  archive: "0def7320c3a5731c473e5ecbe6d01bc7",
} as const;

/**
 * The inputs with each output value as what it holds: a value, a secret or an unknown. Components of other packages,
 * and functions, get their inputs as output values.
 */
export function withoutOutputValues(inputs: JsonObject): JsonObject {
  return asObject(resolved(inputs));
}

function resolved(value: Json): Json {
  return replaceIn(value, (part) => {
    // Most inputs have none: copying them would take more time than everything else.
    if (!holds(part, isOutputValue)) return part;
    if (!isObject(part) || !isOutputValue(part)) return undefined;
    const held = "value" in part ? resolved(part["value"] ?? null) : unknownValue;
    return part["secret"] === true ? { [signatureKey]: signatures.secret, value: held } : held;
  });
}

function isOutputValue(value: Json): boolean {
  return valueAt(value, signatureKey) === signatures.outputValue;
}
