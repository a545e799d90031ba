import type { Plan } from "../../cli/lib/plan/plan";
import { read } from "./kubectl";
import { answers } from "./reachability";

/** By what a change does to a front-end, as far as both a plan and the cluster tell: how the plan says so. */
const sentences: Readonly<Record<string, RegExp>> = {
  "another pod": /StatefulSet \S+ is deleted and created again|The front-end restarts/,
  "another StatefulSet": /StatefulSet \S+ is deleted and created again/,
  "another claim": /The claim \S+ is (deleted|replaced)|changes from the volume/,
  "another size": /The claim \S+ grows/,
  "another Service": /The Service \S+ is deleted/,
  "another version": /with OpenNebula \S+ instead of/,
  fails: /The update will fail/,
  // A client got no answer for a while. It has an address of its own, which no range of the tests holds.
  away: /StatefulSet \S+ is deleted and created again|API\b.* and SSH are down|lets in only/,
};

/** What a plan says. That the Job of the enrolment runs again is only among its steps. */
export function promised({ chapters, steps }: Plan): string[] {
  const text = chapters.flatMap((chapter) => chapter.sentences.map((one) => one.text)).join("\n");
  const isEnrolled = steps.some(
    ({ kind, name, operation }) =>
      kind === "Job" && name.endsWith("-hypervisors") && operation === "replace",
  );
  const said = Object.keys(sentences).filter((what) => sentences[what]?.test(text));
  return isEnrolled ? [...said, "another Job"] : said;
}

/** The identities of a front-end's objects, and what else tells one state of it from another. */
export type Identities = Readonly<Record<string, string>>;

/** The identities as the cluster has them now. */
export async function identitiesOf(name: string, namespace = name): Promise<Identities> {
  const place = ["-n", namespace];
  const uid = (...object: string[]): Promise<string> =>
    read("{..metadata.uid}", ...place, ...object);
  const version = String.raw`{.metadata.labels.app\.kubernetes\.io/version}`;
  const claim = ["pvc", `data-${name}-0`] as const;
  const job = ["-l", `app.kubernetes.io/component=enrolment,app.kubernetes.io/instance=${name}`];
  return {
    "another pod": await uid("pod", `${name}-0`),
    "another StatefulSet": await uid("statefulset", name),
    "another claim": await uid(...claim),
    "another size": await read("{.spec.resources.requests.storage}", ...place, ...claim),
    "another Service": await uid("service", name),
    "another Job": await uid("job", ...job),
    "another version": await read(version, ...place, "pod", `${name}-0`),
  };
}

/** The address that a balancer gave to the front-end. */
export function addressOf(name: string): Promise<string> {
  return read("{.status.loadBalancer.ingress[0].ip}", "service", name, "-n", name);
}

/** A client that asks for the API all the while, and knows how long it got no answer at a time. */
export class Client {
  private longest = 0;
  private asking = true;
  private readonly ended: Promise<void>;

  constructor(address: string, port = 2633) {
    this.ended = this.ask(address, port);
  }

  /** Stops asking; tells the longest time without an answer, in seconds. */
  async stop(): Promise<number> {
    this.asking = false;
    await this.ended;
    return this.longest / 1000;
  }

  private async ask(address: string, port: number): Promise<void> {
    let last = performance.now();
    while (this.asking) {
      const isThere = await answers(address, port, 1);
      const now = performance.now();
      this.longest = Math.max(this.longest, now - last);
      if (isThere) last = now;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}
