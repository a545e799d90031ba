import * as v from "valibot";
import { parseCheckResult } from "../../lib/frontend/findings";
import type { LocatedFrontEnd } from "../../lib/frontend/location";
import { isLeaderPod } from "../../lib/kubernetes/frontEnd";
import type { Pod } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import { diagnosePod, getContainerStatuses } from "../../lib/kubernetes/pods";
import { toSingleLine, truncateLines } from "../../lib/terminal/output";
import { getErrorMessage } from "../../lib/util/errors";
import { formatCount, formatList } from "../../lib/util/format";
import type { Json } from "../../lib/util/json";
import { checkShape, maybeString, stringOrEmpty } from "../../lib/util/shape";
import type { Overview } from "./bundle";
import { type Collector, formatGaps } from "./collector";
import { checkPath, hostsPath } from "./opennebula";

const maxLines = 30;

// The fields that the summary reads.
const hostsShape = v.array(
  v.object({ name: stringOrEmpty, state: stringOrEmpty, error: maybeString }),
);
const lastCheckShape = v.object({ time: maybeString, error: maybeString });

const contents = [
  "versions.yaml   versions of the CLI, Pulumi, Kubernetes, OpenNebula and the images",
  "inputs.yaml     the component's inputs in the Pulumi project, which may not be deployed yet",
  "events.txt      Kubernetes events, oldest first",
  "kubernetes/     live objects by kind; [omitted] marks a value that isn't known to be safe",
  "logs/POD/       CONTAINER.log, and CONTAINER.previous.log from before the last restart",
  "replicas/       Raft state and disk usage of each front-end pod",
  "opennebula/     hosts, datastores, VMs, images, zones and the last consistency check",
];

/** Formats summary.txt, with which a reader starts: what is wrong, and what the bundle lacks. */
export function formatSummary(
  collector: Collector,
  frontEnd: LocatedFrontEnd,
  { pods, outages }: Overview,
  time: Date,
): string {
  const { texts, documents, failures, truncations } = collector;
  const sections = {
    Redaction: [formatRedactionWarning(collector) ?? []].flat(),
    Pods: truncateLines(pods.map(describePod).sort(), maxLines * 2),
    Availability: outages,
    Hosts: describeDocument(documents.get(hostsPath), describeHosts),
    "Last consistency check": describeDocument(documents.get(checkPath), describeCheck),
    "Latest warning events": describeWarnings(texts.get("events.txt")),
    "Not collected": formatGaps(failures),
    Truncated: formatGaps(truncations),
    Contents: contents,
  };
  const stack = frontEnd.stack === undefined ? "" : `, stack ${frontEnd.stack.name}`;
  const title = `Front-end ${frontEnd.name} in namespace ${frontEnd.namespace}${stack}, collected at ${time.toISOString()}\n`;
  const blocks = Object.entries(sections)
    .filter(([, lines]) => lines.length > 0)
    .map(
      ([heading, lines]) =>
        `\n${heading}\n${lines.map((line) => `  ${toSingleLine(line)}\n`).join("")}`,
    );
  return title + blocks.join("");
}

/** Returns a warning if redaction couldn't search for the values of some secrets. */
export function formatRedactionWarning({ unreadSecrets }: Collector): string | undefined {
  if (unreadSecrets.size === 0) return undefined;
  const sources = formatList([...unreadSecrets].sort());
  return `Warning: ${sources} couldn't be read. Logs weren't searched for those secrets, so review the logs before you share the bundle.`;
}

function describePod(pod: Pod): string {
  const problem = diagnosePod(pod);
  const phase = pod.status?.phase;
  const failure = problem && `${phase === "Failed" ? "failed" : "not ready"} (${problem.text})`;
  const state = phase === "Succeeded" ? "completed" : (failure ?? "ready");
  const restarts = getContainerStatuses(pod)
    .filter(({ restartCount = 0 }) => restartCount > 0)
    .map(({ name, restartCount = 0 }) => `${formatCount(restartCount, "restart")} of ${name}`);
  const node = pod.spec?.nodeName;
  const facts = [
    state,
    isLeaderPod(pod) ? "leader" : [],
    node === undefined ? [] : `node ${node}`,
    restarts,
  ];
  return `${getName(pod)}: ${facts.flat().join(", ")}`;
}

/** Summarizes a collected document. A malformed document is reported, because it must not prevent the bundle. */
function describeDocument(
  document: Json | undefined,
  describe: (document: Json) => readonly string[],
): readonly string[] {
  try {
    return document === undefined ? [] : describe(document);
  } catch (error) {
    return [getErrorMessage(error)];
  }
}

function describeHosts(document: Json): readonly string[] {
  const hosts = checkShape(hostsShape, document, hostsPath);
  const problems = hosts
    .filter((host) => !["on", "update"].includes(host.state))
    .map((host) => [host.name, host.state, host.error ?? []].flat().join(": "));
  return [
    `${hosts.length - problems.length} of ${formatCount(hosts.length, "host")} monitored`,
    ...truncateLines(problems, maxLines),
  ];
}

function describeCheck(document: Json): readonly string[] {
  const { findings, notCompared } = parseCheckResult(document);
  const { time, error } = checkShape(lastCheckShape, document, checkPath);
  const lines = [
    ...(error === undefined ? [] : [`failed: ${error}`]),
    ...findings.map(({ severity, sentence }) => `${severity}: ${sentence}`),
    ...notCompared.map(({ host, reason }) => `not checked: ${host}: ${reason}`),
  ];
  return [
    `${formatCount(findings.length, "finding")} at ${time ?? "an unknown time"}`,
    ...truncateLines(lines, maxLines),
  ];
}

/** Returns the last lines of events.txt that are warnings, with only the newest for each reason and object. */
function describeWarnings(events = ""): string[] {
  const newestFirst = [...events.matchAll(/^\S+ Warning (\S+ [^\s:]+).*/gm)].reverse();
  const distinct = newestFirst.filter(
    (warning) => newestFirst.find((other) => other[1] === warning[1]) === warning,
  );
  return distinct
    .map(([line]) => line)
    .slice(0, 10)
    .reverse();
}
