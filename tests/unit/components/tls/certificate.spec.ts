import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import {
  buildCertificateSpec,
  describeIssuerTimeout,
} from "../../../../components/tls/certificate";
import { certificateNameRule, resolveTls } from "../../../../components/tls/settings";
import { Problems } from "../../../../components/validation/problems";
import type { Issuer } from "../../../../index";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { describeValidation } from "../../../support/validation/problems";
import { describeRule } from "../../../support/validation/ruleCases";

describeValidation("tls", (tls) => ({ tls }), {
  valid: [
    { selfSigned: {} },
    { selfSigned: { validityDays: 90 }, names: ["*.example.net", "192.0.2.1", "fd00::1"] },
    { certificateSecret: "wildcard" },
    {},
    { names: ["one.example.net"] },
    { issuer: { name: "aws", kind: "AWSPCAClusterIssuer", group: "awspca.cert-manager.io" } },
    { issuer: { name: "vault", keyAlgorithm: "RSA", commonName: "one.example.net" } },
  ],
  invalid: [
    [{ selfSigned: {}, certificateSecret: "a" }, "Conflict", "tls"],
    [{ certificateSecret: "A_b" }, "Invalid", "tls.certificateSecret"],
    [{ certificateSecret: "a", names: ["b"] }, "Conflict", "tls.names"],
    [{ selfSigned: { validityDays: 0 } }, "Invalid", "tls.selfSigned.validityDays"],
    [{ selfSigned: { validityDays: 7301 } }, "Invalid", "tls.selfSigned.validityDays"],
    [{ selfSigned: {}, names: ["https://a"] }, "Invalid", "tls.names[0]"],
    [{ issuer: {} }, "Required", "tls.issuer.name"],
    [{ issuer: { name: "A" } }, "Invalid", "tls.issuer.name"],
    [{ issuer: { name: "a", kind: "issuer" } }, "Invalid", "tls.issuer.kind"],
    [{ issuer: { name: "a", kind: "x y", group: "b.c" } }, "Invalid", "tls.issuer.kind"],
    [{ issuer: { name: "a", keyAlgorithm: "rsa" } }, "NotSupported", "tls.issuer.keyAlgorithm"],
    [{ issuer: { name: "a", commonName: "a b" } }, "Invalid", "tls.issuer.commonName"],
    [
      { issuer: { name: "a", commonName: `${"a".repeat(62)}.bc` } },
      "Invalid",
      "tls.issuer.commonName",
    ],
    [{ selfSigned: {}, publicNames: true }, "Conflict", "tls.publicNames"],
    [{ issuer: { name: "a" }, publicNames: true }, "Conflict", "tls.publicNames"],
    [{ issuer: { name: "a" }, timeoutSeconds: 5 }, "Invalid", "tls.timeoutSeconds"],
  ],
});

describeRule("a name in tls.names", certificateNameRule, {
  allowed: ["one", "one.example.net", "*.example.net", "192.0.2.1", "fd00::1", "localhost"],
  refused: ["", "a b", "https://a", "one:2633", "*", "**.a", "a.*", "192.0.2.1/32", "192.0.2", "ä"],
});

/** Returns the private key settings and the common name of the Certificate. */
async function getRequest(issuer: Pick<Issuer, "keyAlgorithm" | "commonName">, dnsNames: string[]) {
  const names = { dnsNames: pulumi.output(dnsNames), ipAddresses: pulumi.output<string[]>([]) };
  const spec = buildCertificateSpec("one-tls", {
    issuer: { name: "vault", kind: "Issuer", group: "cert-manager.io", ...issuer },
    names,
    timeoutSeconds: 60,
  });
  const { privateKey, commonName } = await resolveOutput(pulumi.output(spec));
  return { ...privateKey, commonName };
}

describe("a cert-manager Certificate", () => {
  const long = `${"a".repeat(62)}.bc`;
  for (const [title, issuer, key, commonName] of [
    ["has an ECDSA key and no common name by default", {}, "ECDSA 256", undefined],
    [
      "has a common name with an RSA key, as Vault requires",
      { keyAlgorithm: "RSA" },
      "RSA 2048",
      "one.example.net",
    ],
    ["uses an explicit common name", { commonName: "one" }, "ECDSA 256", "one"],
    [
      "uses an explicit common name with an RSA key",
      { keyAlgorithm: "RSA", commonName: "one" },
      "RSA 2048",
      "one",
    ],
  ] as const) {
    it(title, async () => {
      const request = await getRequest(issuer, [long, "one.example.net", "one"]);
      expect(`${request.algorithm} ${request.size}`).to.equal(key);
      expect(request.commonName).to.equal(commonName);
    });
  }

  it("has a longer default timeout with `publicNames`", () => {
    const timeout = (publicNames: boolean) =>
      resolveTls(new Problems(), { issuer: { name: "a" }, publicNames }, true)?.timeoutSeconds;
    expect([timeout(false), timeout(true)]).to.deep.equal([60, 300]);
  });

  it("reports its issuer and the issuer's namespace on a timeout", () => {
    const issuer = { name: "internal", kind: "Issuer", group: "cert-manager.io" };
    expect(describeIssuerTimeout(issuer, "cloud")).to.match(
      /^tls\.issuer: .* Issuer "internal" .* in namespace cloud .*kubectl get issuer in/,
    );
    const clusterWide = describeIssuerTimeout({ ...issuer, kind: "ClusterIssuer" }, "cloud");
    expect(clusterWide).to.contain('ClusterIssuer "internal"').and.not.to.contain("namespace");
  });
});
