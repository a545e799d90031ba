import { getLoadBalancerSkipReason } from "../cluster/loadBalancer";
import { lowCpuServices } from "../cluster/replicaSettings";
import { TestFrontEnd } from "../cluster/testFrontEnd";
import { Cleanup } from "../mocha/cleanup";
import { requireInitialized } from "../mocha/requireInitialized";
import { skipBecause } from "../mocha/skip";
import { useTools } from "../mocha/tools";
import { ExternalHost } from "./externalHost";
import { getTestbedSkipReason } from "./testbed";

/** A front-end, and a host outside the cluster that authorizes its oneadmin key. All tests of a suite share them. */
export class ExternalAccessFixture {
  private deployedFrontEnd: TestFrontEnd | undefined;
  private createdHost: ExternalHost | undefined;

  private constructor() {
    // Use `forSuite`.
  }

  /** Sets up the front-end and the host before the suite, or skips the suite if the test bed can't provide them. */
  static forSuite(): ExternalAccessFixture {
    const fixture = new ExternalAccessFixture();
    const cleanup = new Cleanup();
    useTools("mount", "umount");
    before(async function () {
      const reason = getTestbedSkipReason() ?? getLoadBalancerSkipReason();
      if (reason !== undefined) skipBecause(this, reason);
      const host = cleanup.addExternalHost().then((created) => (fixture.createdHost = created));
      const frontEnd = await TestFrontEnd.deploy({ services: lowCpuServices });
      cleanup.add(() => frontEnd.remove());
      fixture.deployedFrontEnd = frontEnd;
      (await host).write(".ssh/authorized_keys", `${frontEnd.sshKey.publicKey}\n`);
      await fixture.host.startSshd();
    });
    after(() => cleanup.run());
    return fixture;
  }

  get frontEnd(): TestFrontEnd {
    return requireInitialized(this.deployedFrontEnd);
  }

  get host(): ExternalHost {
    return requireInitialized(this.createdHost);
  }

  /** The load balancer address. */
  get address(): string {
    return requireInitialized(this.frontEnd.address);
  }
}

/** Calls oned from outside the cluster 10 times per second, with a new connection for each call. */
export class ExternalApiProbe {
  successes = 0;
  /** The reason for each failed call. */
  readonly failures: string[] = [];
  /** Settles when the last call has completed. */
  readonly finished: Promise<void>;

  constructor({ host, address, frontEnd }: ExternalAccessFixture, seconds: number) {
    const args = [address, frontEnd.password, String(seconds)];
    this.finished = host.runProgram("ask", args, (line) => {
      if (line === "answered") this.successes++;
      else this.failures.push(line);
    });
  }
}
