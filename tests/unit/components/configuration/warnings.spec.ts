import { expect } from "chai";
import {
  listEffectWarnings,
  resolveSettingList,
  type Setting,
} from "../../../../components/configuration";
import { Problems } from "../../../../components/validation/problems";

const oned = "/etc/one/oned.conf";
const sunstone = "/etc/one/fireedge/sunstone/sunstone-server.conf";
const x509 = "/etc/one/auth/server_x509_auth.conf";

function warn(setting: Setting): string {
  const configurationChanges = resolveSettingList(new Problems(), [setting]);
  const pod = { volumes: [{ mountPath: "/mnt/big" }] };
  return listEffectWarnings({ configurationChanges, pod, database: {}, replicas: 1 }).join("\n");
}

const cases: readonly (readonly [Setting, remedy: string, correction: Partial<Setting>])[] = [
  [{ file: oned, path: "USER_ENCRYPTED_ATTR", value: "A" }, '"ins"', { action: "ins" }],
  [{ file: oned, path: "DB/CONNECTIONS", value: "2" }, "at least 20", { value: "8" }],
  [{ file: sunstone, path: "tmpdir", value: "/mnt/bigger" }, "pod.volumes", { value: "/mnt/big" }],
  [{ file: sunstone, path: "sunstone_prepend", value: "nice" }, "pod.env", { value: "" }],
  [
    { file: x509, path: ":one_key", value: "/var/lib/one/k" },
    "configFiles",
    { value: "/etc/one/k" },
  ],
];

describe("a setting with an unexpected effect", () => {
  for (const [setting, remedy, correction] of cases) {
    it(`${setting.path} gets a warning until it is corrected`, () => {
      expect(warn(setting)).to.contain("settings[0]").and.to.contain(remedy);
      expect(warn({ ...setting, ...correction })).to.equal("");
    });
  }
});
