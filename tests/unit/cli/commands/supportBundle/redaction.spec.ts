import { expect } from "chai";
import * as fc from "fast-check";
import { Allowlist } from "../../../../../cli/commands/supportBundle/redaction/allowlist";
import { Redactor } from "../../../../../cli/commands/supportBundle/redaction/redactor";
import { extractFromFile } from "../../../../../cli/commands/supportBundle/redaction/secrets";
import { encodeEveryWay, findLeaks } from "../../../../support/cli/supportBundleArchive";
import { sampleKeys } from "../../../../support/util/sampleKeys";

describe("redaction for `support-bundle`", () => {
  it("masks a known secret with any characters in every encoding", async () => {
    const marker = "Canary0123456789";
    const unit = fc.constantFrom(..."a1 &<>\"'\\/%+#$=?é€".split(""), "😀");
    const affix = fc.string({ unit, maxLength: 6 });
    const property = fc.property(affix, affix, (prefix, suffix) => {
      const secret = `x${prefix}${marker}${suffix}x`;
      const log = new Redactor([secret]).redactText(encodeEveryWay(secret).join(" and "));
      expect(findLeaks({ log }, [marker]), log).to.deep.equal([]);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });

  it("masks base64 text that is wrapped across log lines", () => {
    const secret = "a-secret-that-crosses-the-line-end";
    const lines =
      Buffer.from(`${"-".repeat(40)}${secret}`)
        .toString("base64")
        .match(/.{1,76}/g) ?? [];
    const log = lines.map((line) => `2026-12-23T10:00:00Z ${line}\n`).join("");
    expect(new Redactor([secret]).redactText(log)).to.match(/^\S+ \[omitted\]\n$/);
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
    "curl -H 'X-Api-Key: canary'",
    "https://user:can/ary-canary@example.net/repo",
    "https://canary@example.net",
    "POST https://hooks.example.net/services/T0/B0/canary failed",
    "https://store.example.net/repo?sv=1&sig=canary#canary",
    "GET /fireedge/callback?code=canary&state=canary",
    "DB_PW='a canary' sig = canary --pin=canary BMC_LOGIN=canary",
    "TM_MAD=ARGUMENTS=-t 15 -k canary,EXECUTABLE=one_tm",
    'NAME=vm1,CONTEXT=[START_SCRIPT="echo canary"]',
    '{"msg":"failed","webhook":"canary"}',
    "<RACK_LOGIN><![CDATA[canary]]></RACK_LOGIN><PIN>canary</PIN>",
    `cp ${Buffer.from("A template without any label: canary").toString("base64")} 1`,
    `cp ${Buffer.from("<DS><ID>1</ID><API_TOKEN><![CDATA[canary]]></API_TOKEN></DS>").toString("base64")} 1`,
  ]) {
    it(`removes the unknown secret from ${text}`, () => {
      const log = new Redactor([]).redactText(text);
      expect(log).to.match(/\[(secret|omitted)\]/);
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
      `TOKEN=YES, ssh://kvm1:22, http://one:2633/RPC2, registry:5000/one@sha256:${"0a".repeat(32)}`,
      "rpc error: code = NotFound desc = failed to pull, container=oned pod=one-0",
      "exceeded quota: budget, requested: limits.cpu=1, used: limits.cpu=2",
      "/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf: FailedToRetrieveImagePullSecret",
      "Host key SHA256:uNiVztksCsDhcc0u9e8BujQXVUpKZIDTMczCvj3tD2s has changed",
    ].join("\n");
    expect(new Redactor(["oneadmin", "ldap"]).redactText(log)).to.equal(log);
  });

  it("takes linear time for a line that repeats the start of a notation", () => {
    for (const unit of ["a://:<", "a=", '"a', "<a>", "-", "\\", "token: ", "?a", "Aa"]) {
      const start = process.cpuUsage();
      new Redactor([]).redactText(unit.repeat(100_000 / unit.length));
      expect(process.cpuUsage(start).user, unit).to.be.below(1_000_000);
    }
  });

  it("keeps only the known fields, variables and annotations of an object", () => {
    const build = (value: string) => ({
      metadata: { annotations: { name: value, "pulumi.com/skipAwait": "true" } },
      spec: {
        nodeName: "node1",
        futureField: value,
        mountOptions: [value],
        csi: { driver: "smb", volumeAttributes: { server: value } },
        containers: [
          {
            name: "oned",
            command: [value],
            args: [value],
            env: [
              { name: "OPENNEBULA_WEBHOOK", value },
              { name: "OPENNEBULA_DB_PORT", value: "3306" },
              { name: "DEBUG", value: "true" },
            ],
            resources: { limits: { memory: "1Gi" } },
            livenessProbe: { httpGet: { port: 80, httpHeaders: [{ name: "X-Login", value }] } },
          },
        ],
      },
    });
    expect(new Allowlist().filterObject(build("canary"), "Pod")).to.deep.equal(build("[omitted]"));
  });

  it("keeps only the known inputs and settings", () => {
    const build = (value: string) => ({
      hostname: "one.example.net",
      database: { existingSecret: "login", password: "[secret]" },
      expose: { annotations: { "example.net/login": value } },
      hypervisors: [{ name: "kvm1", powerControl: { options: { user: value } } }],
      remotes: [{ path: "hooks/notify", content: value }],
      settings: [
        { path: "HM_MAD/ARGUMENTS", value },
        { path: "TM_MAD/EXECUTABLE", value: "one_tm_site" },
        { path: "LOG/DEBUG_LEVEL", value: "5" },
      ],
    });
    expect(new Allowlist().filterInputs(build("canary"))).to.deep.equal(build("[omitted]"));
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
