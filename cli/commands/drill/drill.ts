import * as v from "valibot";
import { CodedError } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import type { FrontEndPod } from "../../lib/frontend/replicas";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getName, isTerminating } from "../../lib/kubernetes/objects";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { ClusterConnection } from "../../lib/pulumi/connection";
import { formatPlan, formatProgress } from "../../lib/siteRestore/format";
import { planSiteRestore, runSiteRestore } from "../../lib/siteRestore/job";
import type { ProgressEvent, SiteRestoreRequest } from "../../lib/siteRestore/protocol";
import { readRestoreSource } from "../../lib/siteRestore/sources";
import { type InterruptibleSession, raceInterrupt } from "../../lib/temporary/interrupts";
import { copyPullSecret } from "../../lib/temporary/namespace";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { listOf, numeric, parseShape, recordOf } from "../../lib/util/shape";
import { deployDrillFrontEnd } from "./frontEnd";
import { type DrillNamespace, isDrillRunning, listDrillNamespaces } from "./namespace";
import { datastoresCommand, getDrillFrontEnd, isolationName, removeDrill } from "./removal";
import type { DrillMeasurements } from "./report";
import { rejectFirstSiteBuckets, type SecondSite } from "./secondSite";

export interface Drill {
  readonly site: SecondSite;
  readonly namespace: DrillNamespace;
  /** Component arguments of the second site's stack. */
  readonly declared: FrontEndInputs;
  /** Component arguments of the drill's front-end. */
  readonly args: FrontEndInputs;
  /** The user's selection of VMs, and limits. */
  readonly request: SiteRestoreRequest;
  /** The prefix of the first site's `vmBackup.copy`, if it differs from that of `restore.repository`. */
  readonly prefix: string | undefined;
  readonly cluster: ClusterConnection;
  readonly env: NodeJS.ProcessEnv;
}

/** Restores the front-end and the VMs, and measures both. The caller removes the drill afterwards. */
export async function runDrill(
  drill: Drill,
  session: InterruptibleSession,
): Promise<DrillMeasurements> {
  const { site, namespace, args, cluster } = drill;
  const frontEnd = getDrillFrontEnd(site.name, namespace.name);
  await namespace.create(session.log);
  await removeKilledDrills(drill, session);
  await copyPullSecrets(drill);
  const started = Date.now();
  session.log(`Restoring the front-end in namespace ${namespace.name} of ${cluster.name}.`);
  await deployDrillFrontEnd({ ...frontEnd, args }, cluster.login, drill.env, session);
  const rtoSeconds = Math.round((Date.now() - started) / 1000);
  const { backupTime, datastores, buckets } = await raceInterrupt(
    prepareDatastores(cluster.api, frontEnd),
    session,
  );
  rejectFirstSiteBuckets(drill.declared, buckets);
  const startedAt = new Date(started).toISOString();
  const result = await restoreVms(drill, frontEnd, { datastores, startedAt }, session);
  const rpoSeconds = Math.round((started - backupTime.getTime()) / 1000);
  return { frontEnd: { backupTime: backupTime.toISOString(), rpoSeconds, rtoSeconds }, result };
}

/** Removes what killed drills have left. Checking after the own namespace exists keeps two drills from both starting. */
async function removeKilledDrills(
  { site, namespace, cluster: { api } }: Drill,
  { log }: InterruptibleSession,
): Promise<void> {
  const others = (await listDrillNamespaces(api, site)).filter(
    (one) => getName(one) !== namespace.name,
  );
  const running = others.find((other) => !isTerminating(other) && isDrillRunning(other));
  if (running !== undefined) {
    throw new UsageError(
      "DrillRunning",
      `Another drill is using the hosts, in namespace ${getName(running) ?? ""}. Wait for it to finish, or run ${commandName} drill --delete.`,
    );
  }
  for (const other of others) {
    await removeDrill(api, getDrillFrontEnd(site.name, getName(other) ?? ""), log);
  }
}

async function copyPullSecrets({ site, namespace, args, cluster: { api } }: Drill): Promise<void> {
  const names = [args.image?.pullSecrets ?? []].flat();
  for (const name of names) {
    if (await copyPullSecret(api, name, site.namespace, namespace.name)) continue;
    const message = `The image pull Secret ${name} doesn't exist in namespace ${site.namespace}. A failover needs it too, so create it.`;
    throw new UsageError("NotASecondSite", message);
  }
}

/** The output of docker/library/drill/datastores.rb. `backupTime` is in epoch seconds. */
const datastoresShape = v.object({
  backupTime: numeric,
  datastores: recordOf(v.string()),
  buckets: listOf(v.string()),
});

/** Creates the drill's datastores. Returns the datastore mapping, the time of the front-end's backup, and the first site's buckets. */
async function prepareDatastores(api: KubeApi, { pod }: FrontEndPod) {
  const output = await api
    .output(pod, "sshd", [...datastoresCommand, "create"])
    .catch((cause: unknown) => {
      const message = `The drill's datastores can't be created: ${getErrorMessage(cause)}`;
      throw new CodedError("DrillFailed", message, { cause });
    });
  const created = parseShape(datastoresShape, output, "the list of the drill's datastores");
  return { ...created, backupTime: new Date(created.backupTime * 1000) };
}

async function restoreVms(
  drill: Drill,
  frontEnd: FrontEndPod,
  settings: SiteRestoreRequest,
  session: InterruptibleSession,
) {
  const { api } = drill.cluster;
  const { source, asOf } = await readRestoreSource(api, frontEnd, drill.prefix);
  const request = {
    ...drill.request,
    ...settings,
    source,
    ...(asOf && { asOf }),
    isolated: isolationName,
  };
  session.log(formatPlan(await raceInterrupt(planSiteRestore(api, frontEnd, request), session)));
  await drill.namespace.announceVms();
  const onEvent = (event: ProgressEvent): void => {
    if (!session.signal.aborted) session.log(formatProgress(event));
  };
  return raceInterrupt(runSiteRestore(api, frontEnd, request, onEvent), session);
}
