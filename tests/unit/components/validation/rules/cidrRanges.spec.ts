import { expect } from "chai";
import { toNetworkCidr, unmapIPv4 } from "../../../../../components/validation/rules/cidrRanges";
import { resolveTestSettings } from "../../../../support/pulumi/frontEndPod";

describe("normalization of CIDR ranges", () => {
  const cases = {
    "192.0.2.7/24": "192.0.2.0/24",
    "203.0.113.9/0": "0.0.0.0/0",
    "255.255.255.255/1": "128.0.0.0/1",
    "2001:db8::7/64": "2001:db8::/64",
    "2001:DB8:0:0:1:2:3:4/80": "2001:db8:0:0:1::/80",
    "::1/0": "::/0",
    "::ffff:192.0.2.7/120": "192.0.2.0/24",
    "::ffff:c000:207/128": "192.0.2.7/32",
  };
  for (const [given, range] of Object.entries(cases)) {
    it(`converts ${given} to ${range}`, () => {
      expect(toNetworkCidr(given)).to.equal(range);
    });
  }

  it("keeps the spelling of a range without host bits", () => {
    for (const range of [
      "192.0.2.0/24",
      "192.0.2.7/32",
      "0.0.0.0/0",
      "::/0",
      "fd00::1/128",
      "2001:DB8::/32",
      "2001:0db8:0:0::/64",
    ]) {
      expect(toNetworkCidr(range)).to.equal(range);
    }
  });

  it("applies to every input that is a range", () => {
    const range = "192.0.2.7/24";
    const { access, expose, importRanges } = resolveTestSettings({
      importRanges: [range],
      access: {
        hypervisorRanges: [range],
        clientRanges: [range],
        destinations: [{ range }],
        proxies: [{ range }],
        collectors: [{ range }],
      },
      expose: {
        type: "LoadBalancer",
        externalTrafficPolicy: "Local",
        externalIPs: ["::ffff:192.0.2.10"],
      },
    });
    const json = JSON.stringify({ access, expose, importRanges });
    expect(json).not.to.contain(range).and.not.to.contain("ffff");
    expect(json.match(/192\.0\.2\.0\/24/g)).to.have.length(7);
    expect(expose.externalIPs).to.deep.equal(["192.0.2.10"]);
  });
});

describe("normalization of IP addresses", () => {
  it("converts an IPv4-mapped address to IPv4 and keeps other addresses", () => {
    expect(["::ffff:192.0.2.7", "192.0.2.7", "fd00::1"].map(unmapIPv4)).to.deep.equal([
      "192.0.2.7",
      "192.0.2.7",
      "fd00::1",
    ]);
  });
});
