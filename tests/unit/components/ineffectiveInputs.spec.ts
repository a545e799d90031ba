import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { collectWarnings } from "../../../components/warnings";
import { type LooseArgs, withMinimalArgs } from "../../support/validation/looseArgs";

const warn = (args: LooseArgs): string =>
  collectWarnings(resolveSettings("one", withMinimalArgs(args))).join("\n");

const view = "fireedge/sunstone/views/desk/vm-tab.yaml";
const editView = [{ file: `/etc/one/${view}`, path: "resource_name", value: "VM" }];

describe("an accepted input that doesn't take effect as written", () => {
  const cases: readonly (readonly [LooseArgs, string])[] = [
    [
      { hypervisors: [{ name: "ct1", imDriver: "lxc", vmDriver: "lxc" }] },
      'hypervisors[0].vmDriver: "lxc"',
    ],
    [
      { raft: { electionTimeoutMilliseconds: 5000 } },
      "raft.electionTimeoutMilliseconds has no effect",
    ],
    [{ storage: { existingClaim: "mine", size: "1Ti" } }, "storage.size has no effect"],
    [{ services: { hem: { enabled: false, logLevel: 3 } } }, "services.hem.logLevel has no effect"],
    [{ services: { tls: { resources: { requests: { cpu: "1" } } } } }, "without TLS"],
    [
      {
        services: { oneflow: { enabled: false } },
        settings: [{ file: "/etc/one/oneflow-server.conf", path: ":retries", value: "3" }],
      },
      "settings[0] has no effect",
    ],
    [
      { settings: [{ file: "/etc/one/tmrc", path: "PATH", value: "$PATH:/opt" }] },
      "is expanded by the shell",
    ],
    [{ settings: editView }, "add the file with `configFiles`"],
  ];
  for (const [args, warning] of cases) {
    it(`warns: ${warning}`, () => {
      expect(warn(args)).to.contain(warning);
    });
  }

  it("doesn't warn about defaults, or about a setting of an added file", () => {
    const args = { storage: { existingClaim: "mine" }, services: { hem: { enabled: false } } };
    expect(
      warn({ ...args, settings: editView, configFiles: [{ path: view, content: "a: b" }] }),
    ).to.equal("");
  });
});
