import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { numberOf } from "../../../lib/kubernetes/clusterId";
import type { Tools } from "../../../lib/pulumi/commandContext";
import type { Cluster } from "../../../lib/pulumi/openStack";
import type { Backend } from "../../../lib/pulumi/state/backend";
import { readCluster } from "../../../lib/pulumi/state/stackTags";
import { Failure } from "../../../lib/util/errors";
import type { Request } from "../options";

const choosing = "Choose that one, by KUBECONFIG or kubectl config use-context.";

/**
 * Refuses to go on in a cluster that has nothing of a stack whose front-ends are in another one. `up` would begin a second cloud there, and
 * `destroy` would only forget the first one, which goes on.
 */
export async function refuseOtherCluster(
  backend: Backend,
  { api, name }: Cluster,
  { command, isNewCloud }: Pick<Request, "command" | "isNewCloud">,
  say: Tools["say"],
): Promise<void> {
  if (isNewCloud) return;
  const { stack } = backend;
  const known = await readCluster(backend);
  const number = await numberOf(api).catch(() => undefined);
  if (known === undefined || number === undefined) {
    // Before that, `up` says more of it.
    if (command !== "destroy" && command !== "refresh") return;
    say(
      `Warning: ${name} has nothing of stack "${stack}". If its front-end runs in another cluster, stop here, and choose that one: else Pulumi only forgets it.`,
    );
    return;
  }
  if (known.number === number) return;
  const lead = `Stack "${stack}" is deployed to another cluster, ${known.server}, and this one has nothing of it.`;
  if (command === "refresh") {
    say(`Warning: ${lead} Go on only if that cluster is gone for good: the state forgets it.`);
    return;
  }
  // Without that, the state would go on with what isn't there.
  const way = `run ${commandName} ${shell`refresh --stack ${stack}`} first`;
  const next =
    command === "destroy"
      ? "."
      : ": `up` then begins with a backup if the stack's file has `restore`, and with an empty cloud if you add --new-cloud.";
  throw new Failure(`${lead} ${choosing} Only if it is gone for good, ${way}${next}`);
}
