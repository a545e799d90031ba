import { resolve } from "node:path";
import { flag, imageOption, option } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { readArguments } from "../../lib/args/parse";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { isConfirmed } from "../../lib/terminal/prompt";
import { Failure } from "../../lib/util/errors";
import { Work } from "./context";
import { createHost } from "./host/host";
import { planFor } from "./plan";
import { runSteps } from "./steps";
import { endingOf } from "./summary";
import { removeAll } from "./teardown/teardown";

const declaration = {
  verb: "quickstart",
  does: `Turns this host into a small cloud: Kubernetes, OpenNebula, libvirt, and one VM. It checks the host, prints its plan, and
asks before the first change. Run it again to resume. It supports Debian 12 and 13, and Ubuntu 24.04 and 26.04.`,
  example: "",
  options: {
    delete: flag("delete what it made"),
    yes: { ...flag("ask nothing"), short: "y" },
    stack: {
      ...option("NAME", "name of the stack, and of the front-end (default: quick)"),
      ...{ short: "s", default: "quick" },
    },
    disk: option(
      "FILE",
      "disk of the virtual machine (default: Alpine Linux from OpenNebula's marketplace)",
    ),
    image: imageOption,
    registry: option(
      "REGISTRY",
      "push that image there; not needed for k3s, kind, k3d or minikube",
    ),
  },
} as const;

/** Runs the verb `quickstart`. */
export async function quickstart(args: readonly string[], tools: Tools): Promise<Answer> {
  const given = readArguments(declaration, args, tools.place.env);
  if (given.help) return { text: usageOf(declaration), code: 0 };
  const { stack, image, registry } = given;
  const disk = given.disk === undefined ? undefined : resolve(tools.place.folder, given.disk);
  const host = createHost(tools.place);
  const agreed = async (plan: string): Promise<void> => {
    tools.say(plan);
    if (given.yes) return;
    if (!process.stdin.isTTY) throw new Failure("Nobody can answer here; add --yes to agree.");
    if (!(await isConfirmed("Continue?"))) throw new Failure("Nothing was changed.");
  };
  if (given.delete) return { text: await removeAll(stack, host, agreed, tools), code: 0 };
  const wishes = { stack, disk, image, registry };
  const plan = await planFor(wishes, host, tools);
  await agreed(plan.text);
  const work = new Work(plan, wishes, host, tools);
  await runSteps(work);
  return { text: await endingOf(work), code: 0 };
}
