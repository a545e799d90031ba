import { changesBelow } from "../../cli/lib/plan/frontEndChange";
import type { Plan } from "../../cli/lib/plan/plan";
import type { PlanItemCode, Sentence } from "../../cli/lib/plan/planItem";
import { read } from "./kubectl";
import { answers } from "./reachability";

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
function announcesDowntime(item: Sentence): boolean {
  const ranges = changesBelow(item.about[0], "spec.loadBalancerSourceRanges");
  const blocksClient = item.code === "ServiceChanged" && ranges.some(({ after }) => after);
  return item.code === "StatefulSetReplaced" || item.restart !== undefined || blocksClient;
}

/** Lists the effects that a plan announces. A rerun of the enrollment Job appears only in the plan's steps. */
export function promised(plan: Plan): string[] {
  const items = plan.chapters.flatMap((section) => section.sentences);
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
export type Identities = Readonly<Record<string, string>>;

/** Reads a front-end's current identities from the cluster. */
export async function identitiesOf(name: string, namespace = name): Promise<Identities> {
  const namespaceFlags = ["-n", namespace];
  const readUid = (...object: string[]): Promise<string> =>
    read("{..metadata.uid}", ...namespaceFlags, ...object);
  const version = String.raw`{.metadata.labels.app\.kubernetes\.io/version}`;
  const pvc = ["pvc", `data-${name}-0`] as const;
  const job = ["-l", `app.kubernetes.io/component=enrolment,app.kubernetes.io/instance=${name}`];
  return {
    "another pod": await readUid("pod", `${name}-0`),
    "another StatefulSet": await readUid("statefulset", name),
    "another claim": await readUid(...pvc),
    "another size": await read("{.spec.resources.requests.storage}", ...namespaceFlags, ...pvc),
    "another Service": await readUid("service", name),
    "another Job": await readUid("job", ...job),
    "another version": await read(version, ...namespaceFlags, "pod", `${name}-0`),
  };
}

/** Returns the front-end's load balancer IP address. */
export function addressOf(name: string): Promise<string> {
  return read("{.status.loadBalancer.ingress[0].ip}", "service", name, "-n", name);
}

/** Polls the API continuously and measures the longest outage. */
export class Client {
  private longest = 0;
  private asking = true;
  private readonly ended: Promise<void>;

  constructor(address: string, port = 2633) {
    this.ended = this.ask(address, port);
  }

  /** Stops polling and returns the longest outage in seconds. */
  async stop(): Promise<number> {
    this.asking = false;
    await this.ended;
    return this.longest / 1000;
  }

  private async ask(address: string, port: number): Promise<void> {
    let last = performance.now();
    while (this.asking) {
      const isAvailable = await answers(address, port, 1);
      const now = performance.now();
      this.longest = Math.max(this.longest, now - last);
      if (isAvailable) last = now;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
