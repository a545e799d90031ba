import type { Pod } from "../../../image/support/pod";
import { Cloud } from "../../histories/cloud";

/** The environment variables that replace a front-end's drivers with simulated ones. */
export const simulation = { OPENNEBULA_SIMULATION: "yes" };

/** The state of the simulated hypervisors. A real hypervisor keeps its state when the front-end's volume is lost. */
export const hostState = "data/home/datastores/.simulation";

/** Returns the cloud of a pod that runs with `simulation`. */
export async function getSimulatedCloud(pod: Pod): Promise<Cloud> {
  const asOneadmin = "setpriv --reuid=9869 --regid=9869 --clear-groups bash -euo pipefail -s";
  const run = async (script: string): Promise<string> =>
    (await pod.asRoot(`cd /pod/${hostState} && ${asOneadmin}`, script)).trim();
  const check = async (): Promise<string> => (await pod.run("check")).stdout;
  return new Cloud({ address: await pod.address(), password: pod.password, run, check });
}
