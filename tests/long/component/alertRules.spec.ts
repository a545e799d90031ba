import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { buildAlertRules } from "../../../components/metrics/alertRules";
import { resolveAlerts } from "../../../components/metrics/settings";
import { Problems } from "../../../components/validation";
import { useTools } from "../../support/mocha/tools";
import { type CommandResult, runCommand } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";

const frontEnd = "cloud/one";
const every4Minutes = { schedule: "*/4 * * * *" };
const { groups } = buildAlertRules(frontEnd, resolveAlerts(new Problems()), {
  backup: { ...every4Minutes, copy: { schedule: "@every 1.1h" } },
  vmBackup: every4Minutes,
  monitorPort: 31124,
  replicas: 3,
  tls: {},
});

/** Builds a series with one sample per minute, in promtool's notation. */
function buildSeries(metric: string, values: string, labels: Record<string, string> = {}): object {
  const pairs = Object.entries({ front_end: frontEnd, ...labels });
  const text = pairs.map(([key, value]) => `${key}="${value}"`).join(",");
  return { series: `opennebula_${metric}{${text}}`, values };
}

/** Builds a kubelet series for the backup volume. */
function buildKubeletSeries(kind: string, values: string): object {
  const pvc = 'namespace="cloud",persistentvolumeclaim="one-backup"';
  return { series: `kubelet_volume_stats_${kind}_bytes{${pvc}}`, values };
}

const host = { one_host_id: "3", one_host_name: "kvm1" };
const datastore = {
  one_datastore_id: "1",
  one_datastore_name: "default",
  one_datastore_type: "IMAGE",
};

const copied = { copied: "backup" };

const vm = { one_vm_id: "7", one_vm_name: "web" };

/** Each case has an alert, a minute at which it fires, a minute at which it doesn't fire yet, and the input series. */
const cases: readonly (readonly [string, raised: number, quiet: number, ...series: object[]])[] = [
  ["Down", 9, 5, buildSeries("oned_up", "1x5 0x10")],
  ["Down", 9, 5, buildSeries("oned_up", "1x5 stale")],
  [
    // The host is monitored every minute for ten minutes, and then no longer.
    ...(["HostSilent", 16, 15] as const),
    buildSeries("host_state", "2x60", host),
    buildSeries("host_last_monitoring_timestamp_seconds", "0+60x10 600x50", host),
  ],
  // A single failed test, which lasts for 3 minutes, raises no alert.
  ["NetworkPathBroken", 10, 9, buildSeries("path_broken_hosts", "0x5 2x20", { input: "hostname" })],
  ["HostInError", 8, 6, buildSeries("host_state", "2x5 3x20", host)],
  [
    "MonitoringDropped",
    23,
    18,
    buildSeries("monitoring_dropped_total", "0x5 1+1x30", { reason: "unsealed" }),
  ],
  ["MonitoringFiltered", 7, 5, buildSeries("monitoring_filtered_total", "0x5 1x20")],
  ["HostClockWrong", 9, 7, buildSeries("host_clock_offset_seconds", "_x6 90x20", host)],
  ["HostUnprotected", 37, 30, buildSeries("host_stranded_vms", "0x5 2x100", host)],
  ["DiskInDanger", 6, 5, buildSeries("check_dangers", "0x5 1x20")],
  ["HostsDisagree", 6, 5, buildSeries("check_faults", "0x5 2x20")],
  [
    "OperationInterrupted",
    17,
    10,
    buildSeries("interrupted_operations", "0x5 1x30", { kind: "vm" }),
  ],
  ["PlacementStopped", 12, 9, buildSeries("placement_stalled_vms", "0x5 3x30")],
  ["CheckLate", 2950, 2900, buildSeries("check_timestamp_seconds", "60x3000")],
  ["HostOutOfService", 1460, 1440, buildSeries("host_state", "2x5 4x700 8x800", host)],
  [
    ...(["DatastoreFull", 17, 10] as const),
    buildSeries("datastore_total_bytes", "100x60", datastore),
    buildSeries("datastore_free_bytes", "10x10 9x50", datastore),
  ],
  ["DataVolumeFull", 17, 10, buildSeries("data_volume_free_ratio", "0.1x10 0.09x50")],
  [
    ...(["DataVolumeFull", 17, 10] as const),
    buildSeries("data_volume_free_ratio", "0.5x60"),
    buildSeries("data_volume_free_inodes_ratio", "0.1x10 0.09x50"),
  ],
  [
    "VolumeFull",
    17,
    10,
    buildKubeletSeries("capacity", "100x60"),
    buildKubeletSeries("available", "10x10 9x50"),
  ],
  ["BackupLate", 17, 11, buildSeries("backup_timestamp_seconds", "0+240x1 240x60")],
  ["BackupBroken", 6, 5, buildSeries("backup_verify_failed", "0x5 1x20")],
  ["BackupCopyLate", 1990, 1900, buildSeries("backup_copy_timestamp_seconds", "60x2000", copied)],
  ["BackupCopyFailed", 139, 130, buildSeries("backup_copy_failed", "0x5 1x200", copied)],
  ["VmBackupLate", 25, 20, buildSeries("vm_backup_timestamp_seconds", "0x60", vm)],
  ["VmBackupFailed", 21, 18, buildSeries("vm_backup_failed", "0x5 1x60", vm)],
  ["VmBackupBroken", 6, 5, buildSeries("vm_trial_failed", "0x5 1x20")],
  [
    ...(["CertificateEnds", 16, 10] as const),
    buildSeries("certificate_expiry_timestamp_seconds", `${14 * 24 * 3600 + 600}x60`),
  ],
  ["LeaderRestless", 4, 3, buildSeries("ha_term", "1 2 3 4 5x60")],
  ["WritesBlocked", 8, 6, buildSeries("ha_writable", "1x5 0x20")],
  [
    "ReplicaUnavailable",
    22,
    20,
    buildSeries("ha_replica_available", "1x5 0x60", { replica: "one-0" }),
  ],
  [
    "SinglePointOfFailure",
    37,
    35,
    buildSeries("ha_node_critical", "0x5 1x60", { replica_node: "n1" }),
  ],
  ["DatabaseDiverged", 12, 8, buildSeries("ha_diverged", "0x5 1x20")],
];

describe("alert rules, evaluated by promtool", () => {
  useTools("promtool");
  const directory = createTempDir();
  writeFileSync(join(directory, "alerts.json"), JSON.stringify({ groups }));

  const promtool = (...args: string[]): Promise<CommandResult> =>
    runCommand("promtool", args, { cwd: directory });

  it("pass `promtool check rules`", async () => {
    const { code, stdout, stderr } = await promtool("check", "rules", "alerts.json");
    expect(code, stdout + stderr).to.equal(0);
  });

  /** Runs `promtool test rules`, expecting no alerts. The output lists the alerts that fired, or reports "SUCCESS". */
  async function testRules(
    evaluations: readonly (readonly [alert: string, given: readonly object[], minute: number])[],
  ) {
    // Evaluating every minute of a day is too slow.
    const batches = [
      { interval: "1m", cases: evaluations.filter(([, , minute]) => minute <= 1000) },
      { interval: "10m", cases: evaluations.filter(([, , minute]) => minute > 1000) },
    ];
    const files = batches.map(({ interval, cases: selected }) => {
      const tests = selected.map(([alert, input, minute]) => ({
        interval: "1m",
        input_series: input,
        alert_rule_test: [{ eval_time: `${minute}m`, alertname: `OpenNebula${alert}` }],
      }));
      const test = { rule_files: ["alerts.json"], evaluation_interval: interval, tests };
      writeFileSync(join(directory, `${interval}.json`), JSON.stringify(test));
      return `${interval}.json`;
    });
    const { stdout, stderr } = await promtool("test", "rules", ...files);
    return stdout + stderr;
  }

  it("fire on time", async () => {
    const output = await testRules(
      cases.map(([alert, minute, , ...input]) => [alert, input, minute]),
    );
    for (const [alert] of cases) {
      const expected = new RegExp(`alertname: OpenNebula${alert},[^]*?severity="\\w+"`);
      expect(output).to.match(expected);
    }
    expect(output.match(/alertname: /g)).to.have.length(cases.length);
  });

  it("don't fire early, for disabled or offline hosts, or for datastores without capacity", async () => {
    const staleTimestamp = [buildSeries("host_last_monitoring_timestamp_seconds", "0x60", host)];
    const off = ["4", "8"].map((state) => [
      ...staleTimestamp,
      buildSeries("host_state", `${state}x60`, host),
    ]);
    const withoutCapacity = ["total", "free"].map((kind) =>
      buildSeries(`datastore_${kind}_bytes`, "0x60", datastore),
    );
    const output = await testRules([
      ...cases.map(([alert, , minute, ...input]) => [alert, input, minute] as const),
      ...off.map((input) => ["HostSilent", input, 30] as const),
      ["DatastoreFull", withoutCapacity, 30],
    ]);
    expect(output).to.contain("SUCCESS");
  });

  it("mention this front-end's port and objects, and no npm scripts", () => {
    const text = JSON.stringify(groups);
    expect(text).to.contain("UDP port 31124");
    expect(text).to.contain("kubectl -n cloud create job --from=cronjob/one-backup one-backup-now");
    expect(text).not.to.match(/4124\b(?<!31124)|npm run/);
  });

  it("have a summary and a description that are complete sentences", () => {
    for (const { annotations } of groups.flatMap(({ rules }) => rules)) {
      expect(annotations.summary).to.match(/\.$/);
      expect(annotations.description).to.match(/\.$/);
    }
  });
});
