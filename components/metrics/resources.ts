import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildMount,
  buildObjectMetadata,
  getClientSelector,
  getCommonLabels,
  getObjectAnnotations,
  getReplaceableOptions,
  type Scope,
  skipAwait,
  toEnv,
  createFilesConfigMap,
} from "../kubernetes";
import { type AccessSettings, allowPeers } from "../network";
import { type PodPart, servedCertificate } from "../pod";
import type { PodVolumes } from "../storage";
import { buildContainerSpec, type Runtime } from "../workload";
import { type AlertRuleSettings, buildAlertRules } from "./alertRules";
import { buildDashboard } from "./dashboard";
import type { MetricsSettings } from "./settings";

interface MonitoringSettings extends AlertRuleSettings {
  readonly metrics?: MetricsSettings;
  readonly access?: AccessSettings;
}

/** Creates the resources for Prometheus and Grafana, and returns the exporter's container. No-op without `metrics`. */
export function createMetrics(
  scope: Scope,
  runtime: Runtime,
  settings: MonitoringSettings,
  sources: ExporterSources,
): PodPart {
  const { metrics, access, replicas, backup, vmBackup } = settings;
  if (metrics === undefined) return {};
  createService(scope, replicas, metrics);
  allowPeers(scope, access, `${scope.name}-metrics`, access?.collectors, [metricsPort.name]);
  const label = getFrontEndLabel(scope);
  const rules = label.apply((frontEnd) => buildAlertRules(frontEnd, metrics.alerts, settings));
  if (metrics.operator) createOperatorObjects(scope, metrics, rules);
  else createJsonConfigMap(scope, "alerts", "alerts.json", rules);
  const dashboardJson = label.apply((frontEnd) => buildDashboard(frontEnd, replicas > 1));
  const file = `${scope.name}-opennebula.json`;
  createJsonConfigMap(scope, "dashboard", file, dashboardJson, metrics.dashboardLabels);
  const replicatedKinds = Object.entries({ backup, vmBackup }).flatMap(([kind, schedules]) =>
    schedules?.copy === undefined ? [] : [kind],
  );
  return buildExporterPart(scope, runtime, metrics, sources, replicatedKinds);
}

const componentName = "metrics";

function createService(scope: Scope, replicas: number, metrics: MetricsSettings): void {
  const { name, opts } = scope;
  const resource = `${name}-metrics`;
  const metadata = buildObjectMetadata(resource, scope, componentName);
  const { name: portName, number } = metricsPort;
  const scrapeAnnotations = {
    "prometheus.io/scrape": "true",
    "prometheus.io/port": String(number),
    "prometheus.io/path": "/metrics",
  };
  const annotations = {
    ...getObjectAnnotations(scope),
    ...skipAwait,
    ...(metrics.operator ? {} : scrapeAnnotations),
  };
  const spec = {
    clusterIP: "None",
    // Publish unready pods too, because the exporter must stay reachable in order to report that oned is down.
    publishNotReadyAddresses: true,
    selector: getClientSelector({ name, replicas }),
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
  createFilesConfigMap({ opts: getReplaceableOptions(scope) }, resource, metadata, data);
}

function buildMetadata(scope: Scope, name: string, labels: MetricsSettings["operatorLabels"]) {
  return { ...buildObjectMetadata(name, scope), labels: { ...getCommonLabels(scope), ...labels } };
}

/** Port of the exporter. It matches the port of the upstream OpenNebula exporter. */
const metricsPort = { name: "metrics", number: 9925 } as const;

/** Data sources of the exporter, in addition to the oned API. */
export interface ExporterSources {
  readonly volumes: PodVolumes;
  /** Name of the TLS Secret, if TLS is enabled. */
  readonly tls: { readonly secretName?: pulumi.Input<string> };
  /** ConfigMap with the result of the last backup; undefined without backups. */
  readonly backupResult: k8s.core.v1.ConfigMap | undefined;
  /** ConfigMap with the result of the last backup replication; undefined without a secondary repository. */
  readonly copyResult: k8s.core.v1.ConfigMap | undefined;
}

function getFrontEndLabel(scope: Pick<Scope, "name" | "namespace">): pulumi.Output<string> {
  return pulumi.interpolate`${scope.namespace}/${scope.name}`;
}

/** Builds the exporter container, which runs in the front-end pod and queries oned. */
function buildExporterPart(
  scope: Scope,
  runtime: Runtime,
  { resources }: MetricsSettings,
  { volumes: { daemonMounts }, tls: { secretName }, backupResult, copyResult }: ExporterSources,
  replicatedKinds: readonly string[],
): PodPart {
  const results = { "backup-result": backupResult, "copy-result": copyResult };
  const volumes = Object.entries(results).flatMap(([name, result]) =>
    result === undefined ? [] : [{ name, configMap: { name: result.metadata.name } }],
  );
  const certificates = secretName === undefined ? [] : [servedCertificate];
  const variables = {
    OPENNEBULA_FRONT_END: getFrontEndLabel(scope),
    ...(copyResult && { OPENNEBULA_COPIES: replicatedKinds.join(" ") }),
  };
  const container = {
    ...buildContainerSpec("metrics", runtime),
    env: [...toEnv(variables), ...certificates.map(({ variable }) => variable)],
    ports: [{ name: metricsPort.name, containerPort: metricsPort.number, protocol: "TCP" }],
    resources,
    volumeMounts: [
      ...daemonMounts,
      ...volumes.map(({ name }) => buildMount(name)),
      ...certificates.map(({ mount }) => mount),
    ],
  };
  return { containers: [container], volumes };
}
