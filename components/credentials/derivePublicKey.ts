import { createPublicKey, type JsonWebKey } from "node:crypto";

// Derives an SSH public key with Node.js's crypto module, because the sshpk library takes 0.5 seconds to load.

/** Derives the public key, as "TYPE BASE64", from a private key. Returns undefined if the key cannot be parsed. */
export function derivePublicKey(privateKey: string): string | undefined {
  try {
    const blob = privateKey.includes("BEGIN OPENSSH")
      ? readOpensshBlob(privateKey)
      : encodeJwkBlob(createPublicKey(privateKey).export({ format: "jwk" }));
    return blob && `${readString(blob, 0).toString()} ${blob.toString("base64")}`;
  } catch {
    return undefined;
  }
}

/** The OpenSSH format stores the public key unencrypted, after the cipher name, KDF name, KDF options and key count. */
function readOpensshBlob(text: string): Buffer {
  const content = Buffer.from(text.replace(/-----[^-]+-----/g, ""), "base64");
  let offset = "openssh-key-v1\0".length;
  for (let skipped = 0; skipped < 3; skipped += 1) offset += 4 + content.readUInt32BE(offset);
  return readString(content, offset + 4);
}

function encodeJwkBlob(jwk: JsonWebKey): Buffer | undefined {
  const { kty, crv = "", n = "", e = "", x = "", y = "" } = jwk;
  if (kty === "RSA") return encodeStrings(Buffer.from("ssh-rsa"), encodeMpint(e), encodeMpint(n));
  if (crv === "Ed25519") return encodeStrings(Buffer.from("ssh-ed25519"), decodeBase64Url(x));
  const curve = `nistp${/^P-(\d+)$/.exec(crv)?.[1] ?? ""}`;
  if (kty !== "EC") return undefined;
  const point = Buffer.concat([Buffer.of(4), decodeBase64Url(x), decodeBase64Url(y)]);
  return encodeStrings(Buffer.from(`ecdsa-sha2-${curve}`), Buffer.from(curve), point);
}

function decodeBase64Url(text: string): Buffer {
  return Buffer.from(text, "base64url");
}

/** Encodes an SSH mpint, which needs a leading zero byte if its high bit is set. */
function encodeMpint(text: string): Buffer {
  const number = decodeBase64Url(text);
  return (number[0] ?? 0) < 128 ? number : Buffer.concat([Buffer.of(0), number]);
}

function encodeStrings(...parts: readonly Buffer[]): Buffer {
  return Buffer.concat(
    parts.flatMap((part) => {
      const length = Buffer.alloc(4);
      length.writeUInt32BE(part.length);
      return [length, part];
    }),
  );
}

function readString(content: Buffer, offset: number): Buffer {
  const start = offset + 4;
  const end = start + content.readUInt32BE(offset);
  if (end > content.length) throw new RangeError("The key is truncated.");
  return content.subarray(start, end);
}
