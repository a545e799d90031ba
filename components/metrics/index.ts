// Prometheus metrics and alerts, and the Grafana dashboard.
export { buildAlertRules } from "./alertRules";
export { type Alerts, type Metrics, type MetricsSettings, resolveMetrics } from "./settings";
export { createMetrics } from "./resources";
