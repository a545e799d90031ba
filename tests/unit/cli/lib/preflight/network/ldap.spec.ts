import { expect } from "chai";
import { attemptFindings } from "../../../../../../cli/lib/preflight/network/ldap";

describe("doctor's look at LDAP servers", () => {
  const server = { name: "server 1", host: "ldap.example.net", port: 636, base: "dc=a" };
  for (const [answer, finding] of [
    [{}, /^ok server 1 \(ldap\.example\.net:636\) lets the front-end search dc=a\.$/],
    [{ failed: "connection", reason: "timed out" }, /^fails .* from the pod \(timed out\); start/],
    [{ failed: "certificate", reason: "verify failed" }, /^fails .*isn't trusted .*caCertificate/],
    [{ failed: "login", reason: "Invalid Credentials" }, /^fails .* refuses .*correct user and/],
    [{ failed: "base", reason: "No Such Object" }, /^fails .* can't search dc=a .*correct base/],
  ] as const) {
    it(`says ${finding.source}`, () => {
      const [found] = attemptFindings("one-0", `${JSON.stringify({ ...server, ...answer })}\n`);
      expect(`${found?.verdict ?? ""} ${found?.text ?? ""}`).to.match(finding);
    });
  }

  it("says that there are none", () => {
    expect(attemptFindings("one-0", "")[0]?.text).to.match(/^one-0 has no LDAP server; set login/);
  });
});
