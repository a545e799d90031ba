import { expect } from "chai";
import { resolveFiles, getUnknownRemotesWarnings } from "../../../../components/remotes/settings";
import { Problems } from "../../../../components/validation/problems";
import { describeValidation } from "../../../support/validation/problems";

const driverPaths = [
  "hooks/ft/fence_host.sh",
  "vmm/kvm/deploy",
  "tm/my-tm/clone",
  "datastore/fs/cp",
  "im/kvm-probes.d/host/system/own_probe.rb",
  "auth/own/authenticate",
  "market/mine/monitor",
  "scripts_common.sh",
  "vnm/hooks/pre/a-b_c.1",
  "hooks/9",
  "etc/datastore/array/array.conf",
];
const invalidPaths = [
  "hooks/../auth/a",
  "../a",
  "./hooks/a",
  "hooks//a",
  "hooks/",
  "hooks/.hidden",
  "hooks/a b",
  "hooks/a\n",
  "hooks/ä",
];
const nonRelativePaths = ["/hooks/a", "/var/lib/one/remotes/hooks/a", "remotes/hooks/a"];
const invalidKeys = ["a/b", "..", ".", "..a", "a b", "ä", "x".repeat(254)];

const halfMebibyte = "ä".repeat(2 ** 18);
const file = (name: string, content = "x", secret = false) => ({
  path: `hooks/${name}`,
  content,
  secret,
});

describeValidation(
  "a remotes file",
  (overrides) => ({ remotes: [{ path: "hooks/a", ...overrides }] }),
  {
    valid: [
      ...driverPaths.map((path) => ({ path, content: "x" })),
      ...["a", "a.b", ".a", "A_b-c", "a..b"].map((key) => ({ existingSecret: "a", key })),
      { path: "hooks/a.txt", content: "a\r\nb\r\n" },
    ],
    invalid: [
      [{ path: "", content: "x" }, "Required", "remotes[0].path"],
      ...invalidPaths.map(
        (path) => [{ path, content: "x" }, "Invalid", "remotes[0].path"] as const,
      ),
      ...nonRelativePaths.map(
        (path) => [{ path, content: "x" }, "Invalid", "remotes[0].path"] as const,
      ),
      [{ path: `hooks/${"x".repeat(200)}`, content: "x" }, "Invalid", "remotes[0].path"],
      [{ path: "/etc/one/hm/hmrc", content: "x" }, "Invalid", "remotes[0].path"],
      [{ path: "VERSION", content: "x" }, "Invalid", "remotes[0].path"],

      [{}, "Required", "remotes[0]"],
      [{ content: "x", existingSecret: "a" }, "Conflict", "remotes[0]"],
      [{ existingConfigMap: "a", existingSecret: "b" }, "Conflict", "remotes[0]"],
      [{ existingSecret: "a", secret: true }, "Conflict", "remotes[0].secret"],
      [{ content: "x", key: "a" }, "Conflict", "remotes[0].key"],
      ...invalidKeys.map(
        (key) => [{ existingSecret: "a", key }, "Invalid", "remotes[0].key"] as const,
      ),
      [{ existingConfigMap: "Not A Name" }, "Invalid", "remotes[0].existingConfigMap"],

      [{ content: "#!/bin/sh\r\ncanary\r\n" }, "Invalid", "remotes[0].content"],
      [{ content: "canary\0" }, "Invalid", "remotes[0].content"],
    ],
  },
);

describeValidation(
  "a configuration file",
  (file) => ({ configFiles: [{ content: "x", ...file }] }),
  {
    valid: [{ path: "fireedge/sunstone/views/desk/vm-tab.yaml" }, { path: "auth/ldap_auth.conf" }],
    invalid: ["/etc/one/hm/hmrc", "oned.conf", "onegate-server.conf", "monitor/private.pem"].map(
      (path) => [{ path }, "Invalid", "configFiles[0].path"] as const,
    ),
  },
);

describeValidation("the remotes list", (args) => args, {
  valid: [
    { remotes: [file("a"), file("ab")] },
    { remotes: [file("a", halfMebibyte), file("b", halfMebibyte), file("c", halfMebibyte, true)] },
  ],
  invalid: [
    [{ remotes: [file("a"), file("b"), file("a")] }, "Duplicate", "remotes[2].path"],
    [{ remotes: [file("a/b"), file("a")] }, "Conflict", "remotes[1].path"],
    [
      {
        remotes: [
          file("a", halfMebibyte, true),
          file("b", halfMebibyte, true),
          file("c", "x", true),
        ],
      },
      "OutOfRange",
      "remotes",
    ],
  ],
});

describe("getUnknownRemotesWarnings", () => {
  it("warns only about files outside OpenNebula's driver directories", () => {
    const getWarnings = (...paths: string[]) => {
      const files = paths.map((path) => ({ path, content: "x" }));
      return getUnknownRemotesWarnings(resolveFiles(new Problems(), "remotes", files));
    };
    expect(getWarnings(...driverPaths)).to.deep.equal([]);
    expect(getWarnings("mine/a", "fence_host.sh", "Hooks/a", "kvm/deploy")).to.have.length(4);
    const [warning, ...others] = getWarnings("hook/ft/fence_host.sh");
    expect(warning).to.match(
      /^remotes\[0\].path: "hook\/ft\/fence_host.sh" .*"hooks\/ft\/fence_host.sh"/,
    );
    expect(others).to.deep.equal([]);
  });
});
