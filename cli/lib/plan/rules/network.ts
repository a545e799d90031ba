import { isIPv4 } from "node:net";
import * as v from "valibot";
import { daemons } from "../../../../components/daemons";
import { getInputType } from "../../../../components/validation";
import type { NetworkPolicy, Service } from "../../kubernetes/kinds";
import type { InputPath } from "../../pulumi/componentValues";
import { formatList, quoteValue } from "../../util/format";
import { listKnownItems } from "../../util/serialized";
import { matchShape } from "../../util/shape";
import type { PlanStep } from "../compare/step";
import { getFieldChanges, type FrontEndChange, getObjectName, getInputStrings } from "../frontEnd";
import { type PlanRule, createItem, type PlanItem, type PlanItems } from "../item";
import { explainChange, hasChangedInputs } from "./inputs";

/** Reports changes to the front-end's addresses, and to the clients that can connect. */
export const networkRule: PlanRule = (change) =>
  change.steps.flatMap((step) => [
    ...describeService(change, step),
    ...describeNetworkPolicy(change, step),
  ]);

function describeNetworkPolicy(change: FrontEndChange, policy: PlanStep): PlanItems {
  // Describe only the front-end's NetworkPolicy here. Database, metrics and ingress policies are reported elsewhere.
  const getComponent = ({ spec }: NetworkPolicy) =>
    spec?.podSelector?.matchLabels?.["app.kubernetes.io/component"];
  const isFrontEndPolicy =
    policy.name === change.name && getInputStrings(policy, getComponent).includes("front-end");
  if (policy.kind !== "NetworkPolicy" || !isFrontEndPolicy) return [];
  const describe = (verb: string, outcome: string, ...reasons: readonly InputPath[]): PlanItem => {
    const summary = `NetworkPolicy ${getObjectName(policy)} ${verb}`;
    const text = explainChange(change, summary, [outcome], "access", ...reasons);
    return { ...createItem("NetworkPolicyChanged", text, [policy]), restartNote: outcome };
  };
  if (policy.operation === "create") {
    const outcome =
      "if the cluster enforces the policy, only the listed clients can connect to the pods";
    return [describe("is created", outcome)];
  }
  if (policy.operation === "delete") {
    return [describe("is deleted", "any client can connect to any port of the pods again")];
  }
  const has = (rules: "ingress" | "egress"): boolean =>
    getFieldChanges(policy, `spec.${rules}`).length > 0;
  const ingress = hasSamePeers(policy, listClients) ? "ports" : "clients";
  const egress = hasSamePeers(policy, listDestinations) ? "ports" : "addresses";
  return [
    has("ingress") &&
      describe("is updated", `the allowed ingress ${ingress} change`, ...portInputs),
    has("egress") && describe("is updated", `the allowed egress ${egress} change`),
  ];
}

/** Returns true if a policy's rules select the same addresses and pods as before. */
function hasSamePeers(policy: PlanStep, listPeers: (policy: NetworkPolicy) => unknown[]): boolean {
  const [before, after] = [policy.before, policy.after].map((resource) =>
    JSON.stringify(listPeers(resource?.inputs ?? {})),
  );
  return before === after;
}

function listClients({ spec }: NetworkPolicy) {
  return listKnownItems(spec?.ingress).map(({ from }) => from);
}

function listDestinations({ spec }: NetworkPolicy) {
  return listKnownItems(spec?.egress).map(({ to }) => to);
}

function getServiceType({ spec }: Service): string | undefined {
  return spec?.type;
}

function describeService(change: FrontEndChange, service: PlanStep): PlanItems {
  // Skip updates of the headless Service, because it only provides the pod's DNS name.
  const clusterIps = getInputStrings(service, ({ spec }: Service) => spec?.clusterIP);
  const isHeadless = clusterIps.includes("None");
  const { kind, operation } = service;
  if (kind !== "Service" || (isHeadless && operation === "update")) return [];
  const name = `Service ${getObjectName(service)}`;
  // Report only the front-end's own Services here. Database, metrics and ingress Services are reported elsewhere.
  const isCore = ["", "-headless", "-udp"].some((suffix) => service.name === change.name + suffix);
  if (operation === "create") {
    return [isCore && createItem("ServiceChanged", `${name} is created.`, [service])];
  }
  if (operation === "delete") {
    const text = `${name} is deleted, and its address is released.`;
    return [isCore && createItem("ServiceDeleted", text, [service], true)];
  }
  if (operation === "replace") {
    const text = `${name} is deleted and recreated (${service.replacedBy.join(", ")}). Its cluster IP changes, and its load balancer address may change.`;
    return [createItem("ServiceReplaced", text, [service], true)];
  }
  const keepsLoadBalancer = getInputStrings(service, getServiceType).every(
    (type) => type === "LoadBalancer",
  );
  if (keepsLoadBalancer && getFieldChanges(service, "spec.loadBalancerClass").length > 0) {
    const text = `The update will fail: spec.loadBalancerClass of ${name} is immutable. Revert \`expose.loadBalancerClass\`, or first deploy another \`expose.type\`, which releases the load balancer address.`;
    return [createItem("UpdateRejected", text, [service], true)];
  }
  return describeServiceUpdate(change, service);
}

// The inputs that determine the Service's ports.
const portInputs: readonly InputPath[] = [
  ...daemons
    .filter(({ key, ports }) => ports.length > 0 && getInputType(`services.${key}.enabled`))
    .map(({ key }) => `services.${key}` as const),
  "monitorPort",
  "expose",
];

function describeServiceUpdate(change: FrontEndChange, service: PlanStep): PlanItems {
  const [, type = "ClusterIP"] = getInputStrings(service, getServiceType);
  const isReconfigured = changesLoadBalancer(service) && type === "LoadBalancer";
  const reconfigured = isReconfigured ? "reconfigures its load balancer" : "";
  // The possible effects of a Service change, each with the inputs that can cause it.
  const possible: { text: string; inputs: readonly InputPath[] }[] = [
    { text: formatTypeChange(service), inputs: ["expose"] },
    { text: formatRangesChange(service), inputs: ["access", "expose"] },
    { text: formatTrafficPolicyChange(service), inputs: ["expose"] },
    ...formatPortChanges(service).map((text) => ({ text, inputs: portInputs })),
    { text: reconfigured, inputs: ["annotations", "expose"] },
  ];
  const effects = possible.filter(({ text }) => text !== "");
  if (effects.length === 0) return [];
  const summary = `Service ${getObjectName(service)} ${formatList(effects.map(({ text }) => text))}`;
  const warning = "the load balancer address may change";
  const reasons = effects.flatMap(({ inputs }) => inputs);
  const text = explainChange(change, summary, isReconfigured ? [warning] : [], ...reasons);
  const restartNote = isReconfigured && effects.length === 1 ? warning : summary;
  return [{ ...createItem("ServiceChanged", text, [service]), restartNote }];
}

function formatTrafficPolicyChange(service: PlanStep): string {
  const [policy] = getFieldChanges(service, "spec.externalTrafficPolicy");
  if (policy === undefined) return "";
  return policy.after === "Local"
    ? "preserves client source IPs"
    : "replaces client source IPs with node IPs";
}

function formatTypeChange(service: PlanStep): string {
  const [before = "ClusterIP", after = "ClusterIP"] = getInputStrings(service, getServiceType);
  if (before === after) return "";
  if (before === "LoadBalancer") return "releases its load balancer address";
  if (after === "LoadBalancer") return "gets a load balancer address";
  return `changes from ${before} to ${after}`;
}

function formatRangesChange(service: PlanStep): string {
  const [ranges] = getFieldChanges(service, "spec.loadBalancerSourceRanges");
  if (ranges === undefined) return "";
  const { after } = ranges;
  if (after === undefined) return "allows all clients";
  return `allows only ${Array.isArray(after) ? formatList(after.map(String)) : quoteValue(after)}`;
}

function changesLoadBalancer(service: PlanStep): boolean {
  const fields = ["metadata.annotations", "spec.loadBalancerIP", "spec.externalIPs"];
  const changes = fields.flatMap((field) => getFieldChanges(service, field));
  // Don't count changes to `pulumi.com/` annotations, because load balancers ignore them.
  return changes.some(({ path }) => !path.includes("[pulumi.com/"));
}

const portShape = v.object({ port: v.number() });

/** Describes a Service's port changes, such as "closes port 2616 (Sunstone)". UDP and TCP ports share a number. */
function formatPortChanges(service: PlanStep): string[] {
  const changes = getFieldChanges(service, "spec.ports")
    // Skip `targetPort` changes, because the plan already reports them as a TLS change.
    .filter(({ path }) => !path.endsWith(".targetPort"))
    .map(({ path, before, after }) => {
      const name = /\[([^\]]+)\]/.exec(path)?.[1] ?? "";
      const isWholePort = path.endsWith("]") && (before === undefined || after === undefined);
      if (!isWholePort) return { verb: "changes", name };
      const verb = before === undefined ? "opens" : "closes";
      return { verb, name, number: matchShape(portShape, before ?? after)?.port };
    });
  return ["closes", "changes", "opens"].flatMap((verb) => {
    const matching = changes.filter((port) => port.verb === verb);
    const numbers = [...new Set(matching.map(({ number }) => number))].map((number) => {
      const ports = matching.filter((port) => port.number === number);
      const names = [...new Set(ports.map(({ name }) => name))];
      if (typeof number !== "number") return formatList(names);
      const label = names[0] === "fireedge" ? "Sunstone" : names.join();
      return names.length > 1 ? String(number) : `${number} (${label})`;
    });
    return numbers.length === 0 ? [] : [`${verb} port ${formatList(numbers)}`];
  });
}

// Inputs that are expected to change the address.
const addressInputs: readonly InputPath[] = ["expose", "hostname", "hypervisors", "monitorAddress"];

/** Reports that the front-end's address changes although no input did, as after upgrading this package. */
export const addressRule: PlanRule = (change) =>
  change.steps.flatMap((step) => {
    const address = step.changes.find(({ path }) =>
      path.includes("env[OPENNEBULA_HOSTNAME]"),
    )?.after;
    if (step.kind !== "StatefulSet" || typeof address !== "string" || !isIPv4(address)) return [];
    if (hasChangedInputs(change, ...addressInputs)) return [];
    const text = `Hypervisors now reach the front-end at its cluster IP ${address}, which is the new default. Set \`hostname\` and \`monitorAddress\` to use another address.`;
    return [createItem("AddressChanged", text, [step])];
  });
