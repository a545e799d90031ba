import { resolve } from "node:path";
import { flag, imageOption, option } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { readArguments } from "../../lib/args/parse";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { isConfirmed } from "../../lib/terminal/prompt";
import { UsageError } from "../../lib/util/errors";
import { Work } from "./context";
import { createHost } from "./host/host";
import { planFor } from "./plan";
import { runSteps } from "./steps";
import { endingOf } from "./summary";
import { removeAll } from "./teardown/teardown";

const declaration = {
  name: "quickstart",
  description: `Turn this host into a small cloud: Kubernetes, OpenNebula, libvirt, and one VM. The command checks the host, prints its plan,
and prompts before the first change. Run it again to resume. It supports Debian 12 and 13, and Ubuntu 24.04 and 26.04.`,
  example: "",
  options: {
    delete: flag("delete everything that quickstart created"),
    yes: { ...flag("don't prompt for confirmation"), short: "y" },
    stack: {
      ...option("NAME", "name of the stack and the front-end (default: quick)"),
      ...{ short: "s", default: "quick" },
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

/** Runs the `quickstart` command. */
export async function quickstart(args: readonly string[], commandContext: Tools): Promise<Answer> {
  const flags = readArguments(declaration, args, commandContext.place.env);
  if (flags.help) return { text: usageOf(declaration), code: 0 };
  const { stack, image, registry } = flags;
  const disk =
    flags.disk === undefined ? undefined : resolve(commandContext.place.folder, flags.disk);
  const host = createHost(commandContext.place);
  const confirmPlan = async (plan: string): Promise<void> => {
    commandContext.say(plan);
    if (flags.yes) return;
    if (!process.stdin.isTTY) {
      throw new UsageError(
        "ConfirmationRequired",
        "Can't prompt without a terminal. Add --yes to confirm.",
      );
    }
    if (!(await isConfirmed("Continue?"))) throw new UsageError("Canceled", "Nothing was changed.");
  };
  if (flags.delete) return { text: await removeAll(stack, host, confirmPlan, commandContext), code: 0 };
  const options = { stack, disk, image, registry };
  const plan = await planFor(options, host, commandContext);
  await confirmPlan(plan.text);
  const context = new Work(plan, options, host, commandContext);
  await runSteps(context);
  return { text: await endingOf(context), code: 0 };
}
