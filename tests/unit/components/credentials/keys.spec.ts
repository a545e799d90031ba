import { expect } from "chai";
import sshpk from "sshpk";
import { passwordRule } from "../../../../components/credentials/credentials";
import {
  privateKeyInput,
  privateKeyRule,
  publicKeyRule,
} from "../../../../components/credentials/sshKeys";
import { itDecides } from "../../../support/ruleTable";
import { publicKeyNamed, sampleKeys } from "../../../support/sampleKeys";

const key = sampleKeys.pkcs1.privateKey;
/** Only the name of the cipher in it tells that it has a passphrase. */
const encryptedOpenssh = sshpk
  .generatePrivateKey("ed25519")
  .toString("openssh", { passphrase: "canary-phrase" });
const whole = publicKeyNamed("kvm1");
const onWindows = key.replaceAll("\n", "\r\n");

describe("rule of", () => {
  itDecides("password", passwordRule, {
    allowed: [
      ...["a-b.c_d/e", "'\"\\$#!%&~", "p".repeat(256), "correct-horse", "opennebula-7f3a"],
      ...["Grüße-Schlüssel", "пароль-облака", "密码密码密码密码", "ü".repeat(128)],
    ],
    refused: [
      ...["ü".repeat(129), "密".repeat(86), "p".repeat(257), "🔑".repeat(8), "\ud83d-password"],
      ...["Gru\u0308ße-Schlüssel", "no\u00a0space-9", "zero\u200bwidth", "line\u2028ends-9"],
      ...["", "a b", "a\tb", "a\nb", "a\n", "\u007f", "pass:with:colons"],
      ...["pässwor", "short", "1234567"],
      ...["opennebula", "OpenNebula", "oneadmin", "password", "Password", "12345678", "changeme"],
    ],
  });
  itDecides("private key", privateKeyRule, {
    allowed: [
      ...[key, key.trim(), onWindows, `\uFEFF${onWindows}`, `\n${key}\n\n`],
      ...[sampleKeys.openssh.privateKey, sampleKeys.pkcs8.privateKey, sampleKeys.sec1.privateKey],
    ],
    refused: [
      ...["", "ssh-rsa AAAA", key.slice(1), `${key}x`, "/root/id_rsa", key.slice(0, -20)],
      ...[sampleKeys.encrypted, encryptedOpenssh, "PuTTY-User-Key-File-3: ssh-ed25519"],
    ],
  });
  it("a private key names a passphrase, and PuTTY", () => {
    for (const encrypted of [sampleKeys.encrypted, encryptedOpenssh]) {
      expect(privateKeyRule(encrypted)).to.match(/^has a passphrase/);
    }
    expect(privateKeyRule("PuTTY-User-Key-File-2: ssh-rsa")).to.match(/^is a key of PuTTY/);
  });
  it("a private key ends up with the line ends that OpenSSH reads", () => {
    for (const written of [key, key.trim(), onWindows, `\uFEFF${onWindows}`]) {
      expect(privateKeyInput.written?.(written)).to.equal(key);
    }
  });
  it("a private key may have lost its lines, as in YAML without a bar", () => {
    const folded = key.trim().replaceAll("\n", " ");
    expect(privateKeyRule(folded)).to.equal(undefined);
    expect(privateKeyInput.written?.(folded)).to.equal(key);
  });
  itDecides("public key", publicKeyRule, {
    allowed: [whole, `${whole} one@example`, sampleKeys.pkcs1.publicKey, sampleKeys.sec1.publicKey],
    refused: [
      ...[
        "ssh-ed25519 AAAA",
        whole.slice(0, -20),
        whole.slice(12),
        `kvm1 ${whole}`,
        `${whole}AAAA`,
      ],
      ...["", "ssh-ed25519", "ssh-dss AAAA", "AAAA", key, "ssh-rsa AA AA\n", "ssh-rsa 'AA'"],
    ],
  });
});
