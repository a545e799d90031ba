import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { CodedError, libraryDirectory, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import type { FrontEndPod } from "../../lib/frontend/replicas";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getLabel, isTerminating } from "../../lib/kubernetes/objects";
import type { Log } from "../../lib/kubernetes/streams";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import { buildCliArguments } from "../../lib/pulumi/cli/subprocess";
import { cleanUpSiteRestore } from "../../lib/siteRestore/job";
import { deleteCloneNamespace, waitUntilGone } from "../../lib/temporary/namespace";
import { getErrorMessage } from "../../lib/util/errors";
import { getProjectDirectory } from "./frontEnd";
import { mayHaveVms, siteLabel } from "./namespace";
import { isDeployed } from "./secondSite";

/** The name under which the site restore marks the drill's VMs, images and networks. */
export const isolationName = "drill";

const leaveCommand = ["ruby", `${libraryDirectory}/caretaker.rb`, "leave"];
export const datastoresCommand = ["ruby", `${libraryDirectory}/drill/datastores.rb`];

export function getDrillFrontEnd(name: string, namespace: string): FrontEndPod {
  return { name, namespace, pod: { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace } };
}

/**
 * Removes a drill's VMs, monitoring agents, namespace, volumes and temporary project. Several commands may remove the
 * same drill concurrently.
 *
 * @throws CodedError if VMs may remain. The namespace is then kept, because only its front-end knows the VMs.
 */
export async function removeDrill(api: KubeApi, frontEnd: FrontEndPod, log: Log): Promise<void> {
  const { namespace } = frontEnd;
  const ref = { apiVersion: "v1", kind: "Namespace", name: namespace } as const;
  const findActive = async () => {
    const found = await api.find(ref);
    return found === undefined || isTerminating(found) ? undefined : found;
  };
  try {
    const active = await findActive();
    if (active !== undefined) {
      log(`Removing the drill in namespace ${namespace}.`);
      if (mayHaveVms(active)) {
        await deleteVms(api, frontEnd, log).catch(async (error: unknown) => {
          if ((await findActive()) !== undefined) throw describeRemainingVms(namespace, error);
        });
      }
      // After a failover, the agents on the hosts are those of production, with the same host IDs.
      const site = { ...frontEnd, namespace: getLabel(active, siteLabel) ?? "" };
      if (!(await isDeployed(api, site))) await stopMonitoring(api, frontEnd, log);
      for (const warning of await deleteCloneNamespace(api, ref)) log(warning);
    }
    // The next drill or a failover may need the same load balancer address.
    if (!(await waitUntilGone(api, namespace, 600))) {
      const command = shell`kubectl describe namespace ${namespace}`;
      const message = `Namespace ${namespace} is still terminating after 10 minutes. Run ${command} for the reason.`;
      throw new CodedError("DrillNotRemoved", message);
    }
  } finally {
    rmSync(getProjectDirectory(namespace), { recursive: true, force: true });
  }
}

/** Deletes the drill's VMs. Tries three times, because a busy oned can drop a connection. */
async function deleteVms(
  api: KubeApi,
  frontEnd: FrontEndPod,
  log: Log,
  attempts = 3,
): Promise<void> {
  try {
    await cleanUpSiteRestore(api, frontEnd, isolationName);
    await api.output(frontEnd.pod, "sshd", [...datastoresCommand, "clear-hosts"]);
  } catch (error) {
    if (attempts === 1) throw error;
    log(`Deleting the drill's VMs failed, and is retried: ${getErrorMessage(error)}`);
    await sleep(5000);
    await deleteVms(api, frontEnd, log, attempts - 1);
  }
}

function describeRemainingVms(namespace: string, cause: unknown): CodedError {
  return new CodedError(
    "DrillNotRemoved",
    `The drill's VMs may still be running, because deleting them failed: ${getErrorMessage(cause)}\nNamespace ${namespace} was kept. Fix the cause, then run ${commandName} drill --delete. If the host is gone for good, delete the namespace.`,
    { cause },
  );
}

/** Stops OpenNebula's agents on the hosts now, and again when the pod terminates, because oned may restart them. */
async function stopMonitoring(api: KubeApi, { pod }: FrontEndPod, log: Log): Promise<void> {
  try {
    const warnings = await api.output(pod, "sshd", leaveCommand);
    if (warnings.trim() !== "") log(warnings.trim());
    await api.output(pod, "sshd", [...leaveCommand, "--later"]);
  } catch (error) {
    log(
      `The front-end isn't running (${getErrorMessage(error)}). If it has enrolled the hosts, run \`sudo pkill -f monitord-client\` on each.`,
    );
  }
}

/**
 * Starts a detached process that removes the drill if this process is killed. The detached process notices the kill
 * because its stdin closes. Returns a function that stops the detached process.
 */
export function startRemovalWatcher(
  namespace: string,
  stackArgs: readonly string[],
  { cwd, env }: ExecOptions,
  onError: (error: Error) => void,
): () => void {
  const args = buildCliArguments("drill", ...stackArgs, `--delete-after-exit=${namespace}`);
  const child = spawn(process.execPath, args, {
    cwd,
    env,
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  child.on("error", onError);
  return () => child.kill();
}

/** Waits until the process that started this one with `startRemovalWatcher` has exited. */
export async function waitForParentExit(): Promise<void> {
  await once(process.stdin.resume(), "end");
}
