/** A container status in the Kubernetes API. */
export interface Container {
  readonly name: string;
  readonly ready: boolean;
  readonly restartCount?: number;
  readonly state?: object;
  readonly lastState?: object;
}

const running = { running: {} };
/** A healthy container. */
export const hem: Container = { name: "hem", ready: true, state: running };

/** Builds the status of a container that has exited and, unless overridden, is running again. */
export const ended = (
  name: string,
  exitCode: number,
  message: string,
  overrides: object = {},
  finishedAt = "2026-01-01T00:04:00Z",
): Container => ({
  name,
  ready: false,
  restartCount: 1,
  state: running,
  lastState: { terminated: { exitCode, message, finishedAt } },
  ...overrides,
});

const buildWaitingContainer = (name: string, reason: string, message?: string): Container => ({
  name,
  ready: false,
  state: { waiting: { reason, message } },
});

/** The status fields of a container in a crash loop. */
export const again = { restartCount: 3, state: { waiting: { reason: "CrashLoopBackOff" } } };

/** An unready pod and its expected diagnosis. */
export interface UnreadyPod {
  readonly what: string;
  readonly state: "failed" | "stuck" | "unplaced" | "starting";
  /** A substring of the expected message. */
  readonly text: string;
  readonly containers: readonly Container[];
  readonly first?: readonly Container[];
  readonly conditions?: readonly object[];
}

const failedInitContainer = {
  name: "prepare",
  ready: false,
  state: { terminated: { exitCode: 1, message: "no" } },
};
const oomKilled = { terminated: { exitCode: 137, reason: "OOMKilled" } };
const newerSchema = ended("oned", 1, "waiting\ndatabase: the schema is from a newer OpenNebula\n");
const unschedulable = { type: "PodScheduled", status: "False", message: "0/1 nodes: no cpu" };

/**
 * Cases for the diagnosis rules that docker/library/start/pod.rb and cli/lib/kubernetes/podStatus.ts both implement.
 */
export const unreadyPods: readonly UnreadyPod[] = [
  {
    what: "a starting pod",
    state: "starting",
    text: "oned",
    containers: [{ name: "oned", ready: false, state: running }, hem],
  },
  {
    what: "a permanent error",
    state: "failed",
    text: "database: the schema is from a newer OpenNebula",
    containers: [hem, newerSchema],
  },
  {
    what: "a permanent error in an init container",
    state: "failed",
    text: "no",
    containers: [hem],
    first: [failedInitContainer],
  },
  {
    what: "a temporary error",
    state: "starting",
    text: "database: connection refused",
    containers: [ended("oned", 75, "database: connection refused", again)],
  },
  {
    what: "a container that failed once",
    state: "starting",
    text: "no",
    containers: [ended("fireedge", 1, "no")],
  },
  {
    what: "a program that failed with a stack trace",
    state: "starting",
    text: "access denied",
    containers: [
      ended(
        "oneflow",
        1,
        "a.rb:7:in `a': access denied (RuntimeError)\n\tfrom b.rb:8:in `<main>'\n",
      ),
    ],
  },
  {
    what: "a container in a crash loop",
    state: "failed",
    text: "no",
    containers: [ended("fireedge", 1, "no", again)],
  },
  {
    what: "a container that has recovered",
    state: "starting",
    text: "oned",
    containers: [
      { ...ended("fireedge", 1, "no"), ready: true },
      { name: "oned", ready: false, state: running },
    ],
  },
  {
    what: "an out-of-memory kill",
    state: "failed",
    text: "ran out of memory",
    containers: [{ ...ended("oned", 137, "", again), lastState: oomKilled }],
  },
  {
    what: "a missing image",
    state: "stuck",
    text: "ErrImagePull: not found",
    containers: [hem],
    first: [buildWaitingContainer("prepare", "ErrImagePull", "not found")],
  },
  {
    what: "a missing Secret",
    state: "stuck",
    text: "CreateContainerConfigError: the node reports no details",
    containers: [buildWaitingContainer("oned", "CreateContainerConfigError")],
  },
  {
    what: "an unschedulable pod",
    state: "unplaced",
    text: "0/1 nodes: no cpu",
    containers: [],
    conditions: [unschedulable],
  },
];
