import { textAt, type JsonObject } from "../../util/json";
import { placeholderPrefix, placeholder } from "../resources/secrets";

/**
 * Answers getPublicKey of the tls provider: manifests contain public keys. For the placeholder of an encrypted private key
 * it returns another placeholder.
 */
export async function publicKeyAnswer(inputs: JsonObject): Promise<JsonObject> {
  const key = textAt(inputs, "privateKeyOpenssh") ?? textAt(inputs, "privateKeyPem") ?? "";
  const stoodFor = key.split("\n").find((line) => line.startsWith(placeholderPrefix));
  if (stoodFor !== undefined) {
    return {
      publicKeyOpenssh: placeholder("public-key-of", stoodFor.slice(placeholderPrefix.length)),
    };
  }
  // Loading the library takes a tenth of the start, and only a user's own keys need it.
  const { default: sshpk } = await import("sshpk");
  const parsed = sshpk.parsePrivateKey(key, "auto").toPublic();
  parsed.comment = "";
  return { publicKeyOpenssh: `${parsed.toString("ssh").trim()}\n` };
}
