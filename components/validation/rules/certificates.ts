import { X509Certificate } from "node:crypto";
import type { InputRule, Rule } from "../problems";

/** One certificate or several, as in a PEM file. */
export const certificateRule: Rule<string> = (value) => {
  const certificates = certificatesIn(value);
  if (certificates.length > 0 && certificates.every(isCertificate)) return undefined;
  const text = value.trim();
  if (/^[~.]{0,2}[/\\]|^[\w./\\:-]+\.(pem|crt|cer|key)$/i.test(text)) {
    return "is the path of a file; write `|` after the colon, and the text of the file below, indented.";
  }
  if (/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(text)) {
    return "is a private key; give the certificate that belongs to it.";
  }
  if (text.includes("-----BEGIN CERTIFICATE-----")) {
    return text.includes("-----END CERTIFICATE-----")
      ? "is damaged; copy the whole text of the file again."
      : 'has no end; copy the file up to its last line, "-----END CERTIFICATE-----".';
  }
  return 'is not a certificate; give the text of a PEM file, which begins with "-----BEGIN CERTIFICATE-----".';
};

/** Certificates as people give them. Programs get lines that they can read. */
export const certificateInput: InputRule = {
  rule: certificateRule,
  isSecret: true,
  written: (value) =>
    pemBlocks(value).every(isCertificate) && pemBlocks(value).length > 0
      ? value
      : certificatesIn(value).join(""),
};

function certificatesIn(value: string): string[] {
  const blocks = pemBlocks(value).map(pemText);
  // Metadata of identity providers and Kubernetes' own files have only what is between the two lines.
  const isBare = /^[A-Za-z\d+/\s]{200,}={0,2}\s*$/.test(value);
  return isBare
    ? [pemText(`-----BEGIN CERTIFICATE-----${value}-----END CERTIFICATE-----`)]
    : blocks;
}

function pemBlocks(value: string): string[] {
  return value.match(/-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----/gs) ?? [];
}

/** A PEM text with its lines, which YAML folds into one without `|`. */
export function pemText(text: string): string {
  const [, label = "", content = ""] =
    /^\s*-----BEGIN ([A-Z ]+)-----(.+)-----END \1-----\s*$/s.exec(text) ?? [];
  const base64 = content.replaceAll(/\s/g, "");
  if (!/^[A-Za-z\d+/]+={0,2}$/.test(base64)) return text;
  const lines = base64.match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ""].join("\n");
}

function isCertificate(text: string): boolean {
  try {
    new X509Certificate(text);
    return true;
  } catch {
    return false;
  }
}
