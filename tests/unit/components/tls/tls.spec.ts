import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { certificateSpec, missingIssuer } from "../../../../components/tls/issued";
import { certificateNameRule, resolveTls } from "../../../../components/tls/settings";
import { Problems } from "../../../../components/validation/problems";
import type { Issuer } from "../../../../index";
import { itDecides, itJudges } from "../../../support/ruleTable";
import { valueOf } from "../../../support/settle";

itJudges("where the certificate comes from", (tls) => ({ tls }), {
  allowed: [
    { selfSigned: {} },
    { selfSigned: { validityDays: 90 }, names: ["*.example.net", "192.0.2.1", "fd00::1"] },
    { certificateSecret: "wildcard" },
    { issuer: { name: "aws", kind: "AWSPCAClusterIssuer", group: "awspca.cert-manager.io" } },
    { issuer: { name: "vault", keyAlgorithm: "RSA", commonName: "one.example.net" } },
  ],
  refused: [
    [{}, "tls: doesn't say where the certificate comes from; write `selfSigned: {}` below"],
    [{ names: ["one.example.net"] }, "tls: doesn't say where"],
    [{ selfSigned: {}, certificateSecret: "a" }, "tls: says of several "],
    [{ certificateSecret: "" }, "tls: doesn't say where"],
    [{ certificateSecret: "A_b" }, 'tls.certificateSecret: "A_b" is not the name of a Kuber'],
    [{ certificateSecret: "a", names: ["b"] }, "tls.names: has no effect on "],
    [{ selfSigned: { validityDays: 0 } }, "tls.selfSigned.validityDays: 0 is not a validity; "],
    [{ selfSigned: { validityDays: 3651 } }, "tls.selfSigned.validityDays: 3651 is not"],
    [{ selfSigned: {}, names: ["https://a"] }, 'tls.names[0]: "https://a" is neither'],
    [{ issuer: {} }, "tls.issuer.name: is missing"],
    [{ issuer: { name: "A" } }, 'tls.issuer.name: "A" is not the name of a Kubernetes object'],
    [{ issuer: { name: "a", kind: "issuer" } }, 'tls.issuer.kind: "issuer" is not a kind of'],
    [{ issuer: { name: "a", kind: "x y", group: "b.c" } }, 'tls.issuer.kind: "x y" is not a k'],
    [{ issuer: { name: "a", keyAlgorithm: "rsa" } }, 'tls.issuer.keyAlgorithm: "rsa"'],
    [{ issuer: { name: "a", commonName: "a b" } }, 'tls.issuer.commonName: "a b" is not a common'],
    [{ issuer: { name: "a", commonName: `${"a".repeat(62)}.bc` } }, "at most 64 characters"],
    [{ selfSigned: {}, publicNames: true }, "tls.publicNames: true has an effect only with"],
    [{ issuer: { name: "a" }, publicNames: true }, "tls.publicNames: true leaves no name for"],
    [{ issuer: { name: "a" }, timeoutSeconds: 5 }, "tls.timeoutSeconds: 5 is not a time"],
  ],
});

itDecides("the name in a certificate", certificateNameRule, {
  allowed: ["one", "one.example.net", "*.example.net", "192.0.2.1", "fd00::1", "localhost"],
  refused: ["", "a b", "https://a", "one:2633", "*", "**.a", "a.*", "192.0.2.1/32", "192.0.2", "ä"],
});

/** The key and the common name for which cert-manager is asked. */
async function requested(issuer: Pick<Issuer, "keyAlgorithm" | "commonName">, dnsNames: string[]) {
  const names = { dnsNames: pulumi.output(dnsNames), ipAddresses: pulumi.output<string[]>([]) };
  const spec = certificateSpec("one-tls", {
    issuer: { name: "vault", kind: "Issuer", group: "cert-manager.io", ...issuer },
    names,
    timeoutSeconds: 60,
  });
  const { privateKey, commonName } = await valueOf(pulumi.output(spec));
  return { ...privateKey, found: commonName };
}

describe("a certificate by cert-manager", () => {
  const long = `${"a".repeat(62)}.bc`;
  for (const [title, issuer, key, commonName] of [
    ["has an ECDSA key and no common name", {}, "ECDSA 256", undefined],
    ["has both as Vault wants them", { keyAlgorithm: "RSA" }, "RSA 2048", "one.example.net"],
    ["has the common name that is given", { commonName: "one" }, "ECDSA 256", "one"],
    [
      "has the common name that is given, with an RSA key",
      { keyAlgorithm: "RSA", commonName: "one" },
      "RSA 2048",
      "one",
    ],
  ] as const) {
    it(title, async () => {
      const { algorithm, size, found } = await requested(issuer, [long, "one.example.net", "one"]);
      expect(`${algorithm} ${size}`).to.equal(key);
      expect(found).to.equal(commonName);
    });
  }

  it("is waited for longer where a public authority makes it", () => {
    const timeout = (publicNames: boolean) =>
      resolveTls(new Problems(), { issuer: { name: "a" }, publicNames })?.timeoutSeconds;
    expect([timeout(false), timeout(true)]).to.deep.equal([60, 300]);
  });

  it("that isn't made is told by the name of its issuer, and where that must be", () => {
    const issuer = { name: "internal", kind: "Issuer", group: "cert-manager.io" };
    expect(missingIssuer(issuer, "cloud")).to.match(
      /^tls\.issuer: .* by Issuer "internal" .* exists in the namespace cloud .*kubectl get issuer in/,
    );
    const everywhere = missingIssuer({ ...issuer, kind: "ClusterIssuer" }, "cloud");
    expect(everywhere).to.contain('ClusterIssuer "internal"').and.not.to.contain("namespace");
  });
});
