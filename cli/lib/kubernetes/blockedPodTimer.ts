/** When a blocked pod is reported, and when the wait for it times out. */
interface TimerOptions {
  /** Seconds after which a blocker is reported. */
  readonly quietSeconds: number;
  /** Default: 300, which is enough for a new node to join or a registry to recover. */
  readonly timeoutSeconds?: number;
}

/** Tracks how long a pod has been blocked from starting, and reports each blocker once. */
export class BlockedPodTimer {
  private since: number | undefined;
  private readonly reported = new Set<string>();

  constructor(
    private readonly report: (blocker: string) => void,
    private readonly options: TimerOptions,
  ) {}

  /** Records what blocks the pod now, if anything. Returns true once the timeout has passed. `now` is in seconds. */
  hasExpired(blocker: string | undefined, now = performance.now() / 1000): boolean {
    if (blocker === undefined) {
      this.since = undefined;
      return false;
    }
    this.since ??= now;
    const { quietSeconds, timeoutSeconds = 300 } = this.options;
    if (now - this.since >= timeoutSeconds) return true;
    if (now - this.since >= quietSeconds && !this.reported.has(blocker)) {
      this.reported.add(blocker);
      this.report(blocker);
    }
    return false;
  }
}
