import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { kubectl, readJsonPath } from "../support/kubernetes/kubectl";
import { projectRoot } from "../support/projectFiles";
import { getInstalledScriptsDir } from "../support/scripts/imageScripts";
import { runForOutput } from "../support/util/runCommand";

/** Runs a benchmark script in tests/fixtures with these object counts, and parses its JSON output. */
export async function runBenchmarkScript<T>(
  script: string,
  counts: readonly unknown[],
): Promise<T> {
  const variables = { LIBRARY: getInstalledScriptsDir(), COUNTS: JSON.stringify(counts) };
  const file = join(projectRoot, "tests/fixtures", script);
  return JSON.parse(
    await runForOutput("ruby", [file], { env: { ...process.env, ...variables } }),
  ) as T;
}

/** The resource usage of a pod. */
export interface Load {
  readonly processors: number;
  readonly megabytes: number;
}

/** A pod in the kubelet's stats summary. */
interface Usage {
  readonly podRef: { readonly name: string; readonly namespace: string };
  readonly cpu: { readonly time: string; readonly usageCoreNanoSeconds: number };
  readonly memory: { readonly workingSetBytes: number };
}

/** Measures a pod's average CPU usage over `seconds`, and its memory at the end. */
export async function measureLoad(namespace: string, pod: string, seconds: number): Promise<Load> {
  const { cpu: before } = await readUsage(namespace, pod);
  await sleep(seconds * 1000);
  const { cpu, memory } = await readUsage(namespace, pod);
  const nanoseconds = (Date.parse(cpu.time) - Date.parse(before.time)) * 1e6;
  const processors = (cpu.usageCoreNanoSeconds - before.usageCoreNanoSeconds) / nanoseconds;
  return { processors, megabytes: memory.workingSetBytes / 1e6 };
}

async function readUsage(namespace: string, pod: string): Promise<Usage> {
  const node = await readJsonPath("{.spec.nodeName}", "pod", pod, "-n", namespace);
  const text = await kubectl(["get", "--raw", `/api/v1/nodes/${node}/proxy/stats/summary`]);
  const { pods } = JSON.parse(text) as { readonly pods: readonly Usage[] };
  const found = pods.find(({ podRef }) => podRef.namespace === namespace && podRef.name === pod);
  if (found === undefined) throw new Error(`Node ${node} has no stats for pod ${pod}.`);
  return found;
}
