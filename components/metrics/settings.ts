import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { checkResources } from "../daemons";
import { checkLabels } from "../kubernetes";
import { checkFields, type Problems, wholeNumberRule } from "../validation";

/** Prometheus metrics and alerts, and a Grafana dashboard for the front-end. */
export interface Metrics {
  /**
   * Create a ServiceMonitor and a PrometheusRule. Requires Prometheus Operator in the cluster. If false, the Service
   * "<name>-metrics" gets `prometheus.io/*` scrape annotations, and the alert rules are stored under the key
   * "alerts.json" of the ConfigMap "<name>-alerts". Default: false.
   */
  operator?: boolean;
  /**
   * Labels that Prometheus Operator uses to select the ServiceMonitor and the PrometheusRule, such as `release:
   * "prometheus"`. Requires `operator`. Default: none.
   */
  operatorLabels?: Record<string, pulumi.Input<string>>;
  /**
   * Labels that Grafana's sidecar uses to discover the dashboard ConfigMap "<name>-dashboard". Default:
   * `grafana_dashboard: "1"`.
   */
  dashboardLabels?: Record<string, pulumi.Input<string>>;
  /** Scrape interval of the ServiceMonitor in seconds, from 5 to 120. Default: 30. */
  intervalSeconds?: number;
  /** Alert thresholds. Default: the default of each threshold. */
  alerts?: Alerts;
  /** CPU and memory of the exporter, as Kubernetes quantities. Default: requests of 10m and 48Mi, no limits. */
  resources?: k8s.types.input.core.v1.ResourceRequirements;
}

export interface MetricsSettings extends Required<Metrics> {
  readonly alerts: AlertSettings;
}

const intervalRule = wholeNumberRule("an interval", 5, 120, "seconds");

const defaultResources = { requests: { cpu: "10m", memory: "48Mi" } };

/** Validates `metrics` and applies defaults. Returns undefined if metrics are disabled. */
export function resolveMetrics(problems: Problems, metrics?: Metrics): MetricsSettings | undefined {
  if (metrics === undefined) return undefined;
  const settings = {
    operator: false,
    operatorLabels: {},
    dashboardLabels: { grafana_dashboard: "1" },
    intervalSeconds: 30,
    resources: defaultResources,
    ...metrics,
    alerts: resolveAlerts(problems, metrics.alerts),
  };
  const { operator, operatorLabels, dashboardLabels, resources } = settings;
  checkLabels(problems, "metrics.operatorLabels", operatorLabels);
  checkLabels(problems, "metrics.dashboardLabels", dashboardLabels);
  checkResources(problems, "metrics.resources", resources);
  if (!operator && Object.keys(operatorLabels).length > 0) {
    const violation = "requires `metrics.operator: true`. Enable it, or omit the labels.";
    problems.add("metrics.operatorLabels", operatorLabels, violation, "Conflict");
  }
  return checkFields(problems, "metrics", settings, { intervalSeconds: intervalRule });
}

/** Thresholds of the Prometheus alerts. */
export interface Alerts {
  /**
   * Alert if a monitored host sends no monitoring data for this many seconds, from 60 to 86400. Hosts report every 120
   * seconds (PROBES_PERIOD/MONITOR_HOST in /etc/one/monitord.conf). Default: 300.
   */
  hostSilentSeconds?: number;
  /** Alert if a host stays disabled or offline for this many hours, from 1 to 8760. Default: 24. */
  hostOutOfServiceHours?: number;
  /** Alert if a datastore or volume has less than this percentage of free space, from 1 to 99. Default: 10. */
  datastoreFreePercent?: number;
  /** Alert if the TLS certificate expires within this many days, from 1 to 365. Default: 14. */
  certificateDays?: number;
  /** Alert if there are more than this many leader elections within an hour, from 1 to 100. Default: 3. */
  leaderChangesPerHour?: number;
}

export type AlertSettings = Required<Readonly<Alerts>>;

export function resolveAlerts(problems: Problems, alerts: Alerts = {}): AlertSettings {
  const settings = {
    hostSilentSeconds: 300,
    hostOutOfServiceHours: 24,
    datastoreFreePercent: 10,
    certificateDays: 14,
    leaderChangesPerHour: 3,
    ...alerts,
  };
  return checkFields(problems, "metrics.alerts", settings, {
    hostSilentSeconds: wholeNumberRule("a number of seconds", 60, 86_400),
    hostOutOfServiceHours: wholeNumberRule("a number of hours", 1, 8760),
    datastoreFreePercent: wholeNumberRule("a percentage", 1, 99),
    certificateDays: wholeNumberRule("a number of days", 1, 365),
    leaderChangesPerHour: wholeNumberRule("a number of elections", 1, 100),
  });
}
