import { shell } from "../../../components/util";
import { jobStatus } from "../../lib/frontend/jobResults";
import { awaitJob, jobOf } from "../../lib/frontend/jobs";
import type { FrontEndPod } from "../../lib/frontend/pods";
import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import { Failure } from "../../lib/util/errors";
import { asObject, type JsonObject, objectAt, objectsAt, textAt } from "../../lib/util/json";

/** Patches hosts by a Job, since only Jobs have the login for that, and passes its log on. Answers whether all is done. */
export async function patch(
  api: Api,
  { name, namespace }: FrontEndPod,
  hosts: readonly string[],
  hear: (text: string) => void,
  pause: () => Promise<void>,
): Promise<boolean> {
  const address = { apiVersion: "batch/v1", kind: "CronJob", name: `${name}-patch`, namespace };
  const cronJob = await api.find(address);
  if (cronJob === undefined) {
    throw new Failure(
      `${name} has no login for its hypervisors; set enrolment.login, and run npm run up.`,
    );
  }
  const job = addressOf(await api.create(withHosts(jobOf(cronJob), hosts)));
  hear(`The Job ${job.name} works in the cluster, also without this command.\n`);
  const end = shell`kubectl -n ${namespace} delete job ${job.name}`;
  hear(`To end it: ${end}. The same command then goes on.\n`);
  return followed(api, job, hear, pause);
}

function withHosts(job: JsonObject, hosts: readonly string[]): JsonObject {
  const template = objectAt(job, "spec", "template");
  const pod = objectAt(template, "spec");
  const variable = { name: "OPENNEBULA_HOSTS", value: hosts.join(" ") };
  const containers = objectsAt(pod, "containers").map((container) => {
    const others = objectsAt(container, "env").filter((one) => one["name"] !== variable.name);
    return { ...container, env: [...others, variable] };
  });
  const spec = {
    ...objectAt(job, "spec"),
    template: { ...template, spec: { ...pod, containers } },
  };
  return { ...asObject(job), spec };
}

/** Passes a Job's log on until it ends. */
async function followed(
  api: Api,
  job: Address,
  hear: (text: string) => void,
  pause: () => Promise<void>,
): Promise<boolean> {
  let heard = 0;
  const look = async (found: JsonObject | undefined): Promise<boolean | undefined> => {
    const state = found && jobStatus(found);
    const log = await logOf(api, job);
    hear(log.slice(heard));
    heard = Math.max(heard, log.length);
    if (state === undefined) throw new Error(`The Job ${job.name} was deleted.`);
    if (state.state === "running") return undefined;
    if (state.reason !== undefined) hear(`${state.reason}\n`);
    return state.state === "done";
  };
  return awaitJob(api, job, look, pause);
}

async function logOf(api: Api, { name, namespace = "" }: Address): Promise<string> {
  const pods = await api.list("v1", "Pod", namespace);
  const pod = pods.find((one) => textAt(one, "metadata", "labels", "job-name") === name);
  return pod === undefined ? "" : api.log(addressOf(pod));
}
