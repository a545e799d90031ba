import { ExternalHost } from "../hosts/externalHost";

/** Collects cleanup actions for what a suite has created, and runs them in reverse order. */
export class Cleanup {
  private readonly actions: (() => unknown)[] = [];

  add(action: () => unknown): void {
    this.actions.push(action);
  }

  /** Adds a host outside the cluster, and registers its removal. */
  async addExternalHost(hasFiles = true): Promise<ExternalHost> {
    const host = await ExternalHost.add(hasFiles);
    this.add(() => host.remove());
    return host;
  }

  async run(): Promise<void> {
    for (const action of this.actions.splice(0).reverse()) await action();
  }
}
