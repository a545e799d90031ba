import { isSecret, revealed } from "../evaluate/resources/secrets";
import { signatureKey, signatures } from "../evaluate/resources/signatures";
import { type Json, type JsonObject, replaceIn } from "../util/json";

/** Wraps a value as a plaintext secret for `pulumi stack import`, which encrypts it. */
export function sealed(value: Json): JsonObject {
  return { [signatureKey]: signatures.secret, plaintext: JSON.stringify(revealed(value)) };
}

/** Converts every secret in an evaluated value to the `pulumi stack import` format. */
export function withSealed(value: Json): Json {
  return replaceIn(value, (part) => (isSecret(part) ? sealed(part) : undefined));
}
