import { drainLock } from "../../../components/database";
import { kubectl, readJsonPath } from "../kubernetes/kubectl";
import { eventually } from "../util/eventually";
import { waitForLeaderPod } from "./replicaSettings";
import type { TestFrontEnd } from "./testFrontEnd";

/** A driver's list of actions. It counts as long as the process in its suffix runs. */
const actionsFile = "/run/one/actions/tm.1";
const databasePod = "one-database-0";

/** The drain of a front-end pod and its bundled database, which a simulated operation keeps from ending. */
export class HeldDrain {
  constructor(
    private readonly frontEnd: TestFrontEnd,
    private readonly pod: string,
  ) {}

  /** Starts the operation, and deletes both pods at once, as a node drain does. */
  async start(): Promise<void> {
    await this.run(`mkdir -p /run/one/actions && echo 'VM 1 (transfer)' >${actionsFile}`);
    const isLocked = async () => (await this.query(`SELECT IS_FREE_LOCK('${drainLock}')`)) === "0";
    await eventually("the operation holds the database", isLocked);
    await kubectl(["delete", "--wait=false", ...this.selectPods()]);
  }

  /** Counts how many of the two pods are terminating. */
  async countTerminatingPods(): Promise<number> {
    const pods = ["--ignore-not-found", ...this.selectPods()];
    const times = await readJsonPath("{..deletionTimestamp}", ...pods);
    return times.split(" ").filter((time) => time !== "").length;
  }

  /** Runs a statement over a new connection from the front-end pod. */
  query(statement: string): Promise<string> {
    return this.run(`mysql --defaults-file=/run/one/database.cnf -N -e "${statement}"`);
  }

  /** Freezes the draining oned until another replica leads. */
  async forceElection(): Promise<void> {
    const pid = await this.run("pgrep --oldest --exact oned");
    await this.run(`kill -STOP ${pid}`);
    try {
      await waitForLeaderPod(this.frontEnd, this.pod);
    } finally {
      await this.run(`kill -CONT ${pid}`);
    }
  }

  /** Ends the operation, and waits until both pods have stopped and the front-end is ready. */
  async finish(): Promise<void> {
    await this.run(`: >${actionsFile}`);
    await eventually("the pods stop", async () => (await this.countTerminatingPods()) === 0, 120);
    await this.frontEnd.waitUntilReady();
  }

  private selectPods(): string[] {
    return ["pods", "-n", this.frontEnd.namespace, this.pod, databasePod];
  }

  private run(script: string): Promise<string> {
    return this.frontEnd.run(script, this.pod);
  }
}
