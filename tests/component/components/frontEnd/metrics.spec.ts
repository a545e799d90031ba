import { itDeploys } from "../../../support/pulumi/deploymentCases";

const storage = { datastores: { accessMode: "ReadWriteMany" } } as const;
const scrape = "metadata.annotations.prometheus.io/scrape";

describe("the metrics input", () => {
  itDeploys({
    "adds an exporter container and a Service with Prometheus scrape annotations": {
      args: { metrics: {}, backup: { enabled: false } },
      objects: {
        "StatefulSet one": {
          "containers.metrics.args": ["metrics"],
          "containers.metrics.resources.requests": { cpu: "10m", memory: "48Mi" },
        },
        "Service one-metrics": { [scrape]: "true", "spec.ports.metrics.port": 9925 },
        // Backup and leader election alerts are omitted if those features are off.
        "ConfigMap one-alerts": { data: /^(?!.*(BackupLate|LeaderRestless)).*HostSilent/ },
        "ConfigMap one-dashboard": { "metadata.labels.grafana_dashboard": "1" },
        "ServiceMonitor one-servicemonitor": undefined,
      },
    },
    "creates a ServiceMonitor and a PrometheusRule with `operator: true`": {
      args: { metrics: { operator: true, operatorLabels: { release: "prometheus" } } },
      objects: {
        "ServiceMonitor one-servicemonitor": {
          "metadata.labels.release": "prometheus",
          "spec.endpoints.0.interval": "30s",
        },
        "PrometheusRule one-prometheusrule": { spec: /OpenNebulaDown/ },
        "Service one-metrics": { [scrape]: undefined },
        "ConfigMap one-alerts": undefined,
      },
    },
    "derives the threshold of the late backup alert from the backup schedule": {
      args: { metrics: {}, backup: { schedule: "0 * * * *" } },
      objects: {
        "ConfigMap one-alerts": { data: /> 7200/ },
        "StatefulSet one": { "containers.metrics": /\/etc\/opennebula\/backup-result/ },
      },
    },
    "adds the leader election alert for several replicas": {
      args: { metrics: {}, replicas: 3, storage },
      objects: { "ConfigMap one-alerts": { data: /LeaderRestless/ } },
    },
  });
});
