import { createEntrypointRunner } from "../../lib/frontend/entrypoint";
import { findCommandPod } from "../../lib/kubernetes/frontEnd";
import type { JsonObject } from "../../lib/util/json";
import { withHeartbeat } from "../../lib/util/timeouts";
import { buildNfsVolume } from "./datastores";
import type { Destination } from "./destination";
import type { Plan } from "./plan";
import type { Program } from "./program";
import { type MigrationRecord, writeRecord } from "./record";
import { confirm, prepareStaging, requireInspection, runCommand, type Session } from "./session";
import { openSource, type Source } from "./source";
import { buildNamespace, removeStaging, stageBackup } from "./staging";

/** Everything through which a cutover or a rollback acts on the stack, the cluster and the servers. */
export interface MigrationContext extends Pick<Session, "record" | "statefulSet" | "log"> {
  readonly options: Pick<Session["options"], "stack" | "json">;
  readonly clusterName: string;
  readonly destination: Omit<Destination, "pod" | "release">;
  readonly confirm: (question: string) => Promise<void>;
  readonly openSource: (location: string) => Promise<Source>;
  readonly writeState: (state: MigrationRecord["state"]) => Promise<void>;
  /** Stores a backup of a server in the staging pod, which the first call starts. */
  readonly stage: (server: Program, state: "running" | "stopped") => Promise<void>;
  readonly removeStaging: () => Promise<void>;
  readonly deploy: (plan: Plan) => Promise<void>;
  readonly runCommand: (...args: readonly string[]) => Promise<void>;
  /** Runs an entrypoint command in the running front-end. */
  readonly runInPod: (...args: readonly string[]) => Promise<JsonObject>;
}

export function createContext(session: Session): MigrationContext {
  const { record, backend, cluster, statefulSet, destination } = session;
  let staging: Program | undefined;
  return {
    ...session,
    clusterName: cluster.name,
    confirm: (question) => confirm(session, question),
    openSource: (location) => openSource(location, session.execOptions),
    writeState: async (state) => {
      if (record !== undefined) await writeRecord(backend, { ...record, state });
    },
    stage: async (server, state) => {
      const inspection = requireInspection(session);
      staging ??= await prepareStaging(session, inspection);
      await stageBackup(staging, server, inspection.id, state);
    },
    removeStaging: async () => {
      if (record !== undefined) await removeStaging(cluster.api, record.staging);
    },
    deploy: (plan) => deploy(session, plan),
    runCommand: (...args) => runCommand(session, args),
    runInPod: async (...args) => {
      const pod = await findCommandPod(cluster.api, statefulSet);
      return createEntrypointRunner(cluster.api, { name: destination.name, pod })(args);
    },
  };
}

/** Deploys everything up to the pod, which then waits. */
async function deploy(session: Session, { datastores }: Plan): Promise<void> {
  const { destination, cluster, log } = session;
  const record = requireInspection(session);
  const { namespace } = destination;
  const volumes = datastores.shared.flatMap((datastore) => buildNfsVolume(datastore, namespace));
  const hasNamespace = await cluster.api.find({
    apiVersion: "v1",
    kind: "Namespace",
    name: namespace,
  });
  if (volumes.length > 0 && hasNamespace === undefined) {
    await cluster.api.apply(buildNamespace(namespace));
  }
  for (const object of volumes) await cluster.api.apply(object);
  if ((await destination.read())?.hold !== undefined) await destination.release();
  // This update ends with an error, because its pod doesn't start. `--exclude` would corrupt the state, through the later reads.
  const output: string[] = [];
  const update = runCommand(session, ["up", "--yes"], (line) => output.push(line));
  await withHeartbeat(update, (seconds) => {
    log(`Still deploying, after ${seconds} s.`);
  }).catch(async (error: unknown) => {
    if ((await destination.read())?.id === record.id) return;
    log(output.join("\n"));
    throw error;
  });
}
