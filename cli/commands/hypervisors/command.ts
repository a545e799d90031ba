import { setTimeout } from "node:timers/promises";
import { actionUsage } from "../../lib/args/subcommands";
import { hostsOf, showHosts } from "../../lib/frontend/hostStatus";
import { type FrontEndPod, frontEndPods } from "../../lib/frontend/pods";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Api } from "../../lib/kubernetes/client";
import { Text } from "../../lib/kubernetes/execStreams";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { readLine, withStack } from "../../lib/pulumi/stackOptions";
import { print } from "../../lib/terminal/output";
import { Failure } from "../../lib/util/errors";
import { enumerated } from "../../lib/util/text";
import { declaration } from "./actions";
import { type Maintenance, maintenanceIn } from "./options";
import { patch } from "./patch";

/** A front-end that answers, with the names of OpenNebula's hosts. */
interface FrontEnd extends FrontEndPod {
  readonly hosts: readonly string[];
}

/** The result for one front-end. */
interface Done {
  readonly frontEnd: string;
  readonly isDone: boolean;
  readonly output: string;
}

/** Runs the verb `hypervisors`. It prints each step at once, unless the answer is to be JSON. */
export async function hypervisors(
  args: readonly string[],
  tools: Tools,
  say: (text: string) => void = print,
  pause: () => Promise<void> = () => setTimeout(2000),
): Promise<Answer> {
  const line = readLine(declaration, args, tools.place.env);
  if (line.help || line.words.length === 0) {
    return { text: actionUsage(declaration, args), code: 0 };
  }
  const maintenance = maintenanceIn(line);
  const options = await withStack(line, tools);
  const { stack, cluster } = await openStack(options, tools);
  tools.say(`Stack "${options.stack}": changes hypervisors of ${cluster.name}.`);
  const frontEnds = await Promise.all(
    (await frontEndPods(cluster.api, stack)).map(async (one) => {
      await checkReplicas(cluster.api, one, tools.say);
      const hosts = hostsOf(await cluster.api.exec(one.pod, "oned", showHosts()));
      return { ...one, hosts: hosts.map(({ name }) => name) };
    }),
  );
  const done: Done[] = [];
  for (const [frontEnd, hosts] of assigned(maintenance, frontEnds)) {
    let output = "";
    const hear = (text: string): void => {
      output += text;
      if (!options.json) say(text);
    };
    const isDone =
      maintenance.action === "patch"
        ? await patch(cluster.api, frontEnd, hosts, hear, pause)
        : await maintain(cluster.api, frontEnd, { ...maintenance, hosts }, hear);
    done.push({ frontEnd: frontEnd.name, isDone, output });
  }
  const code = done.every(({ isDone }) => isDone) ? 0 : 1;
  return { text: options.json ? `${JSON.stringify(done, null, 2)}\n` : "", code };
}

/** The hosts of each front-end; a stack may have several. */
function assigned(
  { hosts }: Maintenance,
  frontEnds: readonly FrontEnd[],
): (readonly [FrontEnd, readonly string[]])[] {
  if (hosts.length === 0) return frontEnds.map((one) => [one, []] as const);
  const unknown = hosts.filter((host) => !frontEnds.some((one) => one.hosts.includes(host)));
  if (unknown.length > 0) {
    const known = frontEnds.flatMap((one) => one.hosts);
    throw new Failure(
      `OpenNebula has no host ${enumerated(unknown)}; it has ${enumerated(known) || "none"}.`,
    );
  }
  return frontEnds
    .map((one) => [one, hosts.filter((host) => one.hosts.includes(host))] as const)
    .filter(([, own]) => own.length > 0);
}

/** Makes the front-end drain hosts or take them into service again. Returns true if all of it is done. */
async function maintain(
  api: Api,
  { pod }: FrontEnd,
  { action, hosts, without = [] }: Maintenance,
  hear: (text: string) => void,
): Promise<boolean> {
  const role = ["forecast", "dead"].includes(action) ? "recovery" : "maintain";
  const more = without.length > 0 ? ["--without", ...without] : hosts;
  const command = ["/usr/local/bin/entrypoint", role, action, ...more];
  const output = new Text(hear);
  return (await api.run(pod, "oned", command, { stdout: output, stderr: output })) === 0;
}
