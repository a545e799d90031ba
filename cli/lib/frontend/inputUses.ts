// What each command does with each input of the component. A new input doesn't compile until it has a row here.
import type { OpenNebulaArgs } from "../../../components/args";

interface InputUse {
  /**
   * True if a drill copies the input unchanged. It must not write to repositories, control fencing devices, contact other
   * zones, claim public names, or refer to objects in the stack's own namespace.
   */
  readonly drill: boolean;
  /** True if `twin` copies the input unchanged. It must affect the startup time, and refer to nothing outside the pod. */
  readonly twin: boolean;
  /** True if `migrate inspect` replaces the input. */
  readonly migrate: boolean;
  /** How a plan names a change: as a feature that the input's presence enables, by fields with defaults, or as a value. */
  readonly plan: "feature" | "fields" | "value";
}

const inputUses: Record<keyof OpenNebulaArgs, InputUse> = {
  version: { drill: true, twin: false, migrate: false, plan: "value" },
  image: { drill: true, twin: false, migrate: false, plan: "value" },
  packageLogin: { drill: true, twin: false, migrate: false, plan: "feature" },
  namespace: { drill: false, twin: false, migrate: false, plan: "value" },
  createNamespace: { drill: false, twin: false, migrate: false, plan: "value" },
  replicas: { drill: false, twin: false, migrate: false, plan: "value" },
  raft: { drill: false, twin: false, migrate: false, plan: "fields" },
  startTimeoutSeconds: { drill: true, twin: false, migrate: false, plan: "value" },
  drainTimeoutSeconds: { drill: false, twin: false, migrate: false, plan: "value" },
  timeZone: { drill: true, twin: true, migrate: false, plan: "value" },
  clusterDomain: { drill: true, twin: false, migrate: false, plan: "value" },
  hostname: { drill: true, twin: false, migrate: false, plan: "value" },
  monitorAddress: { drill: true, twin: false, migrate: false, plan: "value" },
  monitorPort: { drill: true, twin: false, migrate: false, plan: "value" },
  onegateEndpoint: { drill: true, twin: false, migrate: false, plan: "value" },
  tproxy: { drill: true, twin: false, migrate: true, plan: "feature" },
  services: { drill: false, twin: false, migrate: false, plan: "fields" },
  expose: { drill: true, twin: false, migrate: false, plan: "fields" },
  tls: { drill: false, twin: false, migrate: false, plan: "value" },
  publicUrl: { drill: false, twin: false, migrate: false, plan: "value" },
  ingress: { drill: false, twin: false, migrate: false, plan: "feature" },
  gateway: { drill: false, twin: false, migrate: false, plan: "feature" },
  access: { drill: true, twin: false, migrate: false, plan: "value" },
  internetProxy: { drill: true, twin: false, migrate: false, plan: "feature" },
  importRanges: { drill: true, twin: false, migrate: false, plan: "value" },
  storage: { drill: false, twin: false, migrate: false, plan: "fields" },
  credentials: { drill: true, twin: false, migrate: false, plan: "value" },
  keyRotation: { drill: false, twin: false, migrate: false, plan: "value" },
  database: { drill: false, twin: false, migrate: false, plan: "value" },
  login: { drill: false, twin: false, migrate: false, plan: "value" },
  backup: { drill: false, twin: false, migrate: false, plan: "fields" },
  vmBackup: { drill: false, twin: false, migrate: false, plan: "feature" },
  showback: { drill: false, twin: false, migrate: false, plan: "fields" },
  terminatedVmRetentionDays: { drill: false, twin: false, migrate: false, plan: "value" },
  restore: { drill: false, twin: false, migrate: true, plan: "feature" },
  federation: { drill: false, twin: false, migrate: true, plan: "feature" },
  metrics: { drill: false, twin: false, migrate: false, plan: "feature" },
  settings: { drill: true, twin: false, migrate: true, plan: "value" },
  configFiles: { drill: false, twin: false, migrate: true, plan: "value" },
  remotes: { drill: false, twin: false, migrate: true, plan: "value" },
  hypervisors: { drill: false, twin: false, migrate: true, plan: "value" },
  enrolment: { drill: true, twin: false, migrate: false, plan: "fields" },
  recovery: { drill: false, twin: false, migrate: false, plan: "feature" },
  forwardSshKey: { drill: true, twin: false, migrate: false, plan: "value" },
  authenticateMonitoring: { drill: true, twin: false, migrate: false, plan: "value" },
  encryptMonitoring: { drill: true, twin: false, migrate: false, plan: "value" },
  containerLimits: { drill: true, twin: true, migrate: false, plan: "value" },
  containerRequests: { drill: true, twin: true, migrate: false, plan: "value" },
  pod: { drill: false, twin: false, migrate: true, plan: "value" },
  scheduling: { drill: true, twin: true, migrate: false, plan: "fields" },
  labels: { drill: true, twin: false, migrate: false, plan: "value" },
  annotations: { drill: true, twin: false, migrate: false, plan: "value" },
};

/** Lists the names of the inputs whose use passes `test`. */
export function listInputs(test: (use: InputUse) => boolean): string[] {
  return Object.entries(inputUses).flatMap(([name, use]) => (test(use) ? [name] : []));
}
