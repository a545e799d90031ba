import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { encodeValue } from "../../../../components/configuration/encoding";
import { formatSettings } from "../../../../components/configuration/patch";
import { resolveSettingList, type Setting } from "../../../../components/configuration/settings";
import { Problems } from "../../../../components/validation/problems";
import { isKnown, createUnknownOutput, resolveOutput } from "../../../support/pulumi/sdkInternals";
import { describeValidation } from "../../../support/validation/problems";

const oned = "/etc/one/oned.conf";
const flow = "/etc/one/oneflow-server.conf";
const network = "/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf";
const kvmrc = "/var/lib/one/remotes/etc/vmm/kvm/kvmrc";
const ldap = "/etc/one/auth/ldap_auth.conf";

const resolve = (...settings: Setting[]) => resolveSettingList(new Problems(), settings);
const formatLines = (...settings: Setting[]) => formatSettings(resolve(...settings));

describe("settings", () => {
  it("are formatted as onecfg patch lines, in the given order", async () => {
    const lines = formatLines(
      { file: oned, path: "LOG/DEBUG_LEVEL", value: "4" },
      { file: flow, path: ":log/:level", value: "3", action: "ins" },
      { file: oned, path: "MANAGER_TIMER", action: "rm" },
      { file: oned, path: "VM_RESTRICTED_ATTR", value: "NIC/MAC", action: "rm" },
      { file: ldap, path: "server 1/:host", value: "ldap.example.net" },
      { file: ldap, path: '"server 1/:host"', value: pulumi.output("ldap.example.net") },
    );
    expect((await resolveOutput(lines)).split("\n")).to.deep.equal([
      `${oned} set LOG/DEBUG_LEVEL 4`,
      `${flow} ins :log/:level 3`,
      `${oned} rm MANAGER_TIMER`,
      String.raw`${oned} rm VM_RESTRICTED_ATTR "\"NIC/MAC\""`,
      `${ldap} set "server 1/:host" "ldap.example.net"`,
      `${ldap} set "server 1/:host" "ldap.example.net"`,
      "",
    ]);
    expect(await resolveOutput(formatLines())).to.equal("");
    const unknown = formatLines({ file: oned, path: "A", value: createUnknownOutput() });
    expect(await isKnown(unknown)).to.equal(false);
  });

  it("name the keys of oned's files in uppercase, and still append to a lowercase list", async () => {
    const lines = formatLines(
      { file: oned, path: 'vm_mad/"kvm"/threads', value: "4" },
      { file: oned, path: "vm_restricted_attr", value: "4" },
    );
    expect(await resolveOutput(lines)).to.equal(
      `${oned} set VM_MAD/"kvm"/THREADS 4\n${oned} ins VM_RESTRICTED_ATTR 4\n`,
    );
  });

  it("become secret after a secret setting of the same key, so that the last one wins", () => {
    const settingAt = (path: string, secret = false, file = flow) => ({
      file,
      path,
      value: "1",
      secret,
    });
    const before = resolve(settingAt(":a/:b"), settingAt(":a/:b", true), settingAt(":c"));
    expect(before.map(({ secret }) => secret)).to.deep.equal([false, true, false]);
    const after = resolve(
      settingAt(":a/:b", true),
      settingAt(":A"),
      settingAt(":a/:d"),
      settingAt(":a/:b", false, oned),
    );
    expect(after.map(({ secret }) => secret)).to.deep.equal([true, true, true, false]);
  });
});

/** How a value is formatted, which depends on the syntax of the file. */
const formats: readonly (readonly [file: string, value: string, written: string])[] = [
  [oned, "text", String.raw`"\"text\""`],
  ["/etc/one/monitord.conf", "text", String.raw`"\"text\""`],
  ["/etc/one/schedulers/rank.conf", "text", String.raw`"\"text\""`],
  ["/etc/one/vmm_exec/vmm_exec_kvm.conf", "text", String.raw`"\"text\""`],
  [flow, "text", '"text"'],
  [network, "text", '"text"'],
  // Numbers, booleans and JSON keep their type.
  ...["4", "-1", "12345678901234567890", "true"].flatMap((value) => [
    [oned, value, value] as const,
    [flow, value, value] as const,
  ]),
  // onecfg writes a string verbatim into oned.conf, and would reformat a number.
  ...["1.10", "0.00001", "false"].flatMap((value) => [
    [oned, value, `"${value}"`] as const,
    [flow, value, value] as const,
  ]),
  [flow, "[12345678901234567890]", "[12345678901234567890]"],
  [oned, 'a "b"', JSON.stringify(String.raw`"a \"b\""`)],
  [kvmrc, "--unsafe --auto-converge", `"'--unsafe --auto-converge'"`],
  [kvmrc, "it's", JSON.stringify(`"it's"`)],
  [kvmrc, "pa$$word", `"'pa$$word'"`],
  // Values that users have encoded themselves stay as they are.
  [oned, String.raw`a \"b\"`, JSON.stringify(String.raw`"a \"b\""`)],
  [kvmrc, String.raw`"\"a b\""`, JSON.stringify('"a b"')],
  ...["--unsafe", "'a b'", String.raw`a\ b`, "$PATH:/opt/bin", "~/bin", ""].map(
    (value) => [kvmrc, value, JSON.stringify(value)] as const,
  ),
  [flow, '[1,\n "a"]', '[1,"a"]'],
  [flow, '{ "a": [true] }', '{"a":[true]}'],
  [flow, '"4"', '"4"'],
  [oned, '"4"', String.raw`"\"4\""`],
  // Line breaks and quotes can't escape from the line.
  ...["", "007", "7.4.0", "yes", "[1", "a 'b' c", "ä", `a"\n${oned} rm DB`].map(
    (value) => [flow, value, JSON.stringify(value)] as const,
  ),
];

describe("the value of a setting", () => {
  for (const [file, value, formatted] of formats) {
    it(`${JSON.stringify(value)} is formatted as ${formatted} in ${file}`, () => {
      expect(encodeValue(file, value)).to.equal(formatted);
    });
  }
});

const invalidFiles = [
  ...["/etc/passwd", "oned.conf", "/etc/one", "/etc/one/", "/etc/one/../shadow", "/etc/one/a b"],
  ...["/etc/one/./oned.conf", "/etc/one//oned.conf", "/var/lib/one/.one/one_auth"],
  "/etc/one/oned.conf\n",
];
const election = [{ file: oned, path: "RAFT/ELECTION_TIMEOUT_MS", value: "5000" }];
const storage = { datastores: { accessMode: "ReadWriteMany" } };

describeValidation(
  "a setting",
  (setting) => ({ settings: [{ file: oned, path: "A", ...setting }] }),
  {
    invalid: [
      ...invalidFiles.map((file) => [{ file, value: "1" }, "Invalid", "settings[0].file"] as const),
      ...[
        { value: String.raw`C:\images` },
        { value: "<![CDATA[a]]>" },
        { file: kvmrc, value: "a\nb" },
        { file: kvmrc, value: "it's $5" },
        { file: flow, value: "::1" },
        { file: "/etc/one/fireedge-server.conf", value: '"1e3"' },
      ].map((setting) => [setting, "Invalid", "settings[0].value"] as const),
      [{ action: "set" }, "Required", "settings[0].action"],
      [{ action: "ins" }, "Required", "settings[0].action"],
      [{ path: " ", value: "1" }, "Invalid", "settings[0].path"],
      [{ path: "hostname", value: "1" }, "Invalid", "settings[0].path"],
    ],
  },
);

describeValidation("Raft settings", (args) => ({ settings: election, storage, ...args }), {
  valid: [{}],
  invalid: [[{ replicas: 3 }, "Invalid", "settings[0].path"]],
});

describeValidation(
  "a connection pool",
  (setting) => ({
    database: { bundled: {} },
    settings: [{ file: oned, path: "DB/CONNECTIONS", ...setting }],
  }),
  {
    valid: [{ value: "8" }, { value: "265" }],
    invalid: ["0", "many", "266"].map(
      (value) => [{ value }, "Invalid", "settings[0].value"] as const,
    ),
  },
);

describe("secret settings", () => {
  const setting = { file: flow, path: ":core_auth", value: "canary", secret: true };

  it("produce secret lines, unlike other settings", async () => {
    for (const value of ["canary", pulumi.secret("canary")]) {
      const lines = formatLines({ ...setting, value });
      expect(await pulumi.isSecret(lines)).to.equal(true);
      expect(await resolveOutput(lines)).to.equal(`${flow} set :core_auth "canary"\n`);
    }
    expect(await pulumi.isSecret(formatLines({ ...setting, secret: false }))).to.equal(false);
  });

  it("are required for a Pulumi secret, whose value the error omits", async () => {
    const lines = formatLines({ ...setting, secret: false, value: pulumi.secret("canary") });
    const failure = await resolveOutput(lines).catch(String);
    expect(failure).to.contain(`settings: ${flow} :core_auth: `).and.to.contain("`secret: true`");
    expect(failure).not.to.contain("canary");
  });
});
