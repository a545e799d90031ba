import { numberOf } from "../../../lib/kubernetes/clusterId";
import { forgetOpen, noteCluster, noteOpen, readOpen } from "../../../lib/pulumi/state/stackTags";
import { warn } from "../../../lib/terminal/output";
import { inTime } from "../../../lib/util/async";
import { errorText } from "../../../lib/util/errors";
import { readProject } from "../../../lib/yaml/projectFile";
import type { Subject } from "../context";
import { type Plan, planOf } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/** Runs an update, and remembers which arguments it changes until one has ended well. The next one names them. */
export async function remembered<T extends { readonly code: number }>(
  subject: Pick<Subject, "backend" | "cluster">,
  plan: Plan | undefined,
  told: Told,
  run: () => Promise<T>,
): Promise<T> {
  const { backend } = subject;
  // Not while the update starts: Pulumi Cloud then replaces all tags with those that the CLI has read before.
  await note(subject, plan).catch(warnOfTags);
  const ended = await run();
  const isNoted = plan === undefined || Object.values(plan.changed).flat().length > 0;
  if (ended.code === 0 && isNoted) await forgetOpen(backend);
  if (ended.code !== 0 && plan === undefined) {
    const { name } = readProject(backend.place.folder);
    await noteOpen(
      backend,
      planOf(name, backend.stack, told, await readOpen(backend)).changed,
    ).catch(warnOfTags);
  }
  return ended;
}

function warnOfTags(error: unknown): void {
  warn(
    `Warning: The stack's tags couldn't be updated, so later commands may not notice a wrong cluster or an interrupted update: ${errorText(error)}\n`,
  );
}

/** One after the other, since Pulumi writes all tags of a stack at once. */
async function note(
  { backend, cluster }: Pick<Subject, "backend" | "cluster">,
  plan: Plan | undefined,
): Promise<void> {
  if (plan !== undefined) await noteOpen(backend, plan.changed);
  if (cluster === undefined) return;
  const { api, login } = cluster;
  // A user whose permissions are limited to one namespace can't read the cluster's UID.
  const number = await inTime(numberOf(api), 5, undefined);
  if (number !== undefined) await noteCluster(backend, { number, server: login.server });
}
