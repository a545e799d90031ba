import { expect } from "chai";
import fc from "fast-check";
import { extractFromFile } from "../../../../../cli/commands/supportBundle/redaction/extractSecrets";
import { Redactor } from "../../../../../cli/commands/supportBundle/redaction/redactor";
import { encodeEveryWay, findLeaks } from "../../../../support/cli/supportBundleArchive";
import { sampleKeys } from "../../../../support/util/sampleKeys";

describe("redaction for `support-bundle`", () => {
  it("masks a known secret with any characters in every encoding", () => {
    const marker = "Canary0123456789";
    const unit = fc.constantFrom(..."a1 &<>\"'\\/%+#$=?é€".split(""), "😀");
    const affix = fc.string({ unit, maxLength: 6 });
    const property = fc.property(affix, affix, (prefix, suffix) => {
      const secret = `x${prefix}${marker}${suffix}x`;
      const log = new Redactor([secret]).redactText(encodeEveryWay(secret).join(" and "));
      expect(findLeaks({ log }, [marker]), log).to.deep.equal([]);
    });
    fc.assert(property, { seed: 1, numRuns: 50 });
  });

  it("masks base64 text that is wrapped across log lines", () => {
    const secret = "a-secret-that-crosses-the-line-end";
    const lines =
      Buffer.from(`${"-".repeat(40)}${secret}`)
        .toString("base64")
        .match(/.{1,76}/g) ?? [];
    const log = lines.map((line) => `2026-12-23T10:00:00Z ${line}\n`).join("");
    expect(new Redactor([secret]).redactText(log)).to.match(/^\S+ \[secret\]=*\n$/);
  });

  for (const text of [
    'one.host.update invoked , 3, "IPMI_PASSWORD="canary...',
    "export RESTIC_PASSWORD='canary two'",
    "AWS_SECRET_ACCESS_KEY=canary restic",
    '{"token":"a\\"canary"}',
    '{\\"password\\":\\"canary\\"}',
    '{:passwd=>"canary"}',
    "PASSWORD=&quot;canary&quot;",
    ":bind_password: canary",
    '/etc/one/x.conf set :db/:passwd "canary"',
    "mysql --password canary",
    "<NETAPP_PASS><![CDATA[canary]]></NETAPP_PASS>",
    "<TOKEN>canary</TOKEN>",
    "https://user:can@ary-canary@example.net/repo",
    "Authorization: Bearer canary",
    `cp ${Buffer.from("<DS><ID>1</ID><API_TOKEN><![CDATA[canary]]></API_TOKEN></DS>").toString("base64")} 1`,
  ]) {
    it(`masks the unknown secret in ${text}`, () => {
      const log = new Redactor([]).redactText(text);
      expect(log).to.contain("[secret]");
      expect(findLeaks({ log }, ["canary"])).to.deep.equal([]);
    });
  }

  it("masks an unknown private key in a log and in JSON", () => {
    const lines = sampleKeys.pkcs1.privateKey.trim().split("\n");
    const log = lines.map((line) => `2026-12-23T10:00:00Z ${line}\n`).join("");
    const redacted = new Redactor([]).redactText(log + JSON.stringify(lines.join("\n")));
    expect(lines.slice(1, -1).filter((line) => redacted.includes(line))).to.deep.equal([]);
  });

  it("keeps the messages that explain a failure", () => {
    const log = [
      'MountVolume.SetUp failed for volume "tls" : secret "wildcard" not found',
      "Access denied for user 'oneadmin'@'10.0.0.1' (using password: YES)",
      "/etc/opennebula/credentials/oneadmin-password: OpenNebula allows at most 256 bytes",
      "TOKEN=YES, bypass=on, ssh://oneadmin@kvm1:22, registry:5000/one@sha256:0123",
    ].join("\n");
    expect(new Redactor(["oneadmin", "ldap"]).redactText(log)).to.equal(log);
  });

  it("masks fields, variables and settings by name, but not references to Secrets", () => {
    const build = (value: string) => ({
      env: [
        { name: "API_TOKEN", value },
        { name: "PORT", value: "22" },
      ],
      settings: [{ path: "DB/PASSWD", value }],
      parameters: { restuserkey: value, secretName: "login", existingSecret: "login" },
    });
    expect(new Redactor([]).redactJson(build("canary"))).to.deep.equal(build("[secret]"));
  });

  it("takes the passwords from the component's documents, but not the host names", () => {
    const powerControl = {
      ipmi: "bmc1.example.net",
      password: "first",
      options: { plug: "second" },
    };
    const plan = JSON.stringify({ hosts: [{ name: "kvm1.example.net", powerControl }] });
    expect(extractFromFile("recovery.json", plan)).to.deep.equal(["first", "second"]);
    const ldap =
      '/etc/one/auth/ldap_auth.conf set "server 1" {":host":"ldap.example.net",":password":"third"}';
    expect(extractFromFile("settings", ldap)).to.deep.equal(["third"]);
  });
});
