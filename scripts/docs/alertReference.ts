import { buildAlertRules } from "../../components/metrics";
import { resolveSettings } from "../../components/resolve";
import { escapeTags, renderGeneratedPage, formatLink } from "./markdown";

type Rule = ReturnType<typeof buildAlertRules>["groups"][number]["rules"][number];

/** The page that helps with an alert, by a pattern of the alert's name. The first match wins. */
const guides: readonly (readonly [RegExp, string, string])[] = [
  [/BackupCopy/, "Immutable copy errors", "error-messages.md#immutable-copy-errors"],
  [/VmBackup/, "VM backup errors", "error-messages.md#vm-backup-errors"],
  [/Backup/, "Front-end backup errors", "error-messages.md#front-end-backup-errors"],
  [/NetworkPath/, "Network paths", "../configuration/host-connectivity.md#test-the-network-paths"],
  [
    /Interrupted/,
    "Stuck operations",
    "../operations/updates.md#resolve-an-operation-that-stays-stuck",
  ],
  [/Placement/, "VM placement", "../hosts/placement.md#find-out-why-a-vm-is-pending"],
  [/SiteFailedOver/, "Site failover", "../backup/second-site.md#when-the-first-site-returns"],
  [/HostOutOfService/, "Host maintenance", "../hosts/maintenance.md"],
  [
    /HostUnprotected/,
    "Failover capacity",
    "../hosts/vm-high-availability.md#check-failover-capacity",
  ],
  [/Danger|Disagree|CheckLate/, "Consistency check", "../operations/consistency-check.md"],
  [/DataVolume/, "Full data volume", "../operations/troubleshooting.md#the-data-volume-is-full"],
  [/Full/, "Storage", "../configuration/storage.md"],
  [/Certificate/, "TLS", "../configuration/tls.md"],
  [/Replica|SinglePoint/, "Node failures", "../configuration/node-failures.md"],
  [/Leader|Diverged|Writes/, "High availability", "../configuration/high-availability.md"],
  [/./, "Troubleshooting", "../operations/troubleshooting.md"],
];

/** Returns the rules of a front-end that has every feature with alerts, at default thresholds. */
export function listAllAlertRules(): Rule[] {
  const { metrics, ...settings } = resolveSettings("one", {
    version: "7.4.0",
    image: { reference: "registry.example.net/opennebula:7.4.0" },
    replicas: 3,
    storage: { datastores: { accessMode: "ReadWriteMany" } },
    tls: { selfSigned: {} },
    metrics: {},
    backup: {},
    vmBackup: { repository: { volume: { accessMode: "ReadWriteMany" } } },
  });
  if (metrics === undefined) throw new Error("`metrics: {}` didn't enable the alerts.");
  const copy = { schedule: "0 * * * *" };
  const backup = settings.backup && { ...settings.backup, copy };
  const vmBackup = settings.vmBackup && { ...settings.vmBackup, copy };
  const { groups } = buildAlertRules("one/one", metrics.alerts, { ...settings, backup, vmBackup });
  return groups.flatMap(({ rules }) => rules);
}

/** Returns the reference of alerts as Markdown. Each alert's `runbook_url` points to its heading. */
export function renderAlertReference(): string {
  const rules = listAllAlertRules();
  // The alerts for copies exist once for `backup` and once for `vmBackup`.
  const distinct = rules.filter(
    (rule, index) => rules.findIndex(({ alert }) => alert === rule.alert) === index,
  );
  return renderGeneratedPage("Alerts reference", [
    "What each Prometheus alert means and what to do when it fires. [`metrics`](../operations/monitoring.md) enables the alerts for the features that you use. Thresholds are the defaults of [`metrics.alerts`](configuration.md#alerts).",
    "",
    ...distinct.flatMap(describeAlert),
  ]);
}

function describeAlert({ alert, labels, annotations, for: duration }: Rule): string[] {
  const delay = duration === "0s" ? "" : `, after ${duration}`;
  const text = fillTemplates(`${annotations.summary} ${annotations.description}`);
  const [, title = "", page = ""] = guides.find(([pattern]) => pattern.test(alert)) ?? [];
  return [
    `## ${alert}`,
    "",
    `Severity: ${labels.severity}${delay}. ${escapeTags(text)} See: ${formatLink(title, page)}.`,
    "",
  ];
}

/** Replaces Prometheus template expressions with placeholders. */
function fillTemplates(text: string): string {
  return text
    .replace(/\{\{ with .*?\{\{ end \}\}/g, "")
    .replace(/\{\{ \$value \| humanizeDuration \}\}/g, "DURATION")
    .replace(/\{\{ \$value.*?\}\}/g, "N")
    .replace(/\{\{ \$labels\.\w+_id \}\}/g, "ID")
    .replace(/\{\{.*?\}\}/g, "NAME");
}
