/** The path of the equivalent input, or a hint for a key that has no single equivalent. */
export type KeyEquivalent = string | { readonly hint: string };

const imageReference = {
  hint: 'Set repository and tag together in `image.reference`, as in "registry.example.net/one:7.4".',
};
const securityContext = { hint: "Remove it. The component sets the security context itself." };
const inventory = {
  hint: "Set `version`, list the hosts in `hypervisors`, and set their SSH login in `enrolment.login`.",
};
const virtualIp = {
  hint: 'Use `expose.type` "LoadBalancer", and request the address in `expose.annotations`.',
};
const cloudObjects = {
  hint: "Remove it. Create virtual networks and datastores in Sunstone or with the OpenNebula provider.",
};

/**
 * Keys of opennebula-helm and one-deploy that users may bring along, by property path without list indexes. Keys whose
 * name is similar to that of their input need no entry.
 */
export const helmAndAnsibleKeys: Readonly<Record<string, KeyEquivalent>> = {
  // Keys from values.yaml of the opennebula-helm chart.
  "image.repository": imageReference,
  "image.tag": imageReference,
  imagePullSecrets: "image.pullSecrets",
  opennebula: {
    hint: "Set `credentials.oneadminPassword`, `hostname` and `monitorAddress` instead.",
  },
  adminPassword: "credentials.oneadminPassword",
  mariadb: "database.bundled",
  externalDatabase: "database",
  "database.database": "database.name",
  persistence: "storage",
  service: "expose",
  fireedgeProxy: { hint: "Remove it. To set the URL of Sunstone, use `publicUrl`." },
  "ingress.hostname": "publicUrl",
  "ingress.tls": "ingress.tlsSecret",
  ssh: "credentials.sshPrivateKey",
  vnm: "tproxy",
  resources: "services.oned.resources",
  podSecurityContext: securityContext,
  securityContext,
  onedeploy: inventory,

  // Keys from the Ansible inventory of one-deploy.
  all: inventory,
  vars: inventory,
  frontend: { hint: "Remove it. The front-end runs in pods, whose number is `replicas`." },
  node: "hypervisors",
  hosts: "hypervisors",
  ansible_user: "enrolment.login.user",
  "hypervisors.ansible_user": "enrolment.login.user",
  "hypervisors.ansible_host": "hypervisors[].address",
  "hypervisors.ansible_port": "hypervisors[].sshPort",
  "hypervisors.virtualization": "hypervisors[].vmDriver",
  one_version: "version",
  one_pass: "credentials.oneadminPassword",
  one_vip: virtualIp,
  one_vip_cidr: virtualIp,
  one_vip_if: virtualIp,
  force_ha: "replicas",
  db_backend: "database",
  db_name: "database.name",
  db_owner: "database.username",
  db_password: "database.password",
  gate_endpoint: "onegateEndpoint",
  features: { hint: "Use `metrics` for Prometheus and `tproxy` for the OneGate proxy." },
  grafana: "metrics",
  vn: cloudObjects,
  ds: cloudObjects,
};
