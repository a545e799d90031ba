import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import {
  resolveSettingList,
  type Setting,
  settingLine,
  settingLines,
} from "../../../../components/configuration/settings";
import { Problems } from "../../../../components/validation/problems";
import { itJudges } from "../../../support/ruleTable";
import { isKnown, unknownUntilUpdate, valueOf } from "../../../support/settle";

const oned = "/etc/one/oned.conf";
const flow = "/etc/one/oneflow-server.conf";
const network = "/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf";
const ldap = "/etc/one/auth/ldap_auth.conf";

const resolved = (...settings: Setting[]) => resolveSettingList(new Problems(), settings);
const linesOf = (...settings: Setting[]) => settingLines(resolved(...settings));

describe("settings", () => {
  it("become lines of onecfg's format, in the user's order", async () => {
    const lines = linesOf(
      { file: oned, path: "LOG/DEBUG_LEVEL", value: "4" },
      { file: flow, path: ":log/:level", value: "3", action: "ins" },
      { file: oned, path: "MANAGER_TIMER", action: "rm" },
      { file: oned, path: "VM_RESTRICTED_ATTR", value: "NIC/MAC", action: "rm" },
      { file: ldap, path: "server 1/:host", value: "ldap.example.net" },
      { file: ldap, path: '"server 1/:host"', value: pulumi.output("ldap.example.net") },
    );
    expect((await valueOf(lines)).split("\n")).to.deep.equal([
      `${oned} set LOG/DEBUG_LEVEL 4`,
      `${flow} ins :log/:level 3`,
      `${oned} rm MANAGER_TIMER`,
      String.raw`${oned} rm VM_RESTRICTED_ATTR "\"NIC/MAC\""`,
      `${ldap} set "server 1/:host" "ldap.example.net"`,
      `${ldap} set "server 1/:host" "ldap.example.net"`,
      "",
    ]);
    expect(await valueOf(linesOf())).to.equal("");
    const later = linesOf({ file: oned, path: "A", value: unknownUntilUpdate() });
    expect(await isKnown(later)).to.equal(false);
  });

  it("go to the Secret with a secret one of the same key before them, so that the last one wins", () => {
    const at = (path: string, secret = false, file = flow) => ({ file, path, value: "1", secret });
    const before = resolved(at(":a/:b"), at(":a/:b", true), at(":c"));
    expect(before.map(({ secret }) => secret)).to.deep.equal([false, true, false]);
    const after = resolved(at(":a/:b", true), at(":A"), at(":a/:d"), at(":a/:b", false, oned));
    expect(after.map(({ secret }) => secret)).to.deep.equal([true, true, true, false]);
  });
});

/** How a text of the user's is written, by the syntax of the file. */
const texts: readonly (readonly [file: string, value: string, written: string])[] = [
  [oned, "text", String.raw`"\"text\""`],
  ["/etc/one/monitord.conf", "text", String.raw`"\"text\""`],
  ["/etc/one/schedulers/rank.conf", "text", String.raw`"\"text\""`],
  ["/etc/one/vmm_exec/vmm_exec_kvm.conf", "text", String.raw`"\"text\""`],
  [flow, "text", '"text"'],
  [network, "text", '"text"'],
  // A number or a switch stands as it is, and JSON as such.
  ...["4", "-1", "1.10", "0.5", "12345678901234567890", "true", "false"].flatMap((value) => [
    [oned, value, value] as const,
    [flow, value, value] as const,
  ]),
  [flow, '[1,\n "a"]', '[1,"a"]'],
  [flow, '{ "a": [true] }', '{"a":[true]}'],
  [flow, '"4"', '"4"'],
  [oned, '"4"', String.raw`"\"4\""`],
  // Line breaks and quotes don't break out of the line.
  ...["", "007", "7.4.0", "yes", "[1", "a 'b' c", "ä", `a"\n${oned} rm DB`].map(
    (value) => [flow, value, JSON.stringify(value)] as const,
  ),
];

describe("the value of a setting", () => {
  for (const [file, value, written] of texts) {
    it(`${JSON.stringify(value)} is ${written} in ${file}`, () => {
      const [setting] = resolved({ file, path: "A", value });
      expect(setting && settingLine(setting, value)).to.equal(`${file} set A ${written}`);
    });
  }
});

const noFiles = [
  ...["/etc/passwd", "oned.conf", "/etc/one", "/etc/one/", "/etc/one/../shadow", "/etc/one/a b"],
  ...["/etc/one/./oned.conf", "/etc/one//oned.conf", "/var/lib/one/.one/one_auth"],
  "/etc/one/oned.conf\n",
];
const election = [{ file: oned, path: "RAFT/ELECTION_TIMEOUT_MS", value: "5000" }];
const storage = { datastores: { accessMode: "ReadWriteMany" } };

itJudges("a setting", (more) => ({ settings: [{ file: oned, path: "A", ...more }] }), {
  refused: [
    ...noFiles.map(
      (file) => [{ file, value: "1" }, "isn't a configuration file of OpenNebula; name"] as const,
    ),
    [{ action: "set" }, 'settings[0].action: "set" needs a value; write `value: …`, or'],
    [{ action: "ins" }, 'settings[0].action: "ins" needs a value; write `value: …`, or'],
    [{ path: " ", value: "1" }, "settings[0].path: "],
    [{ path: "hostname", value: "1" }, "has an argument of its own; use `hostname`."],
  ],
});

itJudges("settings of several replicas", (args) => ({ settings: election, storage, ...args }), {
  allowed: [{}],
  refused: [[{ replicas: 3 }, "own; use `raft.electionTimeoutMilliseconds`"]],
});

describe("secret settings", () => {
  const setting = { file: flow, path: ":core_auth", value: "canary", secret: true };

  it("are secret lines, and others aren't", async () => {
    for (const value of ["canary", pulumi.secret("canary")]) {
      const lines = linesOf({ ...setting, value });
      expect(await pulumi.isSecret(lines)).to.equal(true);
      expect(await valueOf(lines)).to.equal(`${flow} set :core_auth "canary"\n`);
    }
    expect(await pulumi.isSecret(linesOf({ ...setting, secret: false }))).to.equal(false);
  });

  it("must say so where Pulumi has a secret, which isn't shown", async () => {
    const lines = linesOf({ ...setting, secret: false, value: pulumi.secret("canary") });
    const failure = await valueOf(lines).catch(String);
    expect(failure).to.contain(
      `settings: ${flow} :core_auth: the value (not shown) is a Pulumi secret and would land in a ConfigMap; set \`secret: true\` on the setting.`,
    );
    expect(failure).not.to.contain("canary");
  });
});
