import { getFieldChanges } from "../../../cli/lib/plan/frontEnd";
import type { PlanItemCode, PlanItem } from "../../../cli/lib/plan/item";
import type { StackPlan } from "../../../cli/lib/plan/plan";
import { isPortOpen } from "../cluster/connectivity";
import { readJsonPath } from "../kubernetes/kubectl";

/** The plan item codes that announce each effect that can be observed in the cluster. */
const codesByEffect: Readonly<Record<string, readonly PlanItemCode[]>> = {
  "another pod": ["StatefulSetReplaced", "FrontEndRestart", "FrontEndUpgrade"],
  "another StatefulSet": ["StatefulSetReplaced"],
  "another claim": ["PvcDeleted", "PvcReplaced", "VolumeChanged"],
  "another size": ["PvcExpanded"],
  "another Service": ["ServiceDeleted", "ServiceReplaced"],
  "another version": ["FrontEndUpgrade", "DeferredUpgrade"],
  fails: ["UpdateRejected"],
};

/** Returns true if the test client loses the API. No source range in the tests includes the client's address. */
function announcesDowntime(item: PlanItem): boolean {
  const ranges = getFieldChanges(item.steps[0], "spec.loadBalancerSourceRanges");
  const blocksClient = item.code === "ServiceChanged" && ranges.some(({ after }) => after);
  return item.code === "StatefulSetReplaced" || item.restart !== undefined || blocksClient;
}

/** Lists the effects that a plan announces. A rerun of the enrollment Job appears only in the plan's steps. */
export function listAnnouncedEffects(plan: StackPlan): string[] {
  const items = plan.sections.flatMap((section) => section.items);
  const rerunsEnrollment = plan.steps.some(
    ({ kind, name, operation }) =>
      kind === "Job" && name.endsWith("-hypervisors") && operation === "replace",
  );
  return [
    ...Object.keys(codesByEffect).filter((effect) =>
      items.some((item) => codesByEffect[effect]?.some((code) => code === item.code)),
    ),
    ...(items.some(announcesDowntime) ? ["away"] : []),
    ...(rerunsEnrollment ? ["another Job"] : []),
  ];
}

/** The UIDs, size and version of a front-end's objects, keyed by the effect that changes each value. */
export type ObjectIdentities = Readonly<Record<string, string>>;

/** Reads a front-end's current identities from the cluster. */
export async function readIdentities(name: string, namespace = name): Promise<ObjectIdentities> {
  const namespaceFlags = ["-n", namespace];
  const readUid = (...object: string[]): Promise<string> =>
    readJsonPath("{..metadata.uid}", ...namespaceFlags, ...object);
  const version = String.raw`{.metadata.labels.app\.kubernetes\.io/version}`;
  const pvc = ["pvc", `data-${name}-0`] as const;
  const job = ["-l", `app.kubernetes.io/component=enrolment,app.kubernetes.io/instance=${name}`];
  return {
    "another pod": await readUid("pod", `${name}-0`),
    "another StatefulSet": await readUid("statefulset", name),
    "another claim": await readUid(...pvc),
    "another size": await readJsonPath(
      "{.spec.resources.requests.storage}",
      ...namespaceFlags,
      ...pvc,
    ),
    "another Service": await readUid("service", name),
    "another Job": await readUid("job", ...job),
    "another version": await readJsonPath(version, ...namespaceFlags, "pod", `${name}-0`),
  };
}

/** Returns the front-end's load balancer IP address. */
export function readLoadBalancerIp(name: string): Promise<string> {
  return readJsonPath("{.status.loadBalancer.ingress[0].ip}", "service", name, "-n", name);
}

/** Returns the certificate of the generated CA of the only front-end in a namespace. */
export async function readCaCertificate(namespace: string): Promise<string> {
  const secrets = ["secrets", "-n", namespace, "--field-selector=type=kubernetes.io/tls"];
  return atob(await readJsonPath(String.raw`{.items[0].data.ca\.crt}`, ...secrets));
}

/** Polls the API continuously and measures the longest outage. */
export class ApiPoller {
  private longestOutageMs = 0;
  private isPolling = true;
  private readonly finished: Promise<void>;

  constructor(address: string, port = 2633) {
    this.finished = this.poll(address, port);
  }

  /** Stops polling and returns the longest outage in seconds. */
  async stop(): Promise<number> {
    this.isPolling = false;
    await this.finished;
    return this.longestOutageMs / 1000;
  }

  private async poll(address: string, port: number): Promise<void> {
    let last = performance.now();
    let isAvailable = true;
    // An update may end just after it has caused a lasting outage.
    while (this.isPolling || (!isAvailable && this.longestOutageMs < 3000)) {
      isAvailable = await isPortOpen(address, port, 1);
      const now = performance.now();
      this.longestOutageMs = Math.max(this.longestOutageMs, now - last);
      if (isAvailable) last = now;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
