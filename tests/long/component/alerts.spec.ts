import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { buildAlertRules } from "../../../components/metrics/alertRules";
import { resolveAlerts } from "../../../components/metrics/settings";
import { Problems } from "../../../components/validation";
import { type CommandResult, runCommand } from "../../support/command";
import { temporaryFolder } from "../../support/scratch";
import { skipWithout } from "../../support/skip";

const frontEnd = "cloud/one";
const each4Minutes = { schedule: "*/4 * * * *" };
const { groups } = buildAlertRules(frontEnd, resolveAlerts(new Problems()), {
  backup: { ...each4Minutes, copy: { schedule: "@every 1.1h" } },
  vmBackup: each4Minutes,
  monitorPort: 31124,
  replicas: 3,
  tls: {},
});

/** A series of one value a minute, as promtool writes it. */
function series(metric: string, values: string, labels: Record<string, string> = {}): object {
  const pairs = Object.entries({ front_end: frontEnd, ...labels });
  const text = pairs.map(([key, value]) => `${key}="${value}"`).join(",");
  return { series: `opennebula_${metric}{${text}}`, values };
}

/** What a kubelet measures of the volume of backups. */
function kubelet(kind: string, values: string): object {
  const claim = 'namespace="cloud",persistentvolumeclaim="one-backup"';
  return { series: `kubelet_volume_stats_${kind}_bytes{${claim}}`, values };
}

const host = { one_host_id: "3", one_host_name: "kvm1" };
const store = { one_datastore_id: "1", one_datastore_name: "default", one_datastore_type: "IMAGE" };

const copied = { copied: "backup" };

const machine = { one_vm_id: "7", one_vm_name: "web" };

/** An alert, the minute at which it is to be raised, one at which it isn't yet, and what is measured. */
const cases: readonly (readonly [string, raised: number, quiet: number, ...series: object[]])[] = [
  ["Down", 9, 5, series("oned_up", "1x5 0x10")],
  ["Down", 9, 5, series("oned_up", "1x5 stale")],
  [
    // It was measured each minute for ten minutes, then no more.
    ...(["HostSilent", 16, 15] as const),
    series("host_state", "2x60", host),
    series("host_last_monitoring_timestamp_seconds", "0+60x10 600x50", host),
  ],
  ["HostInError", 8, 6, series("host_state", "2x5 3x20", host)],
  ["HostUnprotected", 37, 30, series("host_stranded_vms", "0x5 2x100", host)],
  ["DiskInDanger", 6, 5, series("check_dangers", "0x5 1x20")],
  ["HostsDisagree", 6, 5, series("check_faults", "0x5 2x20")],
  ["CheckLate", 2950, 2900, series("check_timestamp_seconds", "60x3000")],
  ["HostOutOfService", 1460, 1440, series("host_state", "2x5 4x700 8x800", host)],
  [
    ...(["DatastoreFull", 17, 10] as const),
    series("datastore_total_bytes", "100x60", store),
    series("datastore_free_bytes", "10x10 9x50", store),
  ],
  ["DataVolumeFull", 17, 10, series("data_volume_free_ratio", "0.1x10 0.09x50")],
  ["VolumeFull", 17, 10, kubelet("capacity", "100x60"), kubelet("available", "10x10 9x50")],
  ["BackupLate", 17, 11, series("backup_timestamp_seconds", "0+240x1 240x60")],
  ["BackupBroken", 6, 5, series("backup_verify_failed", "0x5 1x20")],
  ["BackupCopyLate", 1990, 1900, series("backup_copy_timestamp_seconds", "60x2000", copied)],
  ["BackupCopyFailed", 139, 130, series("backup_copy_failed", "0x5 1x200", copied)],
  ["VmBackupLate", 25, 20, series("vm_backup_timestamp_seconds", "0x60", machine)],
  ["VmBackupFailed", 21, 18, series("vm_backup_failed", "0x5 1x60", machine)],
  ["VmBackupBroken", 6, 5, series("vm_trial_failed", "0x5 1x20")],
  [
    ...(["CertificateEnds", 16, 10] as const),
    series("certificate_expiry_timestamp_seconds", `${14 * 24 * 3600 + 600}x60`),
  ],
  ["LeaderRestless", 4, 3, series("ha_term", "1 2 3 4 5x60")],
  ["WritesBlocked", 8, 6, series("ha_writable", "1x5 0x20")],
  ["ReplicaUnavailable", 22, 20, series("ha_replica_available", "1x5 0x60", { replica: "one-0" })],
  ["SinglePointOfFailure", 37, 35, series("ha_node_critical", "0x5 1x60", { replica_node: "n1" })],
  ["DatabaseDiverged", 12, 8, series("ha_diverged", "0x5 1x20")],
];

describe("the alerts, by Prometheus' own judgement", () => {
  skipWithout("promtool");
  const folder = temporaryFolder();
  writeFileSync(join(folder, "alerts.json"), JSON.stringify({ groups }));

  const run = (...args: string[]): Promise<CommandResult> =>
    runCommand("promtool", args, { cwd: folder });

  it("are rules as Prometheus reads them", async () => {
    const { code, stdout, stderr } = await run("check", "rules", "alerts.json");
    expect(code, stdout + stderr).to.equal(0);
  });

  /** What promtool says if no alert is to be raised at these minutes; "SUCCESS" where none is. */
  async function raised(
    at: readonly (readonly [alert: string, given: readonly object[], minute: number])[],
  ) {
    // Each minute of a day would take promtool too long.
    const parts = [
      { interval: "1m", cases: at.filter(([, , minute]) => minute <= 1000) },
      { interval: "10m", cases: at.filter(([, , minute]) => minute > 1000) },
    ];
    const files = parts.map(({ interval, cases: some }) => {
      const tests = some.map(([alert, given, minute]) => ({
        interval: "1m",
        input_series: given,
        alert_rule_test: [{ eval_time: `${minute}m`, alertname: `OpenNebula${alert}` }],
      }));
      const test = { rule_files: ["alerts.json"], evaluation_interval: interval, tests };
      writeFileSync(join(folder, `${interval}.json`), JSON.stringify(test));
      return `${interval}.json`;
    });
    const { stdout, stderr } = await run("test", "rules", ...files);
    return stdout + stderr;
  }

  it("are raised in time", async () => {
    const words = await raised(cases.map(([alert, minute, , ...given]) => [alert, given, minute]));
    for (const [alert] of cases) {
      const told = new RegExp(`alertname: OpenNebula${alert},[^]*?severity="\\w+"`);
      expect(words).to.match(told);
    }
    expect(words.match(/alertname: /g)).to.have.length(cases.length);
  });

  it("are silent before, of hosts that are off, and of datastores without room of their own", async () => {
    const silent = [series("host_last_monitoring_timestamp_seconds", "0x60", host)];
    const off = ["4", "8"].map((state) => [...silent, series("host_state", `${state}x60`, host)]);
    const noRoom = ["total", "free"].map((room) =>
      series(`datastore_${room}_bytes`, "0x60", store),
    );
    const words = await raised([
      ...cases.map(([alert, , minute, ...given]) => [alert, given, minute] as const),
      ...off.map((given) => ["HostSilent", given, 30] as const),
      ["DatastoreFull", noRoom, 30],
    ]);
    expect(words).to.contain("SUCCESS");
  });

  it("name the port and the objects of this front-end, and no command that only a clone has", () => {
    const text = JSON.stringify(groups);
    expect(text).to.contain("UDP port 31124");
    expect(text).to.contain("kubectl -n cloud create job --from=cronjob/one-backup one-backup-now");
    expect(text).not.to.match(/4124\b(?<!31124)|npm run/);
  });

  it("say what to do", () => {
    for (const { annotations } of groups.flatMap(({ rules }) => rules)) {
      expect(annotations.summary).to.match(/\.$/);
      expect(annotations.description).to.match(/\.$/);
    }
  });
});
