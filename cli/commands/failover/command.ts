import { setTimeout } from "node:timers/promises";
import { flag, repeatable } from "../../lib/args/spec";
import { listFrontEndPods } from "../../lib/frontend/replicas";
import { openStack } from "../../lib/pulumi/connection";
import { createStackCommand, jsonOption, stackOption } from "../../lib/pulumi/options";
import { createTerminalPrompter } from "../../lib/terminal/prompt";
import { UsageError } from "../../lib/util/errors";
import { runFailover } from "./steps";

const spec = {
  name: "failover",
  description: `Hand this site's VMs over to a second site without losing data, for a failback or a planned move. Copies the VMs while they run,
shuts them down, copies what has changed, locks them, and verifies the copies. Afterwards, restore the second site.`,
  example: "--stack first-site",
  options: {
    stack: stackOption,
    exclude: repeatable("VM", "leave this VM at this site, by name or ID"),
    accept: repeatable(
      "NAME",
      "let only this data stay behind, by its name in the plan, or image:all or snapshots:all",
    ),
    hard: flag("power off guests that don't shut down, which can lose their cached writes"),
    cancel: flag("give each VM back its state, lock, backup job and scheduled actions"),
    force: flag("with --cancel: also if the second site has taken over, or can't be ruled out"),
    "dry-run": flag("only show the plan"),
    yes: { ...flag("don't prompt for confirmation"), short: "y" },
    json: jsonOption,
  },
  notes: `After an interruption, run the same command again.

Exit codes: 0 the copies are complete, 1 the plan is blocked or a step failed, 2 invalid options or no confirmation.`,
} as const;

export const runFailoverCommand = createStackCommand(spec, async (options, context) => {
  if (options.force && !options.cancel) {
    throw new UsageError("MissingOption", "--force requires --cancel.");
  }
  if (
    options.cancel &&
    (options["dry-run"] || options.hard || options.exclude?.length || options.accept?.length)
  ) {
    const message = "--cancel can't be combined with --dry-run, --hard, --exclude or --accept.";
    throw new UsageError("ConflictingOptions", message);
  }
  const { stack, cluster } = await openStack(options, context);
  const findFrontEnd = async () => {
    const [frontEnd, second] = await listFrontEndPods(cluster.api, stack);
    if (frontEnd === undefined) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
    if (second === undefined) return frontEnd;
    const message = "The stack has several front-ends. Give each site a dedicated stack.";
    throw new UsageError("AmbiguousFrontEnd", message);
  };
  return runFailover(options, {
    api: cluster.api,
    site: `stack "${options.stack}" in ${cluster.name}`,
    findFrontEnd,
    prompter: createTerminalPrompter(),
    log: context.log,
    pause: () => setTimeout(2000),
  });
});
