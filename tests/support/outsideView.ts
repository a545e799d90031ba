import { balancerGap } from "./balancer";
import { FrontEnd } from "./frontEnd";
import { made } from "./made";
import { little } from "./members";
import { outsideGap, OutsideHost } from "./outsideHost";
import { Remains } from "./remains";
import { skipBecause } from "./skip";

/** A front-end, and a host outside the cluster that authorizes its oneadmin key. All tests of a suite share them. */
export class OutsideView {
  private frontEndMade: FrontEnd | undefined;
  private hostMade: OutsideHost | undefined;

  private constructor() {
    // Use `forSuite`.
  }

  /** Sets up the front-end and the host before the suite, or skips the suite if the test bed can't provide them. */
  static forChapter(): OutsideView {
    const fixture = new OutsideView();
    const cleanup = new Remains();
    before(async function () {
      const reason = outsideGap() ?? balancerGap();
      if (reason !== undefined) skipBecause(this, reason);
      const host = cleanup.outsideHost().then((created) => (fixture.hostMade = created));
      const frontEnd = await FrontEnd.deploy({ services: little });
      cleanup.add(() => frontEnd.remove());
      fixture.frontEndMade = frontEnd;
      (await host).write(".ssh/authorized_keys", `${frontEnd.sshKey.publicKey}\n`);
      await fixture.host.startSshd();
    });
    after(() => cleanup.remove());
    return fixture;
  }

  get frontEnd(): FrontEnd {
    return made(this.frontEndMade);
  }

  get host(): OutsideHost {
    return made(this.hostMade);
  }

  /** The load balancer address. */
  get address(): string {
    return made(this.frontEnd.address);
  }
}

/** Calls oned from outside the cluster 10 times per second, with a new connection for each call. */
export class Questions {
  answered = 0;
  /** The reason for each failed call. */
  readonly failures: string[] = [];
  /** Settles when the last call has completed. */
  readonly ended: Promise<void>;

  constructor({ host, address, frontEnd }: OutsideView, seconds: number) {
    const args = [address, frontEnd.password, String(seconds)];
    this.ended = host.program("ask", args, (line) => {
      if (line === "answered") this.answered++;
      else this.failures.push(line);
    });
  }
}
