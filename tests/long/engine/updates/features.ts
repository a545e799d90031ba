import { rootCertificates } from "node:tls";
import type { OpenNebulaArgs } from "../../../../index";
import { minimal } from "../../../support/scenarios";
import { sampleKeys } from "../../../support/util/sampleKeys";

const password = "A-password-of-the-tests";
const [caCertificate = ""] = rootCertificates;
const s3 = { bucket: "backups", accessKeyId: "id", secretAccessKey: password, caCertificate };
const sshHostKey = sampleKeys.openssh.publicKey;
const hypervisors = [
  { name: "kvm1", address: "198.51.100.1", sshHostKey },
  { name: "kvm2", address: "198.51.100.2", sshHostKey },
];
const off = { enabled: false };

/** The name of the StorageClass, and of each namespace's ServiceAccount and Secret. */
export const existing = "converge";

const volume = { storageClass: existing };

/** The inputs of a front-end without features. No node matches its selector, so its pods never start. */
export const base: OpenNebulaArgs = {
  ...minimal,
  createNamespace: false,
  credentials: { oneadminPassword: password, ...sampleKeys.credentials },
  storage: { ...volume, datastores: { ...volume, accessMode: "ReadWriteMany" } },
  backup: { repository: { volume } },
  scheduling: { nodeSelector: { absent: "true" } },
};

/** The inputs that an update can't simply remove again, with the reason. */
export const permanentInputs = {
  version: "is required",
  namespace: "identifies the deployment",
  createNamespace: "identifies the deployment",
  database: "holds the data",
  storage: "holds the data",
  credentials: "would be replaced with random values",
  keyRotation: "only increases",
  restore: "needs a Job that reads the backup",
  gateway: "needs the Gateway API's CRDs",
};

/** Features by name. Together they set every input that isn't in `permanentInputs`. */
export const features: Readonly<Record<string, Partial<OpenNebulaArgs>>> = {
  none: {},
  replicas: { replicas: 3, raft: { electionTimeoutMilliseconds: 3000 } },
  loadBalancer: {
    expose: {
      type: "LoadBalancer",
      externalTrafficPolicy: "Local",
      loadBalancerSourceRanges: ["192.0.2.0/24"],
    },
    tproxy: { enabled: true },
  },
  nodePorts: { expose: { type: "NodePort" }, monitorPort: 30_000 },
  externalIps: { expose: { externalIPs: ["192.0.2.10"], annotations: { "example.net/a": "b" } } },
  hostNetwork: { expose: { hostNetwork: true }, hostname: "node1.example.net" },
  addresses: {
    hostname: "one.example.net",
    monitorAddress: "192.0.2.9",
    onegateEndpoint: "http://192.0.2.9:5030",
    clusterDomain: "cluster.example",
    internetProxy: { url: "http://proxy.example.net:3128" },
    importRanges: ["192.0.2.0/24"],
  },
  tls: { tls: { selfSigned: {} }, publicUrl: "https://cloud.example.net", ingress: {} },
  access: {
    access: { proxies: [{ namespace: "ingress" }], destinations: [{ range: "203.0.113.0/24" }] },
  },
  services: {
    services: {
      fireedge: off,
      guacd: off,
      oneflow: off,
      oned: { resources: { limits: { memory: "4Gi" } } },
    },
    showback: off,
    terminatedVmRetentionDays: 365,
  },
  login: {
    login: { ldap: [{ hosts: ["ldap.example.net"], caCertificate, base: "dc=example,dc=net" }] },
  },
  backups: {
    backup: { include: [], repository: { volume } },
    vmBackup: { repository: { volume } },
    metrics: {},
  },
  noBackups: { backup: off },
  objectStore: {
    backup: {
      password,
      repository: { s3 },
      copy: { s3: { ...s3, bucket: "copies", accessKeyId: "copier" } },
    },
    vmBackup: { repository: { s3: { ...s3, bucket: "vms", accessKeyId: "hosts" } } },
  },
  workloadIdentity: {
    backup: {
      password,
      repository: { s3: { bucket: "backups", existingServiceAccount: existing } },
    },
  },
  federation: { federation: { mode: "master" } },
  files: {
    settings: [{ file: "/etc/one/oned.conf", path: "LOG/DEBUG_LEVEL", value: "4" }],
    configFiles: [{ path: "vmm_exec/vmm_exec_kvm.conf", content: "EMULATOR = /usr/bin/kvm\n" }],
    remotes: [{ path: "hooks/a.sh", content: "#!/bin/sh\n", secret: true }],
  },
  hosts: {
    hypervisors,
    enrolment: { login: { privateKey: sampleKeys.pkcs1.privateKey } },
    packageLogin: { username: "customer", password },
    recovery: { lease: true },
  },
  forwarding: { forwardSshKey: true },
  monitoring: { authenticateMonitoring: false, encryptMonitoring: true },
  pod: {
    pod: {
      annotations: { "example.net/pod": "a" },
      env: [{ name: "TEAM", value: "cloud" }],
      volumes: [{ name: "extra", mountPath: "/mnt/extra", existingSecret: existing }],
      sidecars: [{ name: "logs", image: "busybox" }],
    },
    containerLimits: { cpu: "2", memory: "2Gi" },
    containerRequests: { cpu: "20m" },
  },
  operations: {
    image: { ...minimal.image, pullPolicy: "Always", pullSecrets: [existing] },
    scheduling: {
      nodeSelector: { absent: "true", disk: "fast" },
      tolerations: [{ key: "dedicated", operator: "Exists" }],
    },
    labels: { team: "cloud" },
    annotations: { "example.net/owner": "cloud" },
    timeZone: "Europe/Rome",
    startTimeoutSeconds: 700,
    drainTimeoutSeconds: 60,
  },
};
