import { isSecret, revealed } from "../evaluate/resources/secrets";
import { signatureKey, signatures } from "../evaluate/resources/signatures";
import { type Json, type JsonObject, replaceIn } from "../util/json";

/** A secret as Pulumi imports it, which then encrypts it. */
export function sealed(value: Json): JsonObject {
  return { [signatureKey]: signatures.secret, plaintext: JSON.stringify(revealed(value)) };
}

/** The value with each secret of a rehearsal as Pulumi imports it. */
export function withSealed(value: Json): Json {
  return replaceIn(value, (part) => (isSecret(part) ? sealed(part) : undefined));
}
