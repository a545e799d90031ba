import { expect } from "chai";
import {
  readCertificateExpiry,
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
  const readExpiry = (secret?: JsonObject): Promise<string | undefined> =>
    readCertificateExpiry(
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
    expect(formatAfter(3)).to.match(/^expired on .* up --refresh to renew/);
    expect(formatAfter(-13)).to.equal(undefined);
  });

  it("omits a certificate that is missing or unreadable", async () => {
    expect(await readExpiry()).to.equal(undefined);
    expect(
      await readCertificateExpiry(
        { find: () => Promise.reject(new Error("403")) },
        buildFrontEndStatefulSet(),
      ),
    ).to.be.undefined;
    expect(formatCertificateExpiry(undefined, 0)).to.equal(undefined);
  });
});
