import { setTimeout } from "node:timers/promises";
import { CodedError, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { formatGroupHelp } from "../../lib/args/subcommands";
import { entrypoint } from "../../lib/frontend/entrypoint";
import { parseHosts, listHostsCommand } from "../../lib/frontend/hypervisors";
import { buildJobFromCronJob, findJobPod, getJobStatus, pollJob } from "../../lib/frontend/jobs";
import { checkReplicas, type FrontEndPod, listFrontEndPods } from "../../lib/frontend/replicas";
import { type KubeApi, type ObjectRef, toObjectRef } from "../../lib/kubernetes/client";
import type { Job } from "../../lib/kubernetes/kinds";
import { type Log, TextSink } from "../../lib/kubernetes/streams";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import { parseStackArguments, resolveStackOptions } from "../../lib/pulumi/options";
import { print } from "../../lib/terminal/output";
import { UsageError } from "../../lib/util/errors";
import { formatList } from "../../lib/util/format";
import { formatJson } from "../../lib/util/json";
import { type HypervisorsRequest, hypervisorsSpec, parseHypervisorsRequest } from "./options";

/** A reachable front-end and the names of its hosts. */
interface FrontEnd extends FrontEndPod {
  readonly hosts: readonly string[];
}

interface FrontEndResult {
  readonly frontEnd: string;
  readonly isDone: boolean;
  readonly output: string;
}

/** Runs the `hypervisors` command. Prints progress as it arrives, unless `--json` is given. */
export async function runHypervisors(
  args: readonly string[],
  context: CommandContext,
  log: (text: string) => void = print,
  pause: () => Promise<void> = () => setTimeout(2000),
): Promise<CommandResult> {
  const line = parseStackArguments(hypervisorsSpec, args);
  if (line.help || line.positionals.length === 0) {
    return { text: formatGroupHelp(hypervisorsSpec, args), code: 0 };
  }
  const request = parseHypervisorsRequest(line);
  const options = await resolveStackOptions(line, context);
  const { stack, cluster } = await openStack(options, context);
  context.log(`Stack "${options.stack}": managing the hosts of ${cluster.name}.`);
  const frontEnds = await Promise.all(
    (await listFrontEndPods(cluster.api, stack)).map(async (frontEnd) => {
      await checkReplicas(cluster.api, frontEnd, context.log);
      const output = await cluster.api.exec(frontEnd.pod, "oned", listHostsCommand);
      return { ...frontEnd, hosts: parseHosts(output).map(({ name }) => name) };
    }),
  );
  const results: FrontEndResult[] = [];
  for (const [frontEnd, hosts] of groupHosts(request, frontEnds)) {
    let output = "";
    const onOutput = (text: string): void => {
      output += text;
      if (!options.json) log(text);
    };
    const isDone =
      request.action === "patch"
        ? await patchHosts(cluster.api, frontEnd, hosts, onOutput, pause)
        : await runAction(cluster.api, frontEnd, { ...request, hosts }, onOutput);
    results.push({ frontEnd: frontEnd.name, isDone, output });
  }
  const code = results.every(({ isDone }) => isDone) ? 0 : 1;
  return { text: options.json ? formatJson(results) : "", code };
}

function groupHosts({ hosts }: HypervisorsRequest, frontEnds: readonly FrontEnd[]) {
  if (hosts.length === 0) return frontEnds.map((frontEnd) => [frontEnd, []] as const);
  const known = frontEnds.flatMap((frontEnd) => frontEnd.hosts);
  const unknown = hosts.filter((host) => !known.includes(host));
  if (unknown.length > 0) {
    throw new UsageError(
      "UnknownHost",
      `OpenNebula has no host ${formatList(unknown)}. Available hosts: ${formatList(known) || "none"}.`,
    );
  }
  return frontEnds
    .map((frontEnd) => [frontEnd, hosts.filter((host) => frontEnd.hosts.includes(host))] as const)
    .filter(([, managed]) => managed.length > 0);
}

/** Runs any action other than `patch` in the front-end's pod. Returns true if it succeeded. */
async function runAction(
  api: KubeApi,
  { pod }: FrontEnd,
  request: HypervisorsRequest,
  onOutput: Log,
) {
  const { action, hosts, without = [] } = request;
  const group = ["forecast", "dead"].includes(action) ? "recovery" : "maintain";
  const args = without.length > 0 ? ["--without", ...without] : hosts;
  const command = [entrypoint, group, action, ...args];
  const output = new TextSink(onOutput);
  return (await api.run(pod, "oned", command, { stdout: output, stderr: output })) === 0;
}

/** Patches hosts in a Job, which has the SSH credentials, and streams its log. Returns true on success. */
export async function patchHosts(
  api: KubeApi,
  { name, namespace }: FrontEndPod,
  hosts: readonly string[],
  onOutput: (text: string) => void,
  pause: () => Promise<void>,
): Promise<boolean> {
  const ref = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    name: `${name}-patch`,
    namespace,
  } as const;
  const cronJob = await api.find(ref);
  if (cronJob === undefined) {
    throw new UsageError(
      "HostLoginMissing",
      `Front-end ${name} has no credentials for its hosts. Set enrolment.login, then run ${commandName} up.`,
    );
  }
  const job = toObjectRef(await api.create(withHosts(buildJobFromCronJob(cronJob), hosts)));
  onOutput(`Job ${job.name} runs in the cluster and continues if you interrupt this command.\n`);
  const stop = shell`kubectl -n ${namespace} delete job ${job.name}`;
  onOutput(`To stop the Job, run ${stop}. Rerun this command to resume.\n`);
  return followJob(api, job, onOutput, pause);
}

function withHosts(job: Job, hosts: readonly string[]): Job {
  const copy = structuredClone(job);
  const variable = { name: "OPENNEBULA_HOSTS", value: hosts.join(" ") };
  for (const container of copy.spec?.template?.spec?.containers ?? []) {
    const others = container.env?.filter(({ name }) => name !== variable.name) ?? [];
    container.env = [...others, variable];
  }
  return copy;
}

/** Streams a Job's log until the Job finishes. Returns true if it succeeded. */
function followJob(api: KubeApi, job: ObjectRef, onOutput: Log, pause: () => Promise<void>) {
  let offset = 0;
  const poll = async (current: Job | undefined): Promise<boolean | undefined> => {
    const status = current && getJobStatus(current);
    const pod = await findJobPod(api, job);
    const log = pod === undefined ? "" : await api.log(toObjectRef(pod));
    onOutput(log.slice(offset));
    offset = Math.max(offset, log.length);
    if (status === undefined) throw new CodedError("JobDeleted", `Job ${job.name} was deleted.`);
    if (status.state === "running") return undefined;
    if (status.reason !== undefined) onOutput(`${status.reason}\n`);
    return status.state === "done";
  };
  return pollJob(api, job, poll, pause);
}
