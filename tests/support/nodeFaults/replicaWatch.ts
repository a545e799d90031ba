import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { isDeepStrictEqual } from "node:util";
import { requireInitialized } from "../mocha/requireInitialized";
import { eventually } from "../util/eventually";
import type { Timeline } from "./timeline";

/** What Kubernetes says about a replica's pod. */
export interface Replica {
  readonly name: string;
  readonly node: string;
  readonly address: string;
  readonly leads: boolean;
  readonly ready: boolean;
}

const fields = [
  "{.metadata.name}",
  "{.spec.nodeName}",
  "{.status.podIP}",
  "{.metadata.labels.opennebula-kubernetes/leader}",
  "{.status.conditions[?(@.type=='Ready')].status}",
  "{.metadata.deletionTimestamp}",
];

/** Follows the pods of a front-end with one kubectl process, so that looking at them takes no CPU from a failover. */
export class ReplicaWatch {
  private readonly replicas = new Map<string, Replica>();
  private readonly abort = new AbortController();

  constructor(
    private readonly namespace: string,
    private readonly timeline: Timeline,
  ) {
    this.watch();
  }

  /** The replicas in the order of their ordinals. */
  get all(): Replica[] {
    return [...this.replicas.values()].sort((one, other) => one.name.localeCompare(other.name));
  }

  /** Returns the current state of a replica. */
  get(name: string): Replica {
    return requireInitialized(this.replicas.get(name));
  }

  /** Waits until exactly one pod, which is none of the excluded ones, has the leader label. */
  async waitForLeader(excluded: readonly string[] = [], seconds = 120): Promise<Replica> {
    const findLeaders = (): Replica[] => this.all.filter(({ leads }) => leads);
    const isLed = (): Promise<boolean> => {
      const [leader, ...more] = findLeaders();
      return Promise.resolve(
        leader !== undefined && more.length === 0 && !excluded.includes(leader.name),
      );
    };
    await eventually("exactly one available pod has the leader label", isLed, seconds, 50);
    return requireInitialized(findLeaders()[0]);
  }

  stop(): void {
    this.abort.abort();
  }

  private watch(): void {
    const pods = ["pods", "-n", this.namespace, "-l", "statefulset.kubernetes.io/pod-name"];
    const output = ["-o", `jsonpath=${fields.join(",")}{"\\n"}`];
    const child = spawn("kubectl", ["get", "--watch", ...pods, ...output], {
      stdio: ["ignore", "pipe", "ignore"],
      signal: this.abort.signal,
    });
    createInterface(child.stdout).on("line", (line) => {
      const [name = "", node = "", address = "", label, ready, deleted] = line.split(",");
      if (!/^one-\d$/.test(name)) return;
      const isReady = ready === "True" && deleted === "";
      const replica = { name, node, address, leads: label === "true", ready: isReady };
      if (!isDeepStrictEqual(replica, this.replicas.get(name))) {
        this.timeline.record("kubernetes", JSON.stringify(replica));
      }
      this.replicas.set(name, replica);
    });
    // The API server ends every watch after a while.
    child.on("error", () => undefined);
    child.on("close", () => {
      if (!this.abort.signal.aborted) this.watch();
    });
  }
}
