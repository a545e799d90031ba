import { resolve } from "node:path";
import { formatHelp, parseCommandArguments } from "../../lib/args/parser";
import { flag, imageOption, option } from "../../lib/args/spec";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { requireConfirmation } from "../../lib/terminal/prompt";
import { QuickstartContext } from "./context";
import { createHost } from "./host/host";
import { createPlan } from "./plan";
import { runSteps } from "./steps";
import { buildSummary } from "./summary";
import { tearDown } from "./teardown";

const spec = {
  name: "quickstart",
  description: `Turn this host into a small cloud: Kubernetes, OpenNebula, libvirt, and one VM. The command checks the host, prints its plan,
and prompts before the first change. Run it again to resume. It supports Debian 12 and 13, and Ubuntu 24.04 and 26.04.`,
  example: "",
  options: {
    delete: flag("delete everything that quickstart created"),
    yes: { ...flag("don't prompt for confirmation"), short: "y" },
    stack: {
      ...option("NAME", "name of the stack and the front-end (default: quick)"),
      short: "s",
      default: "quick",
    },
    disk: option(
      "FILE",
      "disk image of the VM (default: Alpine Linux from the OpenNebula marketplace)",
    ),
    image: imageOption,
    registry: option(
      "REGISTRY",
      "registry for a built image; not needed for k3s, kind, k3d or minikube",
    ),
  },
} as const;

export async function runQuickstart(
  args: readonly string[],
  cli: CommandContext,
): Promise<CommandResult> {
  const flags = parseCommandArguments(spec, args);
  if (flags.help) return { text: formatHelp(spec), code: 0 };
  const { stack, image, registry } = flags;
  const { execOptions, log } = cli;
  const disk = flags.disk === undefined ? undefined : resolve(execOptions.cwd, flags.disk);
  const host = createHost(execOptions);
  const confirmPlan = async (plan: string): Promise<void> => {
    log(plan);
    const hint = "Can't prompt without a terminal. Add --yes to confirm.";
    await requireConfirmation("Continue?", hint, { yes: flags.yes });
  };
  if (flags.delete) return { text: await tearDown(stack, host, confirmPlan, cli), code: 0 };
  const options = { stack, disk, image, registry };
  const plan = await createPlan(options, host, cli);
  await confirmPlan(plan.text);
  const context = new QuickstartContext(plan, options, host, cli);
  await runSteps(context);
  return { text: await buildSummary(context), code: 0 };
}
