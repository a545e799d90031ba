import { numberOf } from "../../../lib/kubernetes/clusterId";
import { forgetOpen, noteCluster, noteOpen, readOpen } from "../../../lib/pulumi/state/stackTags";
import { warn } from "../../../lib/terminal/output";
import { inTime } from "../../../lib/util/async";
import { errorText } from "../../../lib/util/errors";
import { readProject } from "../../../lib/yaml/projectFile";
import type { Subject } from "../context";
import { type Plan, planOf } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/**
 * Runs an update, and keeps its changed inputs in a stack tag until an update succeeds. After an interruption, the next
 * plan can then still explain them.
 */
export async function remembered<T extends { readonly code: number }>(
  upContext: Pick<Subject, "backend" | "cluster">,
  plan: Plan | undefined,
  events: Told,
  run: () => Promise<T>,
): Promise<T> {
  const { backend } = upContext;
  // Write the tags before the update starts: Pulumi Cloud then replaces all tags with those that the CLI last read.
  await writeTags(upContext, plan).catch(warnTagFailure);
  const result = await run();
  const mayBeTagged = plan === undefined || Object.values(plan.changed).flat().length > 0;
  if (result.code === 0 && mayBeTagged) await forgetOpen(backend);
  if (result.code !== 0 && plan === undefined) {
    const { name } = readProject(backend.place.folder);
    await noteOpen(
      backend,
      planOf(name, backend.stack, events, await readOpen(backend)).changed,
    ).catch(warnTagFailure);
  }
  return result;
}

function warnTagFailure(error: unknown): void {
  warn(
    `Warning: The stack's tags couldn't be updated, so later commands may not notice a wrong cluster or an interrupted update: ${errorText(error)}\n`,
  );
}

/** Writes the tags sequentially, because Pulumi rewrites all of a stack's tags each time. */
async function writeTags(
  { backend, cluster }: Pick<Subject, "backend" | "cluster">,
  plan: Plan | undefined,
): Promise<void> {
  if (plan !== undefined) await noteOpen(backend, plan.changed);
  if (cluster === undefined) return;
  const { api, login } = cluster;
  // A user whose permissions are limited to one namespace can't read the cluster's UID.
  const clusterId = await inTime(numberOf(api), 5, undefined);
  if (clusterId !== undefined) {
    await noteCluster(backend, { number: clusterId, server: login.server });
  }
}
