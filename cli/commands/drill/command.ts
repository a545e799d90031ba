import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { flag, option, repeatable } from "../../lib/args/spec";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getName } from "../../lib/kubernetes/objects";
import type { Log } from "../../lib/kubernetes/streams";
import type { CommandContext, CommandResult } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import { resolveDirectories } from "../../lib/pulumi/localFiles";
import {
  createStackCommand,
  jsonOption,
  type StackCommandOptions,
  stackOption,
} from "../../lib/pulumi/options";
import type { SiteRestoreRequest } from "../../lib/siteRestore/protocol";
import { runInterruptible } from "../../lib/temporary/interrupts";
import { UsageError } from "../../lib/util/errors";
import { formatJson } from "../../lib/util/json";
import { buildDrillArgs } from "./args";
import { type Drill, runDrill } from "./drill";
import { DrillNamespace, listDrillNamespaces } from "./namespace";
import { getDrillFrontEnd, removeDrill, startRemovalWatcher, waitForParentExit } from "./removal";
import { type DrillMeasurements, formatDrillReport, formatDrillSummary, hasPassed } from "./report";
import {
  checkOwnBackups,
  findSecondSite,
  isDeployed,
  readPlaintextArgs,
  type SecondSite,
} from "./secondSite";

const spec = {
  name: "drill",
  description: `Run a disaster recovery drill with the stack of a second site. Restores the front-end into a temporary namespace and the VMs
into isolated networks, writes a report with the RPO and RTO of each tier, and removes everything.`,
  example: "--stack second-site --label critical",
  options: {
    stack: stackOption,
    vm: repeatable("VM", "restore only this VM, by name or ID"),
    label: repeatable("LABEL", "restore only VMs with this label"),
    owner: repeatable("USER", "restore only this user's VMs"),
    host: repeatable("NAME", "restore only the VMs of this host of the first site"),
    prefix: option(
      "PREFIX",
      "prefix of the first site's vmBackup.copy (default: that of restore.repository)",
    ),
    "accept-missing": repeatable("VM", "pass although this VM is blocked or incomplete"),
    "ignore-requirements": flag("ignore the VMs' scheduling requirements"),
    parallel: option("NUMBER", "number of VMs to copy at once (default: 4)"),
    "tier-timeout": option("SECONDS", "time for the guests of a tier to respond (default: 300)"),
    out: option("DIR", "directory for the report (default: current directory)"),
    delete: flag("remove this stack's drills, including those that are still running"),
    "delete-after-exit": { type: "string" },
    json: jsonOption,
  },
  notes:
    "Exit codes: 0 the drill passed, 1 a VM is missing, incomplete or unresponsive, 2 invalid options.",
} as const;

type Options = StackCommandOptions<typeof spec>;

export const runDrillCommand = createStackCommand(spec, async (options, context) => {
  const request = buildRequest(options);
  const killed = options["delete-after-exit"];
  if (killed !== undefined) await waitForParentExit();
  const { stack, backend, cluster } = await openStack(options, context);
  const site = findSecondSite(stack);
  if (options.delete || killed !== undefined) {
    return { text: await deleteDrills(cluster.api, site, context.log, killed), code: 0 };
  }
  await rejectDeployedSite(cluster.api, site);
  const declared = resolveDirectories(await readPlaintextArgs(options, await backend), options.cwd);
  const args = buildDrillArgs(declared, `${site.namespace}/${site.name}`);
  const namespace = new DrillNamespace(cluster.api, site);
  const { env } = context.execOptions;
  const prefix = options.prefix;
  for (const warning of checkOwnBackups(declared)) context.log(`Warning: ${warning}`);
  const drill = { site, namespace, declared, args, request, prefix, cluster, env };
  return runAndRemove(drill, options, context);
});

function buildRequest(options: Options): SiteRestoreRequest {
  const parseCount = (name: "parallel" | "tier-timeout"): number | undefined => {
    const text = options[name];
    if (text === undefined) return undefined;
    if (/^[1-9]\d{0,4}$/.test(text)) return Number(text);
    throw new UsageError("InvalidArgument", `--${name} must be a whole number from 1 to 99999.`);
  };
  return {
    vms: options.vm,
    acceptMissing: options["accept-missing"],
    labels: options.label,
    owners: options.owner,
    hosts: options.host,
    ignoreRequirements: options["ignore-requirements"],
    parallel: parseCount("parallel"),
    tierTimeoutSeconds: parseCount("tier-timeout"),
  };
}

/** A drill takes over the monitoring of the stack's hosts, so it must not run after a failover. */
async function rejectDeployedSite(api: KubeApi, { name, namespace }: SecondSite): Promise<void> {
  if (!(await isDeployed(api, { name, namespace }))) return;
  throw new UsageError(
    "AlreadyDeployed",
    `Front-end ${name} is deployed in namespace ${namespace}, so its hosts are in use. Run the drill with the stack of a standby site.`,
  );
}

/** Removes all drills of a second site, or only the drill in the namespace `only`. Returns a summary. */
async function deleteDrills(api: KubeApi, site: SecondSite, log: Log, only?: string) {
  const all = (await listDrillNamespaces(api, site)).flatMap((object) => getName(object) ?? []);
  const names = all.filter((name) => only === undefined || name === only);
  for (const name of names) await removeDrill(api, getDrillFrontEnd(site.name, name), log);
  return names.length === 0 ? "This stack has no drills.\n" : `Removed: ${names.join(", ")}.\n`;
}

function runAndRemove(
  drill: Drill,
  options: Options,
  context: CommandContext,
): Promise<CommandResult> {
  const { site, namespace, cluster } = drill;
  const { log, execOptions } = context;
  const directory = resolve(execOptions.cwd, options.out ?? ".");
  // An unusable directory must fail now, not after hours of restoring.
  mkdirSync(directory, { recursive: true });
  const { stack, cwd, program } = options;
  const stackArgs = [
    `--stack=${stack}`,
    `--cwd=${cwd}`,
    ...(program ? [`--program=${program}`] : []),
  ];
  const stopWatcher = startRemovalWatcher(namespace.name, stackArgs, execOptions, (error) => {
    log(
      `If this command is killed, run it again with --delete. The watcher failed: ${error.message}`,
    );
  });
  const run: Parameters<typeof runInterruptible<CommandResult>>[1] = async (session) => {
    try {
      const measurements = await runDrill(drill, session);
      const json = writeReport(site.name, measurements, directory, log);
      const text = options.json ? json : formatDrillSummary(measurements);
      return { text, code: hasPassed(measurements) ? 0 : 1 };
    } finally {
      namespace.stopRenewing();
      await removeDrill(cluster.api, getDrillFrontEnd(site.name, namespace.name), log).finally(
        stopWatcher,
      );
    }
  };
  return runInterruptible(log, run, "Interrupted. The drill was removed.");
}

/** Writes the report as Markdown and as JSON, and returns the JSON. */
function writeReport(name: string, measurements: DrillMeasurements, directory: string, log: Log) {
  const { frontEnd, result } = measurements;
  const { startedAt, finishedAt, tiers, vms } = result;
  const passed = hasPassed(measurements);
  const json = formatJson({ passed, startedAt, finishedAt, frontEnd, tiers, vms });
  const file = join(directory, `${name}-drill-${startedAt.slice(0, 19).replaceAll(":", "")}`);
  writeFileSync(`${file}.md`, formatDrillReport(name, measurements));
  writeFileSync(`${file}.json`, json);
  log(`The report is in ${file}.md and ${file}.json.`);
  return json;
}
