/** The status of a container, as the Kubernetes API has it. */
export interface Container {
  readonly name: string;
  readonly ready: boolean;
  readonly restartCount?: number;
  readonly state?: object;
  readonly lastState?: object;
}

const running = { running: {} };
/** A container that works. */
export const hem: Container = { name: "hem", ready: true, state: running };

/** A container that has ended, and runs again unless `more` says otherwise. */
export const ended = (
  name: string,
  exitCode: number,
  message: string,
  more: object = {},
  finishedAt = "2026-01-01T00:04:00Z",
): Container => ({
  name,
  ready: false,
  restartCount: 1,
  state: running,
  lastState: { terminated: { exitCode, message, finishedAt } },
  ...more,
});

const held = (name: string, reason: string, message?: string): Container => ({
  name,
  ready: false,
  state: { waiting: { reason, message } },
});

/** A container that Kubernetes starts again and again. */
export const again = { restartCount: 3, state: { waiting: { reason: "CrashLoopBackOff" } } };

/** A pod that isn't ready, and why. */
export interface UnreadyPod {
  readonly what: string;
  readonly state: "failed" | "stuck" | "unplaced" | "starting";
  /** Part of the reason that people read. */
  readonly text: string;
  readonly containers: readonly Container[];
  readonly first?: readonly Container[];
  readonly conditions?: readonly object[];
}

const unprepared = {
  name: "prepare",
  ready: false,
  state: { terminated: { exitCode: 1, message: "no" } },
};
const killed = { terminated: { exitCode: 137, reason: "OOMKilled" } };
const newer = ended("oned", 1, "waiting\ndatabase: it is of a newer OpenNebula\n");
const full = { type: "PodScheduled", status: "False", message: "0/1 nodes: no cpu" };

/** Cases of the one rule that docker/library/start/pod.rb and cli/lib/kubernetes/podStatus.ts follow. */
export const unreadyPods: readonly UnreadyPod[] = [
  {
    what: "a pod that starts",
    state: "starting",
    text: "oned",
    containers: [{ name: "oned", ready: false, state: running }, hem],
  },
  {
    what: "what a retry can't fix",
    state: "failed",
    text: "database: it is of a newer OpenNebula",
    containers: [hem, newer],
  },
  {
    what: "the same before the others start",
    state: "failed",
    text: "no",
    containers: [hem],
    first: [unprepared],
  },
  {
    what: "what may heal",
    state: "starting",
    text: "database: it is away",
    containers: [ended("oned", 75, "database: it is away", again)],
  },
  {
    what: "a role that failed once",
    state: "starting",
    text: "no",
    containers: [ended("fireedge", 1, "no")],
  },
  {
    what: "a program that failed with a trace",
    state: "starting",
    text: "it refuses",
    containers: [
      ended("oneflow", 1, "a.rb:7:in `a': it refuses (RuntimeError)\n\tfrom b.rb:8:in `<main>'\n"),
    ],
  },
  {
    what: "a role that fails again",
    state: "failed",
    text: "no",
    containers: [ended("fireedge", 1, "no", again)],
  },
  {
    what: "a role that failed and works now",
    state: "starting",
    text: "oned",
    containers: [
      { ...ended("fireedge", 1, "no"), ready: true },
      { name: "oned", ready: false, state: running },
    ],
  },
  {
    what: "a lack of memory",
    state: "failed",
    text: "killed for lack of memory",
    containers: [{ ...ended("oned", 137, "", again), lastState: killed }],
  },
  {
    what: "an image that isn't there",
    state: "stuck",
    text: "ErrImagePull: not found",
    containers: [hem],
    first: [held("prepare", "ErrImagePull", "not found")],
  },
  {
    what: "a Secret that isn't there",
    state: "stuck",
    text: "CreateContainerConfigError: the node says no more",
    containers: [held("oned", "CreateContainerConfigError")],
  },
  {
    what: "a pod without a node",
    state: "unplaced",
    text: "0/1 nodes: no cpu",
    containers: [],
    conditions: [full],
  },
];
