import { findKubeObject, tryKubectl } from "./kubectl";

export interface ContainerStatus {
  name: string;
  ready: boolean;
  restartCount: number;
  state?: { running?: object; waiting?: { reason: string }; terminated?: { exitCode: number } };
}

/** The fields of a pod that the tests read. */
export interface Pod {
  metadata: { uid: string; name: string };
  spec: { containers: { name: string }[]; initContainers: { name: string }[] };
  status: {
    containerStatuses?: ContainerStatus[];
    initContainerStatuses?: ContainerStatus[];
    conditions?: { type: string; status: string }[];
  };
}

export function isReady(pod: Pod): boolean {
  return (pod.status.conditions ?? []).some(
    ({ type, status }) => type === "Ready" && status === "True",
  );
}

function listStatuses({ status }: Pod): ContainerStatus[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

/** Returns the restart count of each container. */
export function getRestartCounts(pod: Pod): Record<string, number> {
  return Object.fromEntries(
    listStatuses(pod).map(({ name, restartCount }) => [name, restartCount]),
  );
}

/** A script that kills a container's main process, the only child of PID 1. PID 1 can't be killed from inside. */
export const killMainProcessScript = "kill -9 $(</proc/1/task/1/children)";

/** Returns the reason why a container is waiting, or undefined if it isn't. */
export function getWaitingReason(pod: Pod, container: string): string | undefined {
  return listStatuses(pod).find(({ name }) => name === container)?.state?.waiting?.reason;
}

/** Lists the names of the running containers, including sidecars. */
export function listRunningContainers(pod: Pod): string[] {
  return listStatuses(pod)
    .filter(({ state }) => state?.running !== undefined)
    .map(({ name }) => name);
}

/** Collects a pod's status, events and logs for a failure message. */
export async function collectPodDiagnostics(namespace: string, pod: string): Promise<string> {
  // Read each log separately, because `--all-containers` fails while any container is waiting.
  const found = await findKubeObject<Pod>(["pod", "-n", namespace, pod]);
  const names = found === undefined ? [] : listStatuses(found).map(({ name }) => name);
  const commands = [
    ["get", "pod", pod, "-o", "wide"],
    ["get", "events", "--sort-by=.lastTimestamp"],
    ...names.map((name) => ["logs", pod, "-c", name, "--prefix", "--tail=15"]),
  ];
  const texts = await Promise.all(
    commands.map(async (args) => {
      const { stdout, stderr } = await tryKubectl(["-n", namespace, ...args]);
      return [args.join(" "), ...`${stdout}${stderr}`.trim().split("\n").slice(-60)].join("\n");
    }),
  );
  return texts.join("\n\n");
}
