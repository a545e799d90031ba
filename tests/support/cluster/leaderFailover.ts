import { forceDeletePod, execInPod, type ContainerRef, tryExecInPod } from "../kubernetes/kubectl";
import { eventually } from "../util/eventually";
import { runCommand, runForOutput } from "../util/runCommand";
import { waitForLeaderPod } from "./replicaSettings";
import type { Writers } from "./writers";

/** A fault that takes down the leader pod. */
export interface LeaderFault {
  readonly name: string;
  /** Injects the fault. Returns a function that repairs it, unless the pod recovers on its own. */
  readonly inject: (pod: ContainerRef) => Promise<(() => Promise<void>) | undefined>;
}

/** Lists the available faults. The kubelet fault requires a kubelet on this machine. */
export async function listLeaderFaults(): Promise<readonly LeaderFault[]> {
  const { stdout } = await runCommand("pgrep", ["-x", "kubelet"]);
  const kubelet = stdout.trim();
  return kubelet === "" ? portableFaults : [...portableFaults, buildFrozenKubeletFault(kubelet)];
}

export const forceDeletionFault: LeaderFault = {
  name: "the leader pod is force-deleted",
  inject: (pod) => forceDeletePod(pod).then(() => undefined),
};

const portableFaults: readonly LeaderFault[] = [
  forceDeletionFault,
  {
    name: "the leader's oned is killed",
    inject: async (pod) => {
      await execInPod(pod, "pkill -KILL -x oned");
      return undefined;
    },
  },
  {
    name: "the leader's oned is frozen",
    inject: async (pod) => {
      await execInPod(pod, "pkill -STOP -x oned");
      return async () => {
        await execInPod(pod, "pkill -CONT -x oned");
      };
    },
  },
  { name: "the leader is partitioned", inject: partitionPod },
];

/**
 * Drops all of a pod's traffic, and returns a function that ends the partition. Needs root, and nodes that run on this
 * machine. A NetworkPolicy wouldn't do, because it spares the connections that the replicas keep open.
 */
export async function partitionPod(pod: ContainerRef): Promise<() => Promise<void>> {
  const pid = await findProcessInPodNetwork(pod);
  const runNft = async (script: string): Promise<void> => {
    await runForOutput("nsenter", ["--target", pid, "--net", "nft", script]);
  };
  const chains = [
    `chain input { type filter hook input priority 0; iifname != "lo" drop; };`,
    `chain output { type filter hook postrouting priority 0; oifname != "lo" drop; };`,
  ];
  await runNft(`table inet partition { ${chains.join(" ")} }`);
  return () => runNft("delete table inet partition");
}

/** Returns the local PID of a process in a pod's network namespace. Throws unless the pod has its own, on this machine. */
async function findProcessInPodNetwork(pod: ContainerRef): Promise<string> {
  const script = "cat /proc/sys/kernel/random/boot_id; stat -L -c %i /proc/self/ns/net";
  const [bootId, inode = ""] = (await execInPod(pod, script)).split("\n");
  const [ownBootId, ownInode] = (await runForOutput("bash", ["-c", script])).split("\n");
  if (bootId !== ownBootId || inode === ownInode) {
    throw new Error(
      `Pod ${pod.pod} can't be partitioned. Run it on a node of this machine, without hostNetwork.`,
    );
  }
  const pids = await runForOutput("lsns", ["--noheadings", "--output", "PID", inode]);
  return pids.trim().split("\n")[0] ?? "";
}

/** Deletes the pod while the kubelet is frozen, so its containers keep running. */
function buildFrozenKubeletFault(kubelet: string): LeaderFault {
  return {
    name: "the leader pod is deleted while the kubelet is frozen",
    inject: async (pod) => {
      const resume = async (): Promise<void> => {
        await runCommand("kill", ["-CONT", kubelet]);
      };
      await runCommand("kill", ["-STOP", kubelet]);
      await forceDeletePod(pod).catch(async (error: unknown) => {
        await resume();
        throw error;
      });
      return resume;
    },
  };
}

/** The durations of a failover, in seconds since the fault. */
export interface FailoverTimes {
  /** Until the Service routes to another pod. */
  readonly leader: number;
  /** The longest interval without an acknowledged write. */
  readonly writes: number;
  /** Until the old leader is a follower. If the fault needs a repair, this is measured from the repair. */
  readonly follower: number;
  /** Until the old leader has caught up and is ready, measured like `follower`. */
  readonly ready: number;
}

/** Exits when oned is a follower. It polls inside the pod, because repeated kubectl calls would skew the timing. */
const waitUntilFollower = `
  export HOME=/var/lib/one LIBRARY=/usr/local/lib/opennebula-kubernetes
  . $LIBRARY/load raft/status
  until read -r state _ < <(get_raft_status 127.0.0.1:2633) && ((state == FOLLOWER)); do sleep 0.2; done`;

/** Exits when the pod has caught up with the leader. */
const waitUntilCaughtUp = "until healthy member; do sleep 0.5; done";

const secondsSince = (time: number): number => (Date.now() - time) / 1000;

/** The Raft cluster of a front-end with several replicas. */
export class RaftCluster {
  constructor(private readonly frontEnd: { readonly namespace: string; readonly name: string }) {}

  private getContainerRef(pod: string): ContainerRef {
    return { namespace: this.frontEnd.namespace, pod, container: "oned" };
  }

  /** Waits for a leader. Polls slowly, because each poll takes CPU time from the election. */
  private waitForLeader(oldLeader?: string): Promise<string> {
    return waitForLeaderPod(this.frontEnd, oldLeader, 250);
  }

  /** Retries a script in a pod until it succeeds. The pod may not exist yet, or may be replaced meanwhile. */
  private waitForScript(description: string, pod: string, script: string): Promise<void> {
    const succeeds = async (): Promise<boolean> =>
      (await tryExecInPod(this.getContainerRef(pod), script)).code === 0;
    return eventually(description, succeeds, 180, 300);
  }

  /** Injects a fault into the leader, and waits until a new leader accepts writes and the old one has rejoined. */
  async failLeader({ inject }: LeaderFault, writers: Writers): Promise<FailoverTimes> {
    const oldLeader = await this.waitForLeader();
    const faultTime = Date.now();
    const repair = await inject(this.getContainerRef(oldLeader));
    // Repair the fault even if no leader is elected, because a frozen process would block the following tests.
    let repairTime = faultTime;
    const failover = await this.measureFailover(oldLeader, writers, faultTime).finally(async () => {
      if (repair !== undefined) repairTime = Date.now();
      await repair?.();
    });
    await this.waitForScript(`${oldLeader} follows`, oldLeader, waitUntilFollower);
    const follower = secondsSince(repairTime);
    await this.waitForScript(`${oldLeader} has caught up`, oldLeader, waitUntilCaughtUp);
    return { ...failover, follower, ready: secondsSince(repairTime) };
  }

  private async measureFailover(
    oldLeader: string,
    writers: Writers,
    faultTime: number,
  ): Promise<Pick<FailoverTimes, "leader" | "writes">> {
    await this.waitForLeader(oldLeader);
    const leader = secondsSince(faultTime);
    await writers.advance(1);
    return { leader, writes: Math.max(0, ...writers.listPausesSince(faultTime)) };
  }

  /** Returns a checksum of the user table of each replica. */
  readUserChecksums(replicas: number): Promise<string[]> {
    const query = "SELECT oid, name, body FROM user_pool ORDER BY oid";
    return this.queryReplicas(replicas, query, "sha256sum");
  }

  /** Runs a query in each replica's SQLite database, and pipes the rows through a command. */
  queryReplicas(replicas: number, query: string, filter = "cat"): Promise<string[]> {
    const pods = Array.from(
      { length: replicas },
      (_, ordinal) => `${this.frontEnd.name}-${ordinal}`,
    );
    const script = `sqlite3 -cmd '.timeout 30000' /var/lib/one/one.db "${query}" | ${filter}`;
    return Promise.all(pods.map((pod) => execInPod(this.getContainerRef(pod), script)));
  }
}
