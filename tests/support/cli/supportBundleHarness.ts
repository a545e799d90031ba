import { readdirSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { expect } from "chai";
import { runSupportBundle } from "../../../cli/commands/supportBundle/command";
import { KubeApi } from "../../../cli/lib/kubernetes/client";
import type { DesiredState } from "../../../cli/lib/pulumi/desiredState";
import { FakeLogServer } from "../kubernetes/fakeLogServer";
import { CliHarness } from "./cliHarness";
import { readBundle } from "./supportBundleArchive";

/** Secrets that the fake pod reports: in a host template, in a datastore template, under an unknown name, and in a file. */
export const [hostSecret, storeSecret, oddSecret, podSecret] = [
  "CanaryOfHost",
  "CanaryOfStore",
  "CanaryOfOddName",
  "CanaryOfVolume",
] as const;

/** Provides an empty fake cluster for each test, and a function that runs `support-bundle` and reads the archive. */
export function useSupportBundle() {
  const [cli, cluster] = [new CliHarness(), new FakeLogServer()];
  beforeEach(async () => {
    cli.writeKubeconfig(await cluster.start());
    // The fake API server has no exec. tests/long/cluster/supportBundle.spec.ts runs the scripts in a real pod.
    mock.method(KubeApi.prototype, "output", (_: unknown, __: string, command: string[]) =>
      Promise.resolve(JSON.stringify(respondToScript(command))),
    );
  });
  const { onLog } = cluster;
  afterEach(() => {
    mock.restoreAll();
    cluster.stop();
    cluster.onLog = onLog;
  });

  async function collect(line = "-n one", stack: DesiredState | Error = new Error("No program")) {
    const name = `bundle-${readdirSync(cli.directory).length}.tar.gz`;
    const { code, text } = await cli.runWithState(
      runSupportBundle,
      stack,
      `-o ${name} ${line}`.trim(),
    );
    expect(code, text).to.equal(0);
    const file = join(cli.directory, name);
    const files = await readBundle(file);
    return { file, text, files, summary: files["summary.txt"] };
  }

  return { cli, cluster, collect };
}

function respondToScript(command: readonly string[]): unknown {
  if (!command.join().includes("status/diagnostics.rb")) {
    return [{ name: "kvm1.example.net", state: "err", error: "No route" }];
  }
  if (command.at(-1) !== "cloud") {
    const check = JSON.stringify({
      findings: [{ severity: "danger", sentence: "VM 1 runs twice." }],
    });
    const secrets = { "/var/lib/one/.one/sunstone_auth": `serveradmin:${podSecret}\n` };
    return { raft: { TERM: "7" }, files: { "/run/one/check.json": check }, secrets };
  }
  const host = [
    {
      NAME: "kvm1",
      TEMPLATE: { IPMI_PASSWORD: hostSecret, BMC: { LOGIN: oddSecret }, VERSION: "7.4.0" },
    },
  ];
  return {
    host,
    datastore: [{ TEMPLATE: { NETAPP_PASS: storeSecret } }],
    errors: { vm: "oned hangs" },
  };
}
