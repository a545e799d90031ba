import { OutsideHost } from "./outsideHost";

/** Collects cleanup actions for what a suite has created, and runs them in reverse order. */
export class Remains {
  private readonly removals: (() => unknown)[] = [];

  add(action: () => unknown): void {
    this.removals.push(action);
  }

  /** Adds a host outside the cluster, and registers its removal. */
  async outsideHost(hasFiles = true): Promise<OutsideHost> {
    const host = await OutsideHost.add(hasFiles);
    this.add(() => host.remove());
    return host;
  }

  async remove(): Promise<void> {
    for (const action of this.removals.reverse()) await action();
  }
}
