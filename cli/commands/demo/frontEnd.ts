import { randomBytes } from "node:crypto";
import { getLibraryPath, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { readAdminPassword } from "../../lib/frontend/login";
import { listUnrelatedWorkloads } from "../../lib/frontend/workloads";
import type { ObjectRef, KubeApi } from "../../lib/kubernetes/client";
import { getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import type { Pod, StatefulSet } from "../../lib/kubernetes/kinds";
import { diagnosePod } from "../../lib/kubernetes/pods";
import type { ImageArgs } from "../../lib/temporary/image";
import { waitUntilGone } from "../../lib/temporary/namespace";
import { generateSshKeys, renderEphemeralSimulation } from "../../lib/temporary/simulation";
import { UsageError } from "../../lib/util/errors";
import { formatShortList } from "../../lib/util/format";
import { pollUntil } from "../../lib/util/timeouts";

export const namespace = "opennebula-demo";
const name = "opennebula";
const label = "opennebula-kubernetes/demo";
const pod: ObjectRef<"Pod"> = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
const namespaceRef: ObjectRef<"Namespace"> = {
  apiVersion: "v1",
  kind: "Namespace",
  name: namespace,
};
const script = getLibraryPath("simulation/cloud.rb");

export class DemoFrontEnd {
  constructor(
    readonly api: KubeApi,
    private readonly log: (text: string) => void,
  ) {}

  /** Rejects a version or image that differs from the deployed demo's. */
  async checkSameRelease(requested: ReturnType<typeof getDeployedRelease>): Promise<void> {
    const found = await this.findStatefulSet();
    const deployed = getDeployedRelease(found);
    const differs = (["version", "image"] as const).some(
      (key) => requested[key] !== undefined && requested[key] !== deployed[key],
    );
    if (found === undefined || !differs) return;
    throw new UsageError(
      "DemoExists",
      `The demo already runs OpenNebula ${deployed.version ?? ""} from the image ${deployed.image ?? ""}. To change that, first run ${commandName} demo --delete.`,
    );
  }

  /** Deploys the front-end unless it exists, and returns oneadmin's password. */
  async deploy(version: string, image: () => Promise<ImageArgs>): Promise<string> {
    const found = await this.findStatefulSet();
    if (found !== undefined) return readAdminPassword(this.api, found);
    const imageArgs = await image();
    const oneadminPassword = randomBytes(9).toString("base64url");
    const disabled = { enabled: false };
    const objects = await renderEphemeralSimulation(name, {
      version,
      namespace,
      ...imageArgs,
      labels: { [label]: "yes" },
      services: { hem: disabled, guacd: disabled, onegate: disabled },
      credentials: { oneadminPassword, ...generateSshKeys() },
    });
    for (const object of objects) await this.api.apply(object);
    return oneadminPassword;
  }

  /** Waits until oned and Sunstone have started, and prints what delays them. */
  async waitUntilStarted(seconds: number): Promise<ObjectRef> {
    // The kubelet alternates between two messages for one failure, so print each only once.
    const printed = new Set([""]);
    const isStarted = await pollUntil(seconds, 500, async () => {
      // Ignore a failed request, because a busy API server may time out. The next poll retries.
      const found = await this.api.find(pod).catch(() => undefined);
      if (hasStarted(found, "oned") && hasStarted(found, "fireedge")) return true;
      const reason = describeWaitReason(found);
      if (!printed.has(reason)) this.log(reason);
      printed.add(reason);
      return false;
    });
    if (isStarted) return pod;
    const command = shell`kubectl describe pod -n ${namespace} ${pod.name}`;
    throw new Error(`Sunstone didn't start within ${seconds} s. Run ${command} to see why.`);
  }

  /** Creates the simulated hosts, VMs and related objects, and returns the host and VM counts. */
  async populate(): Promise<{ readonly hosts: string; readonly vms: string }> {
    const output = await this.api.output(pod, "oned", ["ruby", script]);
    const [hosts = "", vms = ""] = output.trim().split(" ");
    return { hosts, vms };
  }

  /** Rejects the deletion if the namespace has other workloads. */
  async checkNoOtherWorkloads(): Promise<void> {
    const others = await listUnrelatedWorkloads(this.api, namespace, [name]);
    if (others.length === 0) return;
    throw new UsageError(
      "NamespaceShared",
      `The namespace ${namespace} also has ${formatShortList(others)}, which the demo didn't create. Move or delete that first.`,
    );
  }

  /** Deletes the demo's namespace and waits until it has terminated. Returns false if there is no demo. */
  async remove(seconds: number): Promise<boolean> {
    if (!(await this.namespaceExists())) return false;
    await this.checkNoOtherWorkloads();
    await this.api.remove(namespaceRef);
    if (await waitUntilGone(this.api, namespace, seconds)) return true;
    throw new Error(`The namespace ${namespace} is still terminating after ${seconds} s.`);
  }

  private async findStatefulSet(): Promise<StatefulSet | undefined> {
    const statefulSet = { ...pod, apiVersion: "apps/v1", kind: "StatefulSet", name } as const;
    return (await this.namespaceExists()) ? this.api.find(statefulSet) : undefined;
  }

  private async namespaceExists(): Promise<boolean> {
    const found = await this.api.find(namespaceRef);
    if (found === undefined) return false;
    if (found.metadata?.labels?.[label] === undefined) {
      throw new UsageError(
        "NamespaceNotManaged",
        `The namespace ${namespace} already exists, and the demo didn't create it. Delete it, or choose another cluster with --context.`,
      );
    }
    if (found.status?.phase === "Terminating") {
      throw new UsageError(
        "NamespaceTerminating",
        "The previous demo is still terminating. Try again in a few seconds.",
      );
    }
    return true;
  }
}

function hasStarted(found: Pod | undefined, container: string): boolean {
  const states = found?.status?.containerStatuses ?? [];
  return states.find((status) => status.name === container)?.started === true;
}

/** Returns why a pod isn't running yet, or "" if it is starting normally. */
function describeWaitReason(found: Pod | undefined): string {
  const problem = diagnosePod(found);
  if (problem?.container !== undefined) return `${problem.container}: ${problem.text}`;
  return problem?.state === "unplaced" ? `The pod is pending: ${problem.text}` : "";
}
