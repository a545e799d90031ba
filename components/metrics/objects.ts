import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Runtime } from "../image";
import {
  autonamedMetadata,
  clientSelector,
  commonLabels,
  objectAnnotations,
  objectMetadata,
  type Scope,
} from "../kubernetes";
import { type AccessSettings, allowPeers } from "../network";
import type { PodPart } from "../pod";
import { alertRules, type AlarmedSettings } from "./alertRules";
import { dashboard } from "./dashboard";
import { exporterPart, frontEndLabel, type Measured, metricsPort } from "./exporter";
import type { MetricsSettings } from "./metrics";

interface MonitoringSettings extends AlarmedSettings {
  readonly metrics?: MetricsSettings;
  readonly access?: AccessSettings;
}

/** Creates the resources for Prometheus and Grafana, and returns the exporter's pod part. No-op without `metrics`. */
export function createMetrics(
  scope: Scope,
  runtime: Runtime,
  settings: MonitoringSettings,
  sources: Measured,
): PodPart {
  const { metrics, access, replicas, backup, vmBackup } = settings;
  if (metrics === undefined) return {};
  createService(scope, replicas, metrics);
  allowPeers(scope, access, `${scope.name}-metrics`, access?.collectors, [metricsPort.name]);
  const label = frontEndLabel(scope);
  const rules = label.apply((frontEnd) => alertRules(frontEnd, metrics.alerts, settings));
  if (metrics.operator) createOperatorObjects(scope, metrics, rules);
  else createJsonConfigMap(scope, "alerts", "alerts.json", rules);
  const dashboardJson = label.apply((frontEnd) => dashboard(frontEnd, replicas > 1));
  const file = `${scope.name}-opennebula.json`;
  createJsonConfigMap(scope, "dashboard", file, dashboardJson, metrics.dashboardLabels);
  const replicatedKinds = Object.entries({ backup, vmBackup }).flatMap(([kind, schedules]) =>
    schedules?.copy === undefined ? [] : [kind],
  );
  return exporterPart(scope, runtime, metrics, sources, replicatedKinds);
}

const componentName = "metrics";

function createService(scope: Scope, replicas: number, metrics: MetricsSettings): void {
  const { name, opts } = scope;
  const resource = `${name}-metrics`;
  const metadata = { ...autonamedMetadata(scope, componentName), name: resource };
  const { name: portName, number } = metricsPort;
  const scrapeAnnotations = {
    "prometheus.io/scrape": "true",
    "prometheus.io/port": String(number),
    "prometheus.io/path": "/metrics",
  };
  const annotations = {
    ...objectAnnotations(scope),
    ...(metrics.operator ? {} : scrapeAnnotations),
  };
  const spec = {
    clusterIP: "None",
    // The exporter must stay reachable to report that oned is down.
    publishNotReadyAddresses: true,
    selector: clientSelector({ name, replicas }),
    ports: [{ name: portName, port: number, targetPort: portName, protocol: "TCP" }],
  };
  new k8s.core.v1.Service(resource, { metadata: { ...metadata, annotations }, spec }, opts);
}

function createOperatorObjects(
  scope: Scope,
  { operatorLabels, intervalSeconds }: MetricsSettings,
  rules: pulumi.Output<object>,
): void {
  const { name, opts } = scope;
  const matchLabels = {
    "app.kubernetes.io/instance": name,
    "app.kubernetes.io/component": componentName,
  };
  const interval = `${intervalSeconds}s`;
  const endpoints = [{ port: metricsPort.name, interval, honorLabels: true }];
  const specs = {
    ServiceMonitor: { selector: { matchLabels }, endpoints },
    PrometheusRule: rules,
  };
  const metadata = buildMetadata(scope, name, operatorLabels);
  for (const [kind, spec] of Object.entries(specs)) {
    const args = { apiVersion: "monitoring.coreos.com/v1", kind, metadata, spec };
    new k8s.apiextensions.CustomResource(`${name}-${kind.toLowerCase()}`, args, opts);
  }
}

function createJsonConfigMap(
  scope: Scope,
  suffix: string,
  file: string,
  content: pulumi.Output<object>,
  labels: MetricsSettings["dashboardLabels"] = {},
): void {
  const resource = `${scope.name}-${suffix}`;
  const metadata = buildMetadata(scope, resource, labels);
  const data = { [file]: content.apply((value) => JSON.stringify(value, undefined, 2)) };
  new k8s.core.v1.ConfigMap(resource, { metadata, data }, scope.opts);
}

function buildMetadata(scope: Scope, name: string, labels: MetricsSettings["operatorLabels"]) {
  return { ...objectMetadata(name, scope), labels: { ...commonLabels(scope), ...labels } };
}
