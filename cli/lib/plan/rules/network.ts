import { type Json, objectsAt, valueAt } from "../../util/json";
import { enumerated, quoted } from "../../util/text";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, objectName, textsAt } from "../frontEndChange";
import { type Rule, type Sentence, type Sentences, sentence } from "../planItem";
import { explained } from "./podRestart";

/** Changes of the front-end's addresses, and of the clients that can connect to them. */
export const networkRule: Rule = (change) =>
  change.steps.flatMap((step) => [
    ...serviceSentences(change, step),
    ...policySentences(change, step),
  ]);

function policySentences(change: FrontEndChange, policy: Step): Sentences {
  // Others come and go with the database, measurements and Sunstone's own address.
  const component = ["spec", "podSelector", "matchLabels", "app.kubernetes.io/component"];
  const isOurs = policy.name === change.name && textsAt(policy, component).includes("front-end");
  if (policy.kind !== "NetworkPolicy" || !isOurs) return [];
  const say = (verb: string, outcome: string, ...reasons: readonly string[]): Sentence => {
    const head = `the NetworkPolicy ${objectName(policy)} ${verb}`;
    const text = explained(change, head, [outcome], "access", ...reasons);
    return { ...sentence("address", text, [policy]), clause: outcome };
  };
  if (policy.operation === "create") {
    const outcome = "where the cluster enforces it, only named clients can connect to the pods";
    return [say("is created", outcome)];
  }
  if (policy.operation === "delete") {
    return [say("is deleted", "every client can connect to the pods again, on every port")];
  }
  const has = (rules: "ingress" | "egress"): boolean =>
    changesBelow(policy, `spec.${rules}`).length > 0;
  const [clients, ports] = hasSamePeers(policy, "ingress", "from")
    ? ["clients", "other ports of the pods"]
    : ["other clients", "the pods"];
  const places = hasSamePeers(policy, "egress", "to") ? "ports" : "addresses";
  return [
    has("ingress") &&
      say("changes", `${clients} can connect to ${ports} than before`, ...portReasons),
    has("egress") && say("changes", `the pods can connect to other ${places} than before`),
  ];
}

/** True if a policy's rules are about the same addresses and pods as before. */
function hasSamePeers(policy: Step, rules: string, peers: string): boolean {
  const [before, after] = [policy.before, policy.after].map((side) =>
    JSON.stringify(objectsAt(side?.inputs, "spec", rules).map((rule) => rule[peers] ?? null)),
  );
  return before === after;
}

function serviceSentences(change: FrontEndChange, service: Step): Sentences {
  // The headless Service only gives the pod its name.
  const isHeadless = textsAt(service, ["spec", "clusterIP"]).includes("None");
  const { kind, operation } = service;
  if (kind !== "Service" || (isHeadless && operation === "update")) return [];
  const name = `The Service ${objectName(service)}`;
  const lost = (text: string) => sentence("loss", `${name} ${text}`, [service], true);
  // Services of databases, metrics and Sunstone's own address come and go with these.
  const ends = ["", "-headless", "-udp"];
  const isOwn = ends.some((end) => service.name === change.name + end);
  if (operation === "create") {
    return [isOwn && sentence("address", `${name} is created.`, [service])];
  }
  if (operation === "delete") return [isOwn && lost("is deleted, and its address with it.")];
  if (operation === "replace") {
    const why = service.replacedBy.join(", ");
    const outcome = "its cluster IP changes, and a load balancer may give another address";
    return [lost(`is deleted and created again (${why}): ${outcome}.`)];
  }
  return updateSentences(change, service);
}

// What decides on ports. The other roles always run.
const portReasons = [
  ...["fireedge", "oneflow", "onegate", "oneform", "oneks"].map((role) => `services.${role}`),
  ...["monitorPort", "expose"],
];

/** What a Service does, and the arguments that may be why. */
interface Deed {
  readonly verb: string;
  readonly groups: readonly string[];
}

function updateSentences(change: FrontEndChange, service: Step): Sentences {
  const [, type = "ClusterIP"] = textsAt(service, ["spec", "type"]);
  const isBalanced = changesBalancer(service) && type === "LoadBalancer";
  const did = (verb: string | undefined, ...groups: readonly string[]): Deed[] =>
    verb === undefined ? [] : [{ verb, groups }];
  const deeds = [
    ...did(typeChange(service), "expose"),
    ...did(rangesChange(service), "access", "expose"),
    ...did(senderChange(service), "expose"),
    ...portChanges(service).flatMap((verb) => did(verb, ...portReasons)),
    ...did(
      isBalanced ? "gives its load balancer other settings" : undefined,
      ...["annotations", "expose"],
    ),
  ];
  if (deeds.length === 0) return [];
  const verbs = enumerated(deeds.map(({ verb }) => verb));
  const details = isBalanced ? ["the address may change"] : [];
  const groups = deeds.flatMap((one) => one.groups);
  const text = explained(change, `the Service ${objectName(service)} ${verbs}`, details, ...groups);
  const isQuiet = isBalanced && deeds.length === 1;
  const clause = isQuiet ? "the load balancer's address may change" : `its Service ${verbs}`;
  return [{ ...sentence("address", text, [service]), clause }];
}

function senderChange(service: Step): string | undefined {
  const [policy] = changesBelow(service, "spec.externalTrafficPolicy");
  if (policy === undefined) return undefined;
  return policy.after === "Local"
    ? "shows the pods the addresses of clients"
    : "shows the pods the addresses of nodes instead of those of clients";
}

function typeChange(service: Step): string | undefined {
  const [before = "ClusterIP", after = "ClusterIP"] = textsAt(service, ["spec", "type"]);
  if (before === after) return undefined;
  if (before === "LoadBalancer") return "gives up its load balancer's address";
  return after === "LoadBalancer"
    ? "gets an address from a load balancer"
    : `changes from ${before} to ${after}`;
}

function rangesChange(service: Step): string | undefined {
  const [ranges] = changesBelow(service, "spec.loadBalancerSourceRanges");
  if (ranges === undefined) return undefined;
  const clients = ranges.after === undefined ? "every client" : `only ${listOf(ranges.after)}`;
  return `lets in ${clients}`;
}

function listOf(ranges: Json): string {
  return Array.isArray(ranges) ? enumerated(ranges.map(String)) : quoted(ranges);
}

function changesBalancer(service: Step): boolean {
  const fields = ["metadata.annotations", "spec.loadBalancerIP", "spec.externalIPs"];
  return (
    fields
      .flatMap((field) => changesBelow(service, field).map(({ path }) => path))
      // Load balancers don't read Pulumi's.
      .some((path) => !path.includes("[pulumi.com/"))
  );
}

/** What a Service does with its ports, such as "closes port 2616 (Sunstone)". UDP and TCP share a number. */
function portChanges(service: Step): string[] {
  const changes = changesBelow(service, "spec.ports")
    // Target ports are in the sentences about TLS.
    .filter(({ path }) => !path.endsWith(".targetPort"))
    .map(({ path, before, after }) => {
      const name = /\[([^\]]+)\]/.exec(path)?.[1] ?? "";
      const [old, now] = [numberOf(before), numberOf(after)];
      if (path.endsWith("]") && before === undefined) return { verb: "opens", name, number: now };
      if (path.endsWith("]") && after === undefined) return { verb: "closes", name, number: old };
      return { verb: "changes", name, number: "" };
    });
  return ["closes", "changes", "opens"].flatMap((verb) => {
    const found = changes.filter((one) => one.verb === verb);
    const numbers = [...new Set(found.map(({ number }) => number))].map((number) => {
      const names = [...new Set(found.flatMap((one) => (one.number === number ? [one.name] : [])))];
      if (number === "") return enumerated(names);
      return names.length > 1 ? number : `${number} (${names.map(daemonName).join()})`;
    });
    return numbers.length === 0 ? [] : [`${verb} port ${enumerated(numbers)}`];
  });
}

function daemonName(port: string): string {
  return port === "fireedge" ? "Sunstone" : port;
}

function numberOf(port: Json | undefined): string {
  const number = valueAt(port, "port");
  return typeof number === "number" ? String(number) : "";
}
