"use strict";

// Authenticated encryption with a secret. The default is FireEdge's key, which all zones of a federation share.
const { createCipheriv, createDecipheriv, hkdfSync, randomBytes } = require("node:crypto");
const { readFileSync } = require("node:fs");

const algorithm = "aes-256-gcm";
const nonceBytes = 12;
const tagBytes = 16;

function deriveKey(purpose, secret = readFileSync(`${process.env.HOME}/.one/fireedge_key`)) {
  return Buffer.from(hkdfSync("sha256", secret, "", purpose, 32));
}

/** Encrypts a JSON value as hexadecimal text, which only `unseal` with the same purpose accepts. */
function seal(purpose, value, secret) {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv(algorithm, deriveKey(purpose, secret), nonce);
  const body = Buffer.concat([cipher.update(JSON.stringify(value)), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), body]).toString("hex");
}

/** Returns a sealed value. Throws if the text was altered, or was sealed with another key or purpose. */
function unseal(purpose, text, secret) {
  const bytes = Buffer.from(String(text), "hex");
  const nonce = bytes.subarray(0, nonceBytes);
  const decipher = createDecipheriv(algorithm, deriveKey(purpose, secret), nonce, {
    authTagLength: tagBytes,
  });
  decipher.setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes));
  const body = decipher.update(bytes.subarray(nonceBytes + tagBytes));
  return JSON.parse(Buffer.concat([body, decipher.final()]).toString());
}

module.exports = { seal, unseal };
