import { CodedError, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parse";
import { jobStatus } from "../../lib/frontend/jobResults";
import { awaitJob, findJobPod, jobOf } from "../../lib/frontend/jobs";
import type { FrontEndPod } from "../../lib/frontend/pods";
import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import type { Log } from "../../lib/kubernetes/execStreams";
import { UsageError } from "../../lib/util/errors";
import { type JsonObject, objectAt, objectsAt } from "../../lib/util/json";

/** Patches hosts in a Job, which has the SSH credentials, and streams its log. Returns true on success. */
export async function patch(
  api: Api,
  { name, namespace }: FrontEndPod,
  hosts: readonly string[],
  onOutput: (text: string) => void,
  pause: () => Promise<void>,
): Promise<boolean> {
  const ref = { apiVersion: "batch/v1", kind: "CronJob", name: `${name}-patch`, namespace };
  const cronJob = await api.find(ref);
  if (cronJob === undefined) {
    throw new UsageError(
      "HostLoginMissing",
      `Front-end ${name} has no credentials for its hosts. Set enrolment.login, then run ${commandName} up.`,
    );
  }
  const job = addressOf(await api.create(withHosts(jobOf(cronJob), hosts)));
  onOutput(`Job ${job.name} runs in the cluster and continues if you interrupt this command.\n`);
  const stop = shell`kubectl -n ${namespace} delete job ${job.name}`;
  onOutput(`To stop the Job, run ${stop}. Rerun this command to resume.\n`);
  return followJob(api, job, onOutput, pause);
}

function withHosts(job: JsonObject, hosts: readonly string[]): JsonObject {
  const template = objectAt(job, "spec", "template");
  const pod = objectAt(template, "spec");
  const variable = { name: "OPENNEBULA_HOSTS", value: hosts.join(" ") };
  const containers = objectsAt(pod, "containers").map((container) => {
    const others = objectsAt(container, "env").filter((entry) => entry["name"] !== variable.name);
    return { ...container, env: [...others, variable] };
  });
  const patched = { ...template, spec: { ...pod, containers } };
  return { ...job, spec: { ...objectAt(job, "spec"), template: patched } };
}

/** Streams a Job's log until the Job finishes. Returns true if it succeeded. */
function followJob(api: Api, job: Address, onOutput: Log, pause: () => Promise<void>) {
  let offset = 0;
  const poll = async (current: JsonObject | undefined): Promise<boolean | undefined> => {
    const status = current && jobStatus(current);
    const pod = await findJobPod(api, job);
    const log = pod === undefined ? "" : await api.log(addressOf(pod));
    onOutput(log.slice(offset));
    offset = Math.max(offset, log.length);
    if (status === undefined) throw new CodedError("JobDeleted", `Job ${job.name} was deleted.`);
    if (status.state === "running") return undefined;
    if (status.reason !== undefined) onOutput(`${status.reason}\n`);
    return status.state === "done";
  };
  return awaitJob(api, job, poll, pause);
}
