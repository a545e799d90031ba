import { made } from "../support/made";
import { Hypervisor } from "./hypervisor";
import type { Environment, Pod } from "./pod";
import type { Running } from "./running";
import { podForChapter } from "./testPod";
import { answerOf, type RpcValue } from "./xmlRpc";

/** A running front-end with sshd, and optionally a hypervisor that it can reach. */
export class Cloud {
  private oned: Running | undefined;
  private machine: Hypervisor | undefined;
  /** IP address of the front-end. */
  address = "";

  private constructor(readonly pod: Pod) {}

  /** Registers the hooks that run a front-end for the current suite. */
  static forChapter(withHypervisor = true): Cloud {
    const pod = podForChapter();
    const cloud = new Cloud(pod);
    before(async () => {
      await pod.complete("prepare");
      const sshd = await pod.start("sshd");
      for (const service of ["sshd", "ssh-agent"]) await sshd.waitUntilHealthy(service);
      cloud.oned = await pod.boot();
      if (withHypervisor) cloud.machine = await Hypervisor.add(pod);
      cloud.address = await pod.address();
    });
    return cloud;
  }

  get hypervisor(): Hypervisor {
    return made(this.machine);
  }

  /** The hypervisor as an entry of the `hypervisors` input. */
  get declared(): { name: string; address: string } {
    return { name: "kvm1", address: this.hypervisor.address };
  }

  /** Calls an XML-RPC method as oneadmin and returns the result. */
  call(method: string, ...params: readonly RpcValue[]): Promise<string> {
    return answerOf({ address: this.address, password: this.pod.password }, method, ...params);
  }

  /** Stops oned gracefully. */
  async stop(): Promise<void> {
    await made(this.oned).end();
  }

  /** Restarts the front-end with the given environment variables. */
  async restart(environment: Environment = {}): Promise<void> {
    await this.stop();
    await this.pod.complete("prepare", environment);
    this.oned = await this.pod.start("oned");
    await this.oned.waitUntilHealthy("oned");
  }
}
