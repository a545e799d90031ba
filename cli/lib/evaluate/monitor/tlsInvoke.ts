import { textAt, type JsonObject } from "../../util/json";
import { placeholderPrefix, placeholder } from "../resources/secrets";

/**
 * Implements the TLS provider's `getPublicKey`, because manifests contain public keys. Returns a placeholder if the
 * private key is one.
 */
export async function publicKeyAnswer(inputs: JsonObject): Promise<JsonObject> {
  const key = textAt(inputs, "privateKeyOpenssh") ?? textAt(inputs, "privateKeyPem") ?? "";
  const keyPlaceholder = key.split("\n").find((line) => line.startsWith(placeholderPrefix));
  if (keyPlaceholder !== undefined) {
    return {
      publicKeyOpenssh: placeholder(
        "public-key-of",
        keyPlaceholder.slice(placeholderPrefix.length),
      ),
    };
  }
  // Imported lazily: sshpk takes a tenth of the start-up time, and only user-supplied keys need it.
  const { default: sshpk } = await import("sshpk");
  const parsed = sshpk.parsePrivateKey(key, "auto").toPublic();
  parsed.comment = "";
  return { publicKeyOpenssh: `${parsed.toString("ssh").trim()}\n` };
}
