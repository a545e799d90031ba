import { type KubeApi, toObjectRef } from "../../lib/kubernetes/client";
import type { Container, Pod } from "../../lib/kubernetes/kinds";
import { getName } from "../../lib/kubernetes/objects";
import { getContainerStatuses, hasJustCrashed } from "../../lib/kubernetes/pods";
import { type LogQuery, readLines } from "../../lib/kubernetes/streams";
import { formatMebibytes } from "../../lib/util/format";
import type { Collector } from "./collector";

/** The part of each log to collect. */
export type LogRange = Pick<LogQuery, "sinceSeconds" | "sinceTime"> & {
  readonly tailLines: number;
};

const maxLogs = 300;
const maxOnedLogBytes = 4 << 20;
const maxLogBytes = 1 << 20;
/** Total size of the logs other than oned's. */
const maxTotalBytes = 32 << 20;
/** Concurrent requests are limited for each node, so that a failed node doesn't delay the logs on other nodes. */
const requestsPerNode = 6;

interface LogFile {
  readonly path: string;
  readonly pod: Pod;
  readonly container: string;
  readonly previous: boolean;
}

/** Collects the end of the current and previous log of each container, in the order of `pods`. */
export async function collectLogs(
  collector: Collector,
  api: KubeApi,
  pods: readonly Pod[],
  range: LogRange,
): Promise<void> {
  const all = pods.flatMap((pod) => listLogFiles(collector, pod));
  const files = collector.limit("logs", all, maxLogs);
  const maxBytes = Math.min(maxLogBytes, maxTotalBytes / files.length);
  const getNode = ({ pod }: LogFile) => pod.spec?.nodeName;
  const workers = [...new Set(files.map(getNode))].flatMap((node) => {
    const queue = files.filter((file) => getNode(file) === node).values();
    return Array.from({ length: requestsPerNode }, async () => {
      for (const file of queue) {
        const limit = file.container === "oned" ? maxOnedLogBytes : maxBytes;
        await collectLog(collector, api, file, range, limit);
      }
    });
  });
  await Promise.all(workers);
}

function listLogFiles(collector: Collector, pod: Pod): LogFile[] {
  const directory = `logs/${getName(pod)}`;
  const statuses = getContainerStatuses(pod);
  if (statuses.length === 0) collector.addFailure(directory, "the pod hasn't started");
  const foreign = listForeignContainers(pod);
  return statuses.flatMap((status) => {
    const container = status.name;
    const current = { path: `${directory}/${container}.log`, pod, container, previous: false };
    const previous = {
      ...current,
      path: `${directory}/${container}.previous.log`,
      previous: !hasJustCrashed(status),
    };
    if (foreign.includes(container)) {
      collector.addFailure(current.path, "the container isn't part of the front-end");
      return [];
    }
    if (status.lastState?.terminated !== undefined) return [current, previous];
    if (status.containerID) return [current];
    collector.addFailure(current.path, "the container hasn't started");
    return [];
  });
}

/** Lists the containers with another image than the pod's own, such as injected sidecars. They may log any secret. */
function listForeignContainers(pod: Pod): string[] {
  const containers = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])];
  // An entrypoint command has its container's name. The other two are the database and the preflight container.
  const isOwn = ({ name, args }: Container) => [args?.[0], "server", "front-end"].includes(name);
  const image = (containers.find(isOwn) ?? containers[0])?.image;
  return containers
    .filter((container) => container.image !== image)
    .map((container) => container.name);
}

/** Collects the last `maxBytes` of a log in whole lines, since redaction can't recognize a part of a secret. */
async function collectLog(
  collector: Collector,
  api: KubeApi,
  { path, pod, container, previous }: LogFile,
  range: LogRange,
  maxBytes: number,
): Promise<void> {
  const lines: string[] = [];
  let [first, bytes] = [0, 0];
  const isComplete = await collector.attempt(path, async () => {
    const query = { ...range, container, previous, timestamps: true };
    const stream = await api.openLog(toObjectRef(pod), query, collector.signal);
    for await (const batch of readLines(stream)) {
      for (const line of batch) {
        lines.push(`${line}\n`);
        bytes += Buffer.byteLength(line) + 1;
      }
      for (; bytes > maxBytes; lines[first++] = "") bytes -= Buffer.byteLength(lines[first] ?? "");
    }
    return true;
  });
  if (isComplete === true || lines.length > 0) collector.texts.set(path, lines.join(""));
  if (first > 0 || lines.length >= range.tailLines) {
    const kept = first > 0 ? formatMebibytes(maxBytes) : `${range.tailLines} lines`;
    collector.addTruncation(path, `the last ${kept}`);
  }
}
