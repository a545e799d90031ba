import { expect } from "chai";
import {
  readCertificateValidity,
  formatCertificateExpiry,
} from "../../../../../cli/commands/status/objects";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../../support/cli/desiredState";
import { useTools } from "../../../../support/mocha/tools";
import { TestCa } from "../../../../support/util/testCa";

const day = 24 * 3600 * 1000;

describe("status: TLS certificate", () => {
  useTools("openssl", "bash");

  const volumes = [{ name: "certificate", secret: { secretName: "one-tls" } }];
  const readExpiry = (secret?: JsonObject) =>
    readCertificateValidity(
      { find: () => Promise.resolve(secret) },
      buildFrontEndStatefulSet({ volumes }),
    );

  it("warns about a certificate that expires soon or has expired", async () => {
    const { "tls.crt": text } = await new TestCa().issue(["one.example.net"], 2);
    const data = { "tls.crt": Buffer.from(text).toString("base64") };
    const expiry = await readExpiry(buildKubeObject("Secret", "one-tls", { data }));
    const formatAfter = (days: number): string | undefined =>
      formatCertificateExpiry(expiry, Date.now() + days * day);
    expect(formatAfter(0)).to.match(/^expires on \d{4}-\d\d-\d\d: /);
    expect(formatAfter(3)).to.match(/^expired on .* up --refresh to replace/);
    expect(formatAfter(-13)).to.equal(undefined);
  });

  for (const [validityDays, warningDays] of [
    [730, 60],
    [90, 30],
  ] as const) {
    it(`warns during the last ${warningDays} of a certificate's ${validityDays} days`, async () => {
      const { "tls.crt": text } = await new TestCa().issue(["one.example.net"], validityDays);
      const data = { "tls.crt": Buffer.from(text).toString("base64") };
      const validity = await readExpiry(buildKubeObject("Secret", "one-tls", { data }));
      const start = Date.now() + (validityDays - warningDays) * day;
      expect(formatCertificateExpiry(validity, start - day)).to.equal(undefined);
      expect(formatCertificateExpiry(validity, start + day)).to.match(/^expires on /);
    });
  }

  it("omits a certificate that is missing or unreadable", async () => {
    expect(await readExpiry()).to.deep.equal({});
    expect(
      await readCertificateValidity(
        { find: () => Promise.reject(new Error("403")) },
        buildFrontEndStatefulSet(),
      ),
    ).to.deep.equal({});
    expect(formatCertificateExpiry({}, 0)).to.equal(undefined);
  });
});
