import type * as Sshpk from "sshpk";
import { tryOrUndefined } from "../util";
import { type InputRule, normalizePem, type Rule } from "../validation";

const privateKeyPattern =
  /^-----BEGIN ((?:OPENSSH |RSA |EC )?PRIVATE KEY)-----\r?\n[\s\S]+-----END \1-----$/;

/** Validates a private key. It must have no passphrase, because it is used unattended. */
export const privateKeyRule: Rule<string> = (value) => {
  const text = restoreLineBreaks(value.trim());
  const [, keyType] = privateKeyPattern.exec(text) ?? [];
  if (text.startsWith("PuTTY-User-Key-File")) {
    return "is a PuTTY key, which OpenSSH cannot read. Use the output of Conversions > Export OpenSSH key in PuTTYgen.";
  }
  if (/^(ssh-|ecdsa-)\S+ AAAA/.test(text)) {
    return "is a public key. Use the matching private key.";
  }
  if (/^[~.]{0,2}[/][^\n]+$/.test(text)) {
    return "is a file path. Use the contents of the file.";
  }
  if (text.includes("ENCRYPTED") || hasPassphrase(text)) {
    return "has a passphrase, but the key is used unattended. Use a key without one, such as a copy on which you ran `ssh-keygen -p`.";
  }
  return keyType === undefined
    ? "is not a usable private key. Use a key in PEM or OpenSSH format, without a passphrase."
    : undefined;
};

/** Validates a user-supplied private key and normalizes its line endings for OpenSSH. */
export const privateKeyInput: InputRule = {
  rule: privateKeyRule,
  normalize: (key) => `${restoreLineBreaks(key.trim()).replaceAll("\r\n", "\n")}\n`,
};

// Restores the line breaks of a key that was pasted as one line.
function restoreLineBreaks(text: string): string {
  return privateKeyPattern.test(text) ? text : normalizePem(text).trim();
}

// sshpk takes 0.1 s to load, and only a program with its own keys needs it.
function loadSshpk(): typeof Sshpk {
  // oxlint-disable-next-line typescript/no-require-imports
  return require("sshpk") as typeof Sshpk;
}

function hasPassphrase(privateKey: string): boolean {
  try {
    loadSshpk().parsePrivateKey(privateKey, "auto");
    return false;
  } catch (error) {
    return error instanceof loadSshpk().KeyEncryptedError;
  }
}

const publicKeyPattern =
  /^(ssh-(?:ed25519|rsa)|ecdsa-sha2-nistp(?:256|384|521)) ([A-Za-z0-9+/]+={0,2})( .*)?$/;

/** Validates a public key: an authorized_keys line, or a known_hosts line without the host name. */
export const publicKeyRule: Rule<string> = (value) => {
  const [, keyType = "", content = ""] = publicKeyPattern.exec(value) ?? [];
  if (isCompleteKey(keyType, content)) return undefined;
  // ssh-keyscan prefixes the host name, and copying from a terminal can insert line breaks.
  const [, , foundType = "", rest = ""] =
    /(^|\s)(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp\d+)\s+([A-Za-z0-9+/=\s]+)/.exec(value) ?? [];
  const cleanKey = [rest.replaceAll(/\s/g, ""), rest.split(/\s/)[0] ?? ""].find((candidate) =>
    isCompleteKey(foundType, candidate),
  );
  if (cleanKey !== undefined) {
    return `has extra text or line breaks. Use "${foundType} ${cleanKey}".`;
  }
  const bare = value.trim();
  const detectedType = keyTypes.find((candidate) => isCompleteKey(candidate, bare));
  if (detectedType !== undefined) return `has no key type. Use "${detectedType} ${bare}".`;
  if (keyType !== "" || foundType !== "") {
    return "is truncated. Use the entire line from the .pub file.";
  }
  return 'is not a public key. Use the line from a .pub file, such as "ssh-ed25519 AAAA…".';
};

const keyTypes = [
  "ssh-ed25519",
  "ssh-rsa",
  ...[256, 384, 521].map((bits) => `ecdsa-sha2-nistp${bits}`),
];

function isCompleteKey(keyType: string, base64: string): boolean {
  const line = `${keyType} ${base64}`;
  return tryOrUndefined(() => formatPublicKey(loadSshpk().parseKey(line, "ssh"))) === line;
}

/** Derives the public key, as "TYPE BASE64", from a private key. Returns undefined if the key cannot be parsed. */
export function derivePublicKey(privateKey: string): string | undefined {
  return tryOrUndefined(() =>
    formatPublicKey(loadSshpk().parsePrivateKey(privateKey, "auto").toPublic()),
  );
}

function formatPublicKey(key: Sshpk.Key): string {
  return key.toString("ssh").split(" ", 2).join(" ");
}
