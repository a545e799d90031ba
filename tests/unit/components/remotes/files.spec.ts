import { expect } from "chai";
import { resolveRemotes, unknownPlaces } from "../../../../components/remotes/files";
import { Problems } from "../../../../components/validation/problems";
import { itJudges } from "../../../support/ruleTable";

const places = [
  ...["hooks/ft/fence_host.sh", "vmm/kvm/deploy", "tm/my-tm/clone", "datastore/fs/cp"],
  ...["im/kvm-probes.d/host/system/own_probe.rb", "auth/own/authenticate", "market/mine/monitor"],
  ...["scripts_common.sh", "vnm/hooks/pre/a-b_c.1", "hooks/9"],
];
const noPaths = [
  ...["", "hooks/../auth/a", "../a", "./hooks/a", "hooks//a", "hooks/", "hooks/.hidden"],
  ...["hooks/a b", "hooks/a\n", "hooks/ä"],
];
const above = ["/hooks/a", "/var/lib/one/remotes/hooks/a", "remotes/hooks/a"];
const noKeys = ["a/b", "..", ".", "..a", "a b", "ä", "x".repeat(254)];

const half = "ä".repeat(2 ** 18);
const file = (name: string, content = "x", secret = false) => ({
  path: `hooks/${name}`,
  content,
  secret,
});

itJudges("a file below remotes", (more) => ({ remotes: [{ path: "hooks/a", ...more }] }), {
  allowed: [
    ...places.map((path) => ({ path, content: "x" })),
    ...["a", "a.b", ".a", "A_b-c", "a..b"].map((key) => ({ existingSecret: "a", key })),
    { path: "hooks/a.txt", content: "a\r\nb\r\n" },
  ],
  refused: [
    ...noPaths.map((path) => [{ path, content: "x" }, "path: "] as const),
    ...above.map((path) => [{ path, content: "x" }, "starts above the folder"] as const),
    [{ path: `hooks/${"x".repeat(200)}`, content: "x" }, "is too long"],
    [{ path: "etc", content: "x" }, "is a configuration file"],
    [{ path: "etc/vnm/OpenNebulaNetwork.conf", content: "x" }, "change its keys by `settings`."],
    [{ path: "VERSION", content: "x" }, "is fixed: OpenNebula finds hosts that are out of date by"],

    [{}, "remotes[0]: needs one source; write `content: …` below `remotes[0]`"],
    [{ content: "x", existingSecret: "a" }, "remotes[0]: needs one source"],
    [{ existingConfigMap: "a", existingSecret: "b" }, "remotes[0]: needs one source"],
    [{ existingSecret: "a", secret: true }, "secret: true belongs to `content`; leave it out."],
    [{ content: "x", key: "a" }, 'key: "a" belongs to an existing ConfigMap or Secret; leave it'],
    ...noKeys.map(
      (key) => [{ existingSecret: "a", key }, "is not a key of a ConfigMap or Secret"] as const,
    ),
    [{ existingConfigMap: "Not A Name" }, 'remotes[0].existingConfigMap: "Not A Name" '],

    [
      { content: "#!/bin/sh\r\ncanary\r\n" },
      "remotes[0].content: the value (not shown) ends its lines as Windows does",
    ],
    [{ content: "canary\0" }, "is not a text"],
  ],
});

itJudges("files below remotes", (args) => args, {
  allowed: [
    { remotes: [file("a"), file("ab")] },
    { remotes: [file("a", half), file("b", half), file("c", half, true)] },
  ],
  refused: [
    [{ remotes: [file("a"), file("b"), file("a")] }, '[2].path: "hooks/a" is listed twice; list'],
    [{ remotes: [file("a/b"), file("a")] }, '[1].path: "hooks/a" is a folder for "hooks/a/b"'],
    [
      { remotes: [file("a", half, true), file("b", half, true), file("c", "x", true)] },
      "remotes: the contents have 1048577 bytes, and a Secret carries 1048576; keep large files in",
    ],
  ],
});

describe("files below remotes", () => {
  it("are told of where OpenNebula looks for nothing", () => {
    const told = (...paths: string[]) => {
      const files = paths.map((path) => ({ path, content: "x" }));
      return unknownPlaces(resolveRemotes(new Problems(), files));
    };
    expect(told(...places)).to.deep.equal([]);
    expect(told("mine/a", "fence_host.sh", "Hooks/a", "kvm/deploy")).to.have.length(4);
    expect(told("hook/ft/fence_host.sh")).to.deep.equal([
      'remotes[0].path: "hook/ft/fence_host.sh" is in no folder of OpenNebula\'s drivers, which looks for nothing there by itself; check the path, such as "hooks/ft/fence_host.sh".',
    ]);
  });
});
