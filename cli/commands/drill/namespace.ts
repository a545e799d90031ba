import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import * as v from "valibot";
import type { KubeApi } from "../../lib/kubernetes/client";
import type { Namespace } from "../../lib/kubernetes/kinds";
import { getAnnotation, hasLabels } from "../../lib/kubernetes/objects";
import type { Log } from "../../lib/kubernetes/streams";
import { isProcessAlive } from "../../lib/pulumi/cli/subprocess";
import { getErrorMessage } from "../../lib/util/errors";
import { tryParseJson } from "../../lib/util/json";
import { matchShape } from "../../lib/util/shape";
import type { SecondSite } from "./secondSite";

/** The label with the namespace of the front-end that a failover would deploy. */
export const siteLabel = "opennebula-kubernetes/drill-of";
const stateAnnotation = "opennebula-kubernetes/drill";

/** The annotation's value. `renewed` is in epoch milliseconds. */
const stateShape = v.partial(
  v.object({ host: v.string(), pid: v.number(), renewed: v.number(), hasVms: v.boolean() }),
);
type DrillState = v.InferOutput<typeof stateShape>;

/** A drill whose namespace hasn't been renewed for this long was killed. */
const expirySeconds = 120;
const renewalSeconds = 20;

function getLabels({ name, namespace }: SecondSite): Record<string, string> {
  return { [siteLabel]: namespace, "opennebula-kubernetes/drill-name": name };
}

/** The namespace of a running drill. Its annotation tells later commands whether the drill is alive and has VMs. */
export class DrillNamespace {
  readonly name: string;
  private hasVms = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly api: Pick<KubeApi, "apply" | "find">,
    private readonly site: SecondSite,
  ) {
    this.name = `${site.name.slice(0, 40)}-drill-${randomBytes(4).toString("hex")}`;
  }

  /** Creates the namespace, and records periodically that the drill is running, until `stopRenewing`. */
  async create(log: Log): Promise<void> {
    await this.apply();
    this.timer = setInterval(() => {
      this.renew().catch((error: unknown) => {
        log(`Namespace ${this.name} can't be updated: ${getErrorMessage(error)}`);
      });
    }, renewalSeconds * 1000).unref();
  }

  stopRenewing(): void {
    clearInterval(this.timer);
  }

  /** Updates the annotation, unless `drill --delete` has deleted the namespace, which must not be created again. */
  private async renew(): Promise<void> {
    const found = await this.api.find({ apiVersion: "v1", kind: "Namespace", name: this.name });
    if (found !== undefined) await this.apply();
  }

  private apply(): Promise<void> {
    const { name, hasVms } = this;
    const labels = { ...getLabels(this.site), "pod-security.kubernetes.io/enforce": "restricted" };
    const state: DrillState = { host: hostname(), pid: process.pid, renewed: Date.now(), hasVms };
    const metadata = { name, labels, annotations: { [stateAnnotation]: JSON.stringify(state) } };
    return this.api.apply({ apiVersion: "v1", kind: "Namespace", metadata });
  }

  /** Records that VMs may exist from now on. The namespace is then deleted only after its VMs. */
  announceVms(): Promise<void> {
    this.hasVms = true;
    return this.renew();
  }
}

/** Lists the namespaces of a second site's drills. */
export async function listDrillNamespaces(
  api: Pick<KubeApi, "list">,
  site: SecondSite,
): Promise<Namespace[]> {
  return (await api.list("v1", "Namespace")).filter((object) => hasLabels(object, getLabels(site)));
}

/** Returns no fields if the annotation is missing or damaged, so that the drill can still be removed. */
function readState(namespace: Namespace): DrillState {
  const state = tryParseJson(getAnnotation(namespace, stateAnnotation) ?? "");
  return matchShape(stateShape, state) ?? {};
}

export function mayHaveVms(namespace: Namespace): boolean {
  return readState(namespace).hasVms !== false;
}

/** Returns true if the command that created a drill's namespace is still running. */
export function isDrillRunning(namespace: Namespace, now = Date.now()): boolean {
  const { host, pid, renewed } = readState(namespace);
  if (renewed === undefined || now - renewed >= expirySeconds * 1000) return false;
  return host !== hostname() || isProcessAlive(Number(pid));
}
