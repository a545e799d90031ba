import { describeConfigMistakes } from "../../support/validation/configMistakes";

const tls = "{ selfSigned: {} }";

describeConfigMistakes("a stack configuration key with a misspelled name or namespace", [
  [
    `opennebula-kubernets:tls: ${tls}`,
    "Use `opennebula-kubernetes:tls` instead",
    `opennebula-kubernetes:tls: ${tls}`,
  ],
  [
    `opennebula_kubernetes:tls: ${tls}`,
    "Use `opennebula-kubernetes:tls` instead",
    `opennebula-kubernetes:tls: ${tls}`,
  ],
  [
    `opennebula:tls: ${tls}`,
    "Use `opennebula-kubernetes:tls` instead",
    `opennebula-kubernetes:tls: ${tls}`,
  ],
  [
    "kubernetes:monitorPort: 4125",
    "Use `opennebula-kubernetes:monitorPort` instead",
    "opennebula-kubernetes:monitorPort: 4125",
  ],
  ["kubernetes:contxt: canary", "Use `kubernetes:context` instead", "kubernetes:context: staging"],
  ["kubernets:context: canary", "Use `kubernetes:context` instead", "kubernetes:context: staging"],
  ["kubernetes:kube-config: a", "Use `kubernetes:kubeconfig` instead", "kubernetes:kubeconfig: a"],
]);

describeConfigMistakes("a malformed stack configuration file", [
  ["runtime: nodejs\nconfig:\n  replicas: 1", "belongs in the project file", "replicas: 1"],
  [
    "config:\n  storage:size: 9Gi",
    "storage:size: this setting is ignored. Write",
    "storage: { size: 9Gi }",
  ],
  ["tls:\n  selfSigned:", "or `{}` for all defaults", "tls:\n  selfSigned: {}"],
  ["hypervisors: '[{name: kvm1}]'", "must be a list, not a string", "hypervisors: [{name: kvm1}]"],
  ["labels:\n  team: cloud,", 'Use "cloud"', "labels: { team: cloud }"],
  ["config:\nreplicas: 1", "Add it as the first line, and indent", "config:\n  replicas: 1"],
  [
    "config:\n  name: a\nreplicas: 1",
    "Indent it like the other",
    "config:\n  name: a\n  replicas: 1",
  ],
  ["Config:\n  replicas: 1", "Write `config:` instead", "config:\n  replicas: 1"],
  ["config:\n  - replicas: 1", "Remove the hyphens", "config:\n  replicas: 1"],
  [
    "config:\n  replicas=1",
    "and a space after each name, such as `replicas: 1`",
    "config:\n  replicas: 1",
  ],
]);
