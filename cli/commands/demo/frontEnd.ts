import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parse";
import { passwordOf } from "../../lib/frontend/adminPassword";
import { foreignIn } from "../../lib/frontend/foreignWorkloads";
import type { Address, Api } from "../../lib/kubernetes/client";
import { releaseOf } from "../../lib/kubernetes/frontEndLabels";
import { problemOf } from "../../lib/kubernetes/podStatus";
import type { ImageArgs } from "../../lib/simulation/frontEndImage";
import { newKeys, simulatedFrontEnd } from "../../lib/simulation/manifests";
import { Failure } from "../../lib/util/errors";
import { type JsonObject, objectsAt, textAt, valueAt } from "../../lib/util/json";
import { enumeratedBriefly } from "../../lib/util/text";

/** Namespace of all that the demo makes. */
export const namespace = "opennebula-demo";
const name = "opennebula";
const label = "opennebula-kubernetes/demo";
const pod: Address = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
const place: Address = {
  apiVersion: "v1",
  kind: "Namespace",
  name: namespace,
};
const script = "/usr/local/lib/opennebula-kubernetes/simulation/cloud.rb";

/** The demo's front-end in a cluster. */
export class DemoFrontEnd {
  constructor(
    readonly api: Api,
    private readonly say: (text: string) => void,
  ) {}

  /** Refuses a version or an image that the demo which is there doesn't have. */
  async refuseOther(wanted: ReturnType<typeof releaseOf>): Promise<void> {
    const found = await this.findSet();
    const there = releaseOf(found);
    const isOther = (["version", "image"] as const).some(
      (key) => wanted[key] !== undefined && wanted[key] !== there[key],
    );
    if (found === undefined || !isOther) return;
    throw new Failure(
      `The demo is there already, with OpenNebula ${there.version ?? ""} in the image ${there.image ?? ""}; for another one, first run ${commandName} demo --delete.`,
    );
  }

  /** Deploys it, unless it is there, and returns the password of oneadmin. */
  async deploy(version: string, image: () => Promise<ImageArgs>): Promise<string> {
    const found = await this.findSet();
    if (found !== undefined) return passwordOf(this.api, found);
    const chosen = await image();
    const oneadminPassword = randomBytes(9).toString("base64url");
    const off = { enabled: false };
    const objects = await simulatedFrontEnd(name, {
      version,
      namespace,
      ...chosen,
      labels: { [label]: "yes" },
      services: { hem: off, guacd: off, onegate: off },
      credentials: { oneadminPassword, ...newKeys() },
    });
    for (const object of objects) await this.api.apply(object);
    return oneadminPassword;
  }

  /** Waits until Sunstone answers, and prints the reason for waiting. */
  async started(seconds: number): Promise<Address> {
    const end = Date.now() + seconds * 1000;
    // The kubelet tells the same failure in turns in two ways.
    const told = new Set([""]);
    while (Date.now() < end) {
      // A busy API server misses an answer now and then.
      const found = await this.api.find(pod).catch(() => undefined);
      if (hasStarted(found, "oned") && hasStarted(found, "fireedge")) return pod;
      const reason = waitingFor(found);
      if (!told.has(reason)) this.say(reason);
      told.add(reason);
      await sleep(500);
    }
    const command = shell`kubectl describe pod -n ${namespace} ${pod.name}`;
    throw new Error(`Sunstone isn't up after ${seconds} s; ${command} says why.`);
  }

  /** Makes hypervisors, machines and what belongs to them, and returns how many. */
  async fill(): Promise<{ readonly hosts: string; readonly machines: string }> {
    const output = await this.api.output(pod, "oned", ["ruby", script]);
    const [hosts = "", machines = ""] = output.trim().split(" ");
    return { hosts, machines };
  }

  /** Refuses to delete a namespace in which others have something by now. */
  async refuseShared(): Promise<void> {
    const others = await foreignIn(this.api, namespace, [name]);
    if (others.length === 0) return;
    throw new Failure(
      `The demo's namespace ${namespace} also has ${enumeratedBriefly(others)}, which the demo didn't make; move that away first.`,
    );
  }

  /** Deletes all of it, and waits until it is gone; false if there is none. */
  async remove(seconds: number): Promise<boolean> {
    if (!(await this.isThere())) return false;
    await this.refuseShared();
    await this.api.remove(place);
    const end = Date.now() + seconds * 1000;
    while (Date.now() < end) {
      if ((await this.api.find(place)) === undefined) return true;
      await sleep(500);
    }
    throw new Error(`The namespace ${namespace} is still being deleted after ${seconds} s.`);
  }

  private async findSet(): Promise<JsonObject | undefined> {
    const statefulSet = { ...pod, apiVersion: "apps/v1", kind: "StatefulSet", name };
    return (await this.isThere()) ? this.api.find(statefulSet) : undefined;
  }

  private async isThere(): Promise<boolean> {
    const found = await this.api.find(place);
    if (found === undefined) return false;
    if (valueAt(found, "metadata", "labels", label) === undefined) {
      throw new Failure(
        `The cluster has a namespace ${namespace} that this command didn't make; rename or delete it, or choose another cluster with --context.`,
      );
    }
    if (textAt(found, "status", "phase") === "Terminating") {
      throw new Failure(`The last demo is still being deleted; try again in some seconds.`);
    }
    return true;
  }
}

function hasStarted(found: JsonObject | undefined, container: string): boolean {
  const states = objectsAt(found, "status", "containerStatuses");
  return states.find((one) => one["name"] === container)?.["started"] === true;
}

/** Reason why a pod doesn't run yet, in a sentence; "" if it only takes its time. */
function waitingFor(found: JsonObject | undefined): string {
  const problem = problemOf(found);
  if (problem?.container !== undefined) return `${problem.container}: ${problem.text}`;
  return problem?.state === "unplaced" ? `The pod waits: ${problem.text}` : "";
}
