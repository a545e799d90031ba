import { generateKeyPairSync } from "node:crypto";
import sshpk from "sshpk";

export interface SampleKeyPair {
  readonly privateKey: string;
  /** In OpenSSH format, without a comment. */
  readonly publicKey: string;
}

/** Derives the OpenSSH public key from a private key, as the tls provider does. */
export function deriveSamplePublicKey(pem: string): string {
  const key = sshpk.parsePrivateKey(pem, "auto").toPublic();
  key.comment = "";
  return key.toString("ssh").trim();
}

function toKeyPair(privateKey: string): SampleKeyPair {
  return { privateKey, publicKey: deriveSamplePublicKey(privateKey) };
}

const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
const ec = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;

/** Generates an RSA key pair like oneadmin's. */
export function generateUserKey(): SampleKeyPair {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  return toKeyPair(privateKey.export({ type: "pkcs1", format: "pem" }));
}

/** Generates an Ed25519 key pair like the SSH server's. */
export function generateHostKey(): SampleKeyPair {
  return toKeyPair(sshpk.generatePrivateKey("ed25519").toString("openssh"));
}

/** Keys generated for each run, so that the repository contains no private key. */
export const sampleKeys = {
  pkcs1: toKeyPair(rsa.export({ type: "pkcs1", format: "pem" })),
  pkcs8: toKeyPair(rsa.export({ type: "pkcs8", format: "pem" })),
  sec1: toKeyPair(ec.export({ type: "sec1", format: "pem" })),
  openssh: toKeyPair(sshpk.generatePrivateKey("ed25519").toString("openssh")),
  /** An encrypted private key, which reveals only its algorithm. */
  encrypted: rsa.export({
    type: "pkcs8",
    format: "pem",
    cipher: "aes-256-cbc",
    passphrase: "canary-phrase",
  }),
  get credentials(): { sshPrivateKey: string; sshHostKey: string } {
    return { sshPrivateKey: this.pkcs1.privateKey, sshHostKey: this.openssh.privateKey };
  },
};

/** Builds a well-formed OpenSSH public key from a name of at most 32 characters. It has no private key. */
export function buildFakePublicKey(name: string): string {
  const parts = [Buffer.from("ssh-ed25519"), Buffer.alloc(32, `${name} `)];
  const framed = parts.flatMap((part) => [Buffer.from([0, 0, 0, part.length]), part]);
  return `ssh-ed25519 ${Buffer.concat(framed).toString("base64")}`;
}
