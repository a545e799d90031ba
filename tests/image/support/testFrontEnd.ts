import { requireInitialized } from "../../support/mocha/requireInitialized";
import { HypervisorContainer } from "./hypervisorContainer";
import type { Environment, Pod } from "./pod";
import type { RunningContainer } from "./runningContainer";
import { usePod } from "./suiteHooks";
import { callAsOneadmin, type RpcValue } from "./xmlRpc";

/** A running front-end with sshd, and optionally a hypervisor that it can reach. */
export class TestFrontEnd {
  private oned: RunningContainer | undefined;
  private host: HypervisorContainer | undefined;
  /** IP address of the front-end. */
  address = "";

  private constructor(readonly pod: Pod) {}

  /** Registers the hooks that run a front-end for the current suite. */
  static forSuite(withHypervisor = true): TestFrontEnd {
    const pod = usePod();
    const cloud = new TestFrontEnd(pod);
    before(async () => {
      await pod.complete("prepare");
      const sshd = await pod.start("sshd");
      await sshd.waitUntilHealthy("sshd");
      cloud.oned = await pod.boot();
      if (withHypervisor) cloud.host = await HypervisorContainer.add(pod);
      cloud.address = await pod.address();
    });
    return cloud;
  }

  get hypervisor(): HypervisorContainer {
    return requireInitialized(this.host);
  }

  /** The hypervisor as an entry of the `hypervisors` input. */
  get hypervisorInput(): { name: string; address: string } {
    return { name: "kvm1", address: this.hypervisor.address };
  }

  /** Calls an XML-RPC method as oneadmin and returns the result. */
  call(method: string, ...params: readonly RpcValue[]): Promise<string> {
    return callAsOneadmin(
      { address: this.address, password: this.pod.password },
      method,
      ...params,
    );
  }

  /** Stops oned gracefully. */
  async stop(): Promise<void> {
    await requireInitialized(this.oned).stop();
  }

  /** Restarts the front-end with the given environment variables. */
  async restart(environment: Environment = {}): Promise<void> {
    await this.stop();
    await this.pod.complete("prepare", environment);
    this.oned = await this.pod.start("oned");
    await this.oned.waitUntilHealthy("oned");
  }
}
