// The API server's rules for the Kubernetes types in `pod`. A first preview can't ask it, because the namespace is missing.
import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  annotationKeyRule,
  type FieldRules,
  labelKeyRule,
  objectNameRule,
  parseQuantity,
  portRule,
  type Problems,
  type Rule,
} from "../validation";
import type { ExtraVolume } from "./args";

type EnvVar = k8s.types.input.core.v1.EnvVar;
type EnvVarSource = k8s.types.input.core.v1.EnvVarSource;
type ContainerPort = k8s.types.input.core.v1.ContainerPort;
type CsiSource = k8s.types.input.core.v1.CSIVolumeSource;

function oneOfRule(...allowed: readonly string[]): Rule<string> {
  return (value) =>
    allowed.includes(value) ? undefined : `isn't supported. Use one of ${allowed.join(", ")}.`;
}

function patternRule(pattern: RegExp, violation: string): Rule<string> {
  return (value) => (pattern.test(value) ? undefined : violation);
}

export const imageRule = patternRule(
  /^\S+$/,
  'is not an image reference. Use one without spaces, such as "busybox:1.37".',
);

export const nfsRules: FieldRules<NonNullable<ExtraVolume["nfs"]>> = {
  server: patternRule(/^\S+$/, "is not a DNS name or IP address. Use that of the NFS server."),
  path: patternRule(/^\//, 'is not an absolute path. Use a path such as "/export/iso".'),
};

const driverRule: Rule<string> = (name) =>
  name.length <= 63 && objectNameRule(name.toLowerCase()) === undefined
    ? undefined
    : 'is not the name of a CSI driver. Use a name such as "secrets-store.csi.k8s.io".';

export function checkCsiSource(problems: Problems, path: string, csi: pulumi.Unwrap<CsiSource>) {
  problems.check(`${path}.driver`, csi.driver, driverRule);
  checkReference(problems, `${path}.nodePublishSecretRef`, csi.nodePublishSecretRef);
}

const keyRule = patternRule(
  /^(?!\.$|\.\.)[\w.-]{1,253}$/,
  'is not a valid key. Use at most 253 letters, digits, "-", "_" and ".".',
);

function checkReference(
  problems: Problems,
  path: string,
  reference: { readonly name?: string; readonly key?: string } | undefined,
): void {
  if (reference === undefined) return;
  const { name, key } = reference;
  if (name === undefined) problems.addWithoutValue(`${path}.name`, "is required.", "Required");
  else problems.check(`${path}.name`, name, objectNameRule);
  if (key !== undefined) problems.check(`${path}.key`, key, keyRule);
}

const podFieldRule = oneOfRule(
  ...["name", "namespace", "uid", "labels['KEY']", "annotations['KEY']"].map(
    (field) => `metadata.${field}`,
  ),
  ...["nodeName", "host", "serviceAccountName"].map((field) => `spec.${field}`),
  ...["hostIP", "hostIPs", "podIP", "podIPs"].map((field) => `status.${field}`),
);

const fieldPathRule: Rule<string> = (path) => {
  const [, map, key] = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(path) ?? [];
  if (key === undefined) return podFieldRule(path);
  return map === "labels" ? labelKeyRule(key) : annotationKeyRule(key);
};

const resourceFieldRule = patternRule(
  /^(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.*)$/,
  'is not a resource of a container. Use one such as "limits.memory" or "requests.cpu".',
);

function divisorRule(resource: string): Rule<string> {
  const units = resource.endsWith(".cpu") ? "1m 1" : "1 1k 1M 1G 1T 1P 1E 1Ki 1Mi 1Gi 1Ti 1Pi 1Ei";
  const amounts = [0, ...units.split(" ").map(parseQuantity)];
  return (divisor) =>
    amounts.includes(parseQuantity(divisor)) ? undefined : oneOfRule(...units.split(" "))(divisor);
}

export function checkVariableSource(
  problems: Problems,
  path: string,
  source: pulumi.Unwrap<EnvVarSource>,
): void {
  const { secretKeyRef, configMapKeyRef, fieldRef, resourceFieldRef } = source;
  const count = Object.keys(source).length;
  if (count !== 1) {
    const violation = "must set exactly one source, such as `secretKeyRef`.";
    problems.addWithoutValue(path, violation, count === 0 ? "Required" : "Conflict");
  }
  checkReference(problems, `${path}.secretKeyRef`, secretKeyRef);
  checkReference(problems, `${path}.configMapKeyRef`, configMapKeyRef);
  if (fieldRef !== undefined) {
    problems.check(`${path}.fieldRef.apiVersion`, fieldRef.apiVersion ?? "v1", oneOfRule("v1"));
    problems.check(`${path}.fieldRef.fieldPath`, fieldRef.fieldPath, fieldPathRule);
  }
  if (resourceFieldRef !== undefined) {
    const { resource, divisor = "1" } = resourceFieldRef;
    problems.check(`${path}.resourceFieldRef.resource`, resource, resourceFieldRule);
    problems.check(`${path}.resourceFieldRef.divisor`, divisor, divisorRule(resource));
  }
}

const variableRule = patternRule(
  /^[ -<>-~]+$/,
  'is not a variable name. Use printable ASCII characters other than "=".',
);

export function checkVariable(problems: Problems, path: string, variable: pulumi.Unwrap<EnvVar>) {
  const { name, value = "", valueFrom } = variable;
  problems.check(`${path}.name`, name, variableRule);
  if (valueFrom === undefined) return;
  checkVariableSource(problems, `${path}.valueFrom`, valueFrom);
  if (value !== "") {
    problems.addWithoutValue(path, "sets `value` and `valueFrom`. Set only one.", "Conflict");
  }
}

const portNameRule = patternRule(
  /^(?=.{1,15}$)(?=.*[a-z])[a-z\d]+(-[a-z\d]+)*$/,
  "is not a valid port name. Use at most 15 lowercase letters, digits and single inner hyphens, with at least one letter.",
);

export function checkPort(problems: Problems, path: string, port: pulumi.Unwrap<ContainerPort>) {
  const { name, containerPort, hostPort = 0, protocol = "TCP" } = port;
  if (name !== undefined) problems.check(`${path}.name`, name, portNameRule);
  problems.check(`${path}.containerPort`, containerPort, portRule);
  if (hostPort !== 0) problems.check(`${path}.hostPort`, hostPort, portRule);
  problems.check(`${path}.protocol`, protocol, oneOfRule("TCP", "UDP", "SCTP"));
}
