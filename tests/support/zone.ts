import { runCommand } from "./command";
import { eventually } from "./docker";
import { apply, kubectl, losePod, outputIn, type Place, runIn } from "./kubectl";
import { leaderOf } from "./members";
import type { Writers } from "./writers";

/** A way to lose the pod that leads. */
export interface Loss {
  readonly name: string;
  /** Loses it, and returns what brings it back if nothing does by itself. */
  readonly happen: (pod: Place) => Promise<(() => Promise<void>) | undefined>;
}

/** All of them, apart from what this machine has no part in. */
export async function losses(): Promise<readonly Loss[]> {
  const { stdout } = await runCommand("pgrep", ["-x", "kubelet"]);
  const kubelet = stdout.trim();
  return kubelet === "" ? everywhere : [...everywhere, withKubelet(kubelet)];
}

export const deletionByForce: Loss = {
  name: "its pod is deleted by force",
  happen: (pod) => losePod(pod).then(() => undefined),
};

const everywhere: readonly Loss[] = [
  deletionByForce,
  {
    name: "its oned is killed",
    happen: async (pod) => {
      await outputIn(pod, "pkill -KILL -x oned");
      return undefined;
    },
  },
  {
    name: "its oned stands still",
    happen: async (pod) => {
      await outputIn(pod, "pkill -STOP -x oned");
      return async () => {
        await outputIn(pod, "pkill -CONT -x oned");
      };
    },
  },
  { name: "it is cut off", happen: cutOff },
];

/** By a policy that lets nothing in or out. */
async function cutOff({ namespace, pod }: Place): Promise<() => Promise<void>> {
  const policy = {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "cut-off", namespace },
    spec: {
      podSelector: { matchLabels: { "statefulset.kubernetes.io/pod-name": pod } },
      policyTypes: ["Ingress", "Egress"],
    },
  };
  await apply([policy]);
  return async () => {
    await kubectl(["delete", "networkpolicy", "-n", namespace, "cut-off"]);
  };
}

/** The node doesn't hear that it is to end the pod. */
function withKubelet(kubelet: string): Loss {
  return {
    name: "its pod is deleted while the kubelet stands still",
    happen: async (pod) => {
      const goOn = async (): Promise<void> => {
        await runCommand("kill", ["-CONT", kubelet]);
      };
      await runCommand("kill", ["-STOP", kubelet]);
      await losePod(pod).catch(async (error: unknown) => {
        await goOn();
        throw error;
      });
      return goOn;
    },
  };
}

/** What the loss of a leader came to, in seconds since it happened. */
export interface Recovery {
  /** Until another pod is the one to which the Service leads. */
  readonly leader: number;
  /** Longest time in which no write was acknowledged. */
  readonly writes: number;
  /** Until the lost pod follows again; where it had to be brought back, since then. */
  readonly follower: number;
  /** The same until it has caught up, and counts as ready. */
  readonly ready: number;
}

/** Ends when oned hears a leader. It asks in the pod: a kubectl each time would take processors from what is timed. */
const follows = `
  export HOME=/var/lib/one LIBRARY=/usr/local/lib/opennebula-kubernetes
  . $LIBRARY/load raft/status
  until read -r state _ < <(raft_status 127.0.0.1:2633) && ((state == FOLLOWER)); do sleep 0.2; done`;

/** Ends when the pod has caught up with the leader. */
const catchesUp = "until healthy member; do sleep 0.5; done";

const secondsSince = (time: number): number => (Date.now() - time) / 1000;

/** The pods of a front-end with several replicas. */
export class Zone {
  constructor(private readonly frontEnd: { readonly namespace: string; readonly name: string }) {}

  private place(pod: string): Place {
    return { namespace: this.frontEnd.namespace, pod, container: "oned" };
  }

  /** The pod that leads. Each look takes processors from those that choose one. */
  private leader(lost?: string): Promise<string> {
    return leaderOf(this.frontEnd, lost, 250);
  }

  /** Waits for the end of a script in a pod, which may not be there yet, or not for long. */
  private ended(question: string, pod: string, script: string): Promise<void> {
    const ends = async (): Promise<boolean> => (await runIn(this.place(pod), script)).code === 0;
    return eventually(question, ends, 180, 300);
  }

  /** Loses the leader, and waits until another one takes writes and the lost one is back. */
  async lose({ happen }: Loss, writers: Writers): Promise<Recovery> {
    const lost = await this.leader();
    const asked = Date.now();
    const repair = await happen(this.place(lost));
    // Also where nobody else leads: what stands still would hold up whatever comes next.
    let back = asked;
    const succession = await this.succession(lost, writers, asked).finally(async () => {
      if (repair !== undefined) back = Date.now();
      await repair?.();
    });
    await this.ended(`${lost} follows`, lost, follows);
    const follower = secondsSince(back);
    await this.ended(`${lost} has caught up`, lost, catchesUp);
    return { ...succession, follower, ready: secondsSince(back) };
  }

  private async succession(
    lost: string,
    writers: Writers,
    asked: number,
  ): Promise<Pick<Recovery, "leader" | "writes">> {
    await this.leader(lost);
    const leader = secondsSince(asked);
    await writers.advance(1);
    return { leader, writes: Math.max(0, ...writers.listPausesSince(asked)) };
  }

  /** What the databases of so many pods hold of users, as a checksum each. */
  async users(replicas: number): Promise<string[]> {
    const pods = Array.from(
      { length: replicas },
      (_, ordinal) => `${this.frontEnd.name}-${ordinal}`,
    );
    const question = "SELECT oid, name, body FROM user_pool ORDER BY oid";
    const script = `sqlite3 /var/lib/one/one.db "${question}" | sha256sum`;
    return Promise.all(pods.map((pod) => outputIn(this.place(pod), script)));
  }
}
