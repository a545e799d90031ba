import { shell } from "../util";
import { type Alert, getRunbookUrl } from "./alert";
import {
  type BackupSchedules,
  buildBackupAlerts,
  buildBackupCopyAlerts,
  buildVmBackupAlerts,
} from "./backupAlerts";
import type { AlertSettings } from "./settings";

export interface AlertRuleSettings {
  readonly backup?: BackupSchedules;
  readonly vmBackup?: BackupSchedules;
  readonly replicas: number;
  readonly monitorPort: number;
  readonly tls?: object;
}

/** Builds the Prometheus rule groups for a front-end. `frontEnd` is its "namespace/name" metric label. */
export function buildAlertRules(
  frontEnd: string,
  thresholds: AlertSettings,
  { backup, vmBackup, replicas, monitorPort, tls }: AlertRuleSettings,
) {
  const [namespace = "", name = ""] = frontEnd.split("/");
  const alerts = [
    downAlert,
    ...buildHostAlerts(thresholds, monitorPort),
    ...monitoringAlerts,
    ...checkAlerts,
    buildDatastoreAlert(thresholds),
    ...buildVolumeAlerts(thresholds, namespace, name),
    ...buildBackupAlerts(backup, namespace, name),
    ...buildVmBackupAlerts(vmBackup, name),
    ...buildBackupCopyAlerts("backup", backup, name),
    ...buildBackupCopyAlerts("vmBackup", vmBackup, name),
    ...(tls === undefined ? [] : [buildCertificateAlert(thresholds)]),
    ...(replicas > 1 ? [...buildRaftAlerts(thresholds), ...quorumAlerts] : []),
  ];
  const rules = alerts.map((alert) => ({
    alert: `OpenNebula${alert.name}`,
    expr: alert.expr.replaceAll("MINE", `front_end="${frontEnd}"`),
    for: alert.for ?? "0s",
    labels: { severity: alert.severity, front_end: frontEnd },
    annotations: {
      summary: alert.summary,
      description: alert.description,
      runbook_url: getRunbookUrl(alert),
    },
  }));
  return { groups: [{ name: `opennebula ${frontEnd}`, rules }] };
}

const downAlert: Alert = {
  severity: "critical",
  name: "Down",
  expr: "absent(opennebula_oned_up{MINE} == 1)",
  for: "1m",
  summary: "oned isn't responding.",
  description:
    "The API is down, but VMs keep running. Check the pod's events and the log of its `oned` container.",
};

const host = "{{ $labels.one_host_name }}";

function buildHostAlerts(
  { hostSilentSeconds, hostOutOfServiceHours }: AlertSettings,
  monitorPort: number,
): Alert[] {
  // Disabled (4) and offline (8) hosts aren't expected to send monitoring data.
  const outOfService = "opennebula_host_state{MINE} == 4 or opennebula_host_state{MINE} == 8";
  const dataAge = "time() - opennebula_host_last_monitoring_timestamp_seconds{MINE}";
  return [
    {
      severity: "critical",
      name: "HostSilent",
      expr: `${dataAge} > ${hostSilentSeconds} unless on (one_host_id) (${outOfService})`,
      summary: `Host ${host} has sent no monitoring data for {{ $value | humanizeDuration }}.`,
      description: `Check that the host is up, and that DNS, firewalls and the load balancer let it reach UDP port ${monitorPort} of the front-end. \`onehost forceupdate\` restarts its monitoring.`,
    },
    {
      severity: "critical",
      name: "NetworkPathBroken",
      expr: "opennebula_path_broken_hosts{MINE} > 0",
      // The test runs every 3 minutes, so two in a row must fail.
      for: "4m",
      summary: "{{ $value }} hosts can't use the address in `{{ $labels.input }}`.",
      description:
        "A DNS record, a firewall or the load balancer may have changed. `npx opennebula-kubernetes check` lists the hosts and what answered.",
    },
    {
      severity: "critical",
      name: "HostInError",
      expr: "opennebula_host_state{MINE} == 3 or opennebula_host_state{MINE} == 5",
      for: "1m",
      summary: `Host ${host} is in error state.`,
      description:
        "SSH to the host or one of its probes is failing. `onehost show` has the reason. You may have to migrate its VMs.",
    },
    {
      severity: "warning",
      name: "HostOutOfService",
      expr: outOfService,
      for: `${hostOutOfServiceHours}h`,
      summary: `Host ${host} has been disabled or offline for ${hostOutOfServiceHours} hours.`,
      description: `If its maintenance is finished, run \`${shell`npx opennebula-kubernetes hypervisors resume ${host}`}\`.`,
    },
  ];
}

const checkHint =
  "Run `npx opennebula-kubernetes check` to list the findings, and add `--repair` to fix them.";

/** Alerts about VMs that couldn't fail over, and about findings of the daily consistency check. */
const checkAlerts: readonly Alert[] = [
  {
    severity: "warning",
    name: "HostUnprotected",
    expr: "opennebula_host_stranded_vms{MINE} > 0",
    for: "30m",
    summary: `If host ${host} failed, {{ $value }} of its VMs could not fail over.`,
    description:
      "The host's RECOVERY_FORECAST attribute lists the VMs and reasons. Free capacity on other hosts, or move the disks to shared storage.",
  },
  {
    severity: "critical",
    name: "DiskInDanger",
    expr: "opennebula_check_dangers{MINE} > 0",
    summary: "{{ $value }} VMs or disks are at risk of data loss.",
    description: `The VMs are locked to protect their disks. ${checkHint}`,
  },
  {
    severity: "warning",
    name: "HostsDisagree",
    expr: "opennebula_check_faults{MINE} > 0",
    summary:
      "The consistency check found {{ $value }} differences between OpenNebula and its hosts.",
    description: `For example, a VM is running although OpenNebula shows it as off or doesn't know it. ${checkHint}`,
  },
  {
    severity: "warning",
    name: "OperationInterrupted",
    expr: "opennebula_interrupted_operations{MINE} > 0",
    for: "10m",
    summary: "{{ $value }} interrupted operations of the kind {{ $labels.kind }} haven't settled.",
    description:
      "Their work on a host still runs, a host is down, or no automatic step is safe. `npx opennebula-kubernetes check` gives the remedy for each.",
  },
  {
    severity: "critical",
    name: "PlacementStopped",
    expr: "opennebula_placement_stalled_vms{MINE} > 0",
    for: "5m",
    summary: "VM placement has stopped, while {{ $value }} VMs are pending.",
    description:
      "New VMs don't start. `npx opennebula-kubernetes check` gives the reason, and the log of the `oned` container has the details.",
  },
  {
    severity: "warning",
    name: "CheckLate",
    expr: `time() - opennebula_check_timestamp_seconds{MINE} > ${2 * 24 * 3600}`,
    for: "1h",
    summary: "No consistency check has completed for 2 days.",
    description:
      "The log of the `sshd` container has the reason. Run `npx opennebula-kubernetes check` to retry now.",
  },
];

function buildDatastoreAlert({ datastoreFreePercent }: AlertSettings): Alert {
  // Datastores on the hosts' local storage report a total size of 0.
  const freeRatio =
    "opennebula_datastore_free_bytes{MINE} / (opennebula_datastore_total_bytes{MINE} > 0)";
  return {
    severity: "warning",
    name: "DatastoreFull",
    expr: `100 * ${freeRatio} < ${datastoreFreePercent}`,
    for: "5m",
    summary: "Datastore {{ $labels.one_datastore_name }} has {{ $value | humanize }}% free space.",
    description: "Delete unused images, or raise `storage.size` or `storage.datastores.size`.",
  };
}

function buildVolumeAlerts(
  { datastoreFreePercent: percent }: AlertSettings,
  namespace: string,
  name: string,
): Alert[] {
  // Select the kubelets' volume metrics, which exist only if Prometheus scrapes the kubelets.
  const matcher = `{namespace="${namespace}",persistentvolumeclaim=~"(data-)?${name}-(backup|vm-backup|database).*"}`;
  const [free = "", size = ""] = ["available", "capacity"].map(
    (kind) => `kubelet_volume_stats_${kind}_bytes${matcher}`,
  );
  return [
    {
      severity: "critical",
      name: "DataVolumeFull",
      expr: `100 * opennebula_data_volume_free_ratio{MINE} < ${percent} or 100 * opennebula_data_volume_free_inodes_ratio{MINE} < ${percent}`,
      for: "5m",
      summary:
        "The data volume{{ with $labels.pod }} of {{ . }}{{ end }} has {{ $value | humanize }}% free space or inodes.",
      description:
        "When the volume is full, oned stops. Raise `storage.size`, or delete unused images.",
    },
    {
      severity: "warning",
      name: "VolumeFull",
      expr: `100 * ${free} / ${size} < ${percent}`,
      for: "5m",
      summary:
        "The volume {{ $labels.persistentvolumeclaim }} has {{ $value | humanize }}% free space.",
      description:
        "When the volume is full, backups or the database stop. Raise its size in the stack configuration.",
    },
  ];
}

function buildCertificateAlert({ certificateDays }: AlertSettings): Alert {
  return {
    severity: "warning",
    name: "CertificateEnds",
    expr: `opennebula_certificate_expiry_timestamp_seconds{MINE} - time() < ${certificateDays * 24 * 3600}`,
    for: "5m",
    summary: "The front-end's TLS certificate expires in {{ $value | humanizeDuration }}.",
    description:
      "For the generated certificate, read the log of the container `tls`. With cert-manager, check the Certificate object. Otherwise, update the Secret.",
  };
}

function buildRaftAlerts({ leaderChangesPerHour }: AlertSettings): Alert[] {
  const terms = "opennebula_ha_term{MINE}[1h]";
  return [
    {
      severity: "warning",
      name: "LeaderRestless",
      expr: `max(max_over_time(${terms})) - min(min_over_time(${terms})) > ${leaderChangesPerHour}`,
      summary: "The front-end had {{ $value }} leader elections within an hour.",
      description:
        "Each election interrupts the API. Check for a slow node, disk or network. If you can't fix that, raise `raft.electionTimeoutMilliseconds`.",
    },
    {
      severity: "critical",
      name: "DatabaseDiverged",
      expr: "opennebula_ha_diverged{MINE} == 1",
      for: "5m",
      summary: "A replica's database has diverged and can't be replaced.",
      description:
        "Replacing the database requires a quorum of the other replicas. Check the log of the `raft` container, and restore the missing replicas.",
    },
  ];
}

/** Alerts about messages on the monitoring port that the front-end didn't accept. */
const monitoringAlerts: readonly Alert[] = [
  {
    severity: "warning",
    name: "MonitoringDropped",
    expr: "sum by (reason) (increase(opennebula_monitoring_dropped_total{MINE}[5m])) > 0",
    for: "15m",
    summary: "The front-end keeps dropping monitoring messages: {{ $labels.reason }}.",
    description:
      "A host has an outdated key or agent, or another sender reaches the monitoring port. `up` or `onehost forceupdate` gives a host its current key. To keep other senders out, set `access.hypervisorRanges`.",
  },
  {
    severity: "warning",
    name: "MonitoringFiltered",
    expr: "increase(opennebula_monitoring_filtered_total{MINE}[1h]) > 0",
    summary: "A host has reported attributes that only an administrator may set.",
    description:
      "The attributes were removed, and the log of the `oned` container names the host. Unless a custom probe reports them, treat the host as compromised.",
  },
  {
    severity: "warning",
    name: "HostClockWrong",
    expr: "opennebula_host_clock_offset_seconds{MINE}",
    for: "2m",
    summary: "The clock of host {{ $labels.one_host_name }} is off by {{ $value }} seconds.",
    description:
      "The host's reports are dropped while its clock differs from the front-end's by more than 60 seconds. Synchronize the clocks of the host and the Kubernetes nodes with NTP.",
  },
];

/** Alerts for several replicas. Expressions drop all labels, because the scraped pod changes with the leader. */
const quorumAlerts: readonly Alert[] = [
  {
    severity: "critical",
    name: "WritesBlocked",
    expr: "max(opennebula_ha_writable{MINE}) == 0",
    for: "1m",
    summary: "The front-end answers reads, but can't write.",
    description:
      "No VM can be created or changed; running VMs continue. `npx opennebula-kubernetes status` reports the reason and the unavailable replicas. Writes require a quorum, so bring their nodes or pods back. If all replicas are available, delete the leader's pod.",
  },
  {
    severity: "warning",
    name: "ReplicaUnavailable",
    expr: "min by (replica) (opennebula_ha_replica_available{MINE}) == 0",
    for: "15m",
    summary: "Replica {{ $labels.replica }} is unavailable.",
    description:
      'Updates that restart pods are rejected, and drains of other nodes wait. `npx opennebula-kubernetes status` reports the cause. Uncordon the node or bring it back. If the node is gone for good, follow "Replace a failed node" in the manual.',
  },
  {
    severity: "warning",
    name: "SinglePointOfFailure",
    expr: "max by (replica_node) (opennebula_ha_node_critical{MINE}) == 1",
    for: "30m",
    summary: "The failure of node {{ $labels.replica_node }} would stop the API.",
    description:
      'Quorum depends on this node, because it runs several replicas or because another replica is unavailable. `npx opennebula-kubernetes status` reports which. Provide a node for each replica, and follow "Move a replica to another node" in the manual.',
  },
];
