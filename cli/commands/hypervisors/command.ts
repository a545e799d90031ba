import { setTimeout } from "node:timers/promises";
import { actionUsage } from "../../lib/args/subcommands";
import { entrypoint } from "../../lib/frontend/execRole";
import { hostsOf, showHosts } from "../../lib/frontend/hostStatus";
import { type FrontEndPod, frontEndPods } from "../../lib/frontend/pods";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Api } from "../../lib/kubernetes/client";
import { type Log, Text } from "../../lib/kubernetes/execStreams";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { readLine, withStack } from "../../lib/pulumi/stackOptions";
import { print } from "../../lib/terminal/output";
import { UsageError } from "../../lib/util/errors";
import { enumerated } from "../../lib/util/text";
import { declaration } from "./actions";
import { type Maintenance, maintenanceIn } from "./options";
import { patch } from "./patch";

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
export async function hypervisors(
  args: readonly string[],
  tools: Tools,
  log: (text: string) => void = print,
  pause: () => Promise<void> = () => setTimeout(2000),
): Promise<Answer> {
  const line = readLine(declaration, args, tools.place.env);
  if (line.help || line.words.length === 0) {
    return { text: actionUsage(declaration, args), code: 0 };
  }
  const request = maintenanceIn(line);
  const options = await withStack(line, tools);
  const { stack, cluster } = await openStack(options, tools);
  tools.say(`Stack "${options.stack}": managing the hosts of ${cluster.name}.`);
  const frontEnds = await Promise.all(
    (await frontEndPods(cluster.api, stack)).map(async (frontEnd) => {
      await checkReplicas(cluster.api, frontEnd, tools.say);
      const hosts = hostsOf(await cluster.api.exec(frontEnd.pod, "oned", showHosts()));
      return { ...frontEnd, hosts: hosts.map(({ name }) => name) };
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
        ? await patch(cluster.api, frontEnd, hosts, onOutput, pause)
        : await runAction(cluster.api, frontEnd, { ...request, hosts }, onOutput);
    results.push({ frontEnd: frontEnd.name, isDone, output });
  }
  const code = results.every(({ isDone }) => isDone) ? 0 : 1;
  return { text: options.json ? `${JSON.stringify(results, null, 2)}\n` : "", code };
}

/** Groups the requested hosts by the front-end that manages them. */
function groupHosts({ hosts }: Maintenance, frontEnds: readonly FrontEnd[]) {
  if (hosts.length === 0) return frontEnds.map((frontEnd) => [frontEnd, []] as const);
  const known = frontEnds.flatMap((frontEnd) => frontEnd.hosts);
  const unknown = hosts.filter((host) => !known.includes(host));
  if (unknown.length > 0) {
    throw new UsageError(
      "UnknownHost",
      `OpenNebula has no host ${enumerated(unknown)}. Available hosts: ${enumerated(known) || "none"}.`,
    );
  }
  return frontEnds
    .map((frontEnd) => [frontEnd, hosts.filter((host) => frontEnd.hosts.includes(host))] as const)
    .filter(([, managed]) => managed.length > 0);
}

/** Runs any action other than `patch` in the front-end's pod. Returns true if it succeeded. */
async function runAction(api: Api, { pod }: FrontEnd, request: Maintenance, onOutput: Log) {
  const { action, hosts, without = [] } = request;
  const group = ["forecast", "dead"].includes(action) ? "recovery" : "maintain";
  const args = without.length > 0 ? ["--without", ...without] : hosts;
  const command = [entrypoint, group, action, ...args];
  const output = new Text(onOutput);
  return (await api.run(pod, "oned", command, { stdout: output, stderr: output })) === 0;
}
