import { describeOutage } from "../../../components/replicas";
import { findReplicas } from "../../lib/frontend/replicas";
import { type Address, ApiError } from "../../lib/kubernetes/client";
import { commandingPod } from "../../lib/kubernetes/frontEndLabels";
import { isReady } from "../../lib/kubernetes/podStatus";
import { inOneLine } from "../../lib/terminal/output";
import { inTime } from "../../lib/util/async";
import type { Asked, Logins } from "./fromState";

/** Reports each replica on a failed node, and each front-end that rejects oneadmin's password. Gives up after five seconds. */
export async function refusals({ statefulSets, connect }: Logins): Promise<string[]> {
  const api = connect();
  const asked = statefulSets.map(async (one) => {
    const answer = api.then((connected) => isRefused(connected, one));
    const outages = api.then((connected) => listNodeOutages(connected, one));
    const [rejects, notes] = await Promise.all([inTime(answer, 5, false), inTime(outages, 5, [])]);
    return rejects ? [...notes, sentence(one)] : notes;
  });
  return (await Promise.all(asked)).flat();
}

async function listNodeOutages(api: Asked, { name, namespace }: Address): Promise<string[]> {
  return (await findReplicas(api, name, namespace))
    .filter(({ outage }) => outage?.cause === "nodeDown")
    .map((replica) => inOneLine(describeOutage(replica) ?? ""));
}

function sentence({ name }: Address): string {
  return (
    `OpenNebula on ${name} refuses this password: somebody has changed it there. ` +
    'The page docs/security/key-rotation.md says how to set it back, under "Reset a lost oneadmin password".'
  );
}

async function isRefused(api: Asked, address: Address): Promise<boolean> {
  try {
    const statefulSet = await api.find(address);
    if (statefulSet === undefined) return false;
    const pod = await commandingPod(api, statefulSet);
    if (!isReady((await api.find(pod)) ?? {})) return false;
    await api.exec(pod, "oned", ["oneuser", "show", "0"]);
    return false;
  } catch (error) {
    return error instanceof ApiError && /couldn't be authenticated/i.test(error.message);
  }
}
