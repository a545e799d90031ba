import { expect } from "chai";
import { certificateEnd, certificateLine } from "../../../../../cli/commands/status/certificate";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { Authority } from "../../../../support/authority";
import { frontEndOf, objectOf } from "../../../../support/declaredStack";
import { skipWithout } from "../../../../support/skip";

const day = 24 * 3600 * 1000;

describe("status, certificate", () => {
  skipWithout("openssl");

  const volumes = [{ name: "certificate", secret: { secretName: "one-tls" } }];
  const found = (secret?: JsonObject): Promise<string | undefined> =>
    certificateEnd({ find: () => Promise.resolve(secret) }, frontEndOf({ volumes }));

  it("is named if it ends soon, or has ended", async () => {
    const { "tls.crt": text } = await new Authority().issue(["one.example.net"], 2);
    const data = { "tls.crt": Buffer.from(text).toString("base64") };
    const end = await found(objectOf("Secret", "one-tls", { data }));
    const line = (days: number): string | undefined =>
      certificateLine(end, Date.now() + days * day);
    expect(line(0)).to.match(/^expires on \d{4}-\d\d-\d\d: /);
    expect(line(3)).to.match(/^expired on .* up --refresh renews/);
    expect(line(-13)).to.equal(undefined);
  });

  it("isn't mentioned where nobody can read it", async () => {
    expect(await found()).to.equal(undefined);
    expect(await certificateEnd({ find: () => Promise.reject(new Error("403")) }, frontEndOf())).to
      .be.undefined;
    expect(certificateLine(undefined, 0)).to.equal(undefined);
  });
});
