import { expect } from "chai";
import { callAsOneadmin } from "../../image/support/xmlRpc";
import { execInPod, kubectl, readJsonPath } from "../kubernetes/kubectl";
import { eventually } from "../util/eventually";
import { runCommand } from "../util/runCommand";
import { RaftCluster } from "./leaderFailover";
import { waitForLeaderPod } from "./replicaSettings";

/** The connections between the first three replicas of a front-end whose namespace has the same name. */
export class ReplicationTraffic {
  readonly pods: readonly string[];

  constructor(private readonly name: string) {
    this.pods = [0, 1, 2].map((ordinal) => `${name}-${ordinal}`);
  }

  /** Waits until the replicas have the same users. */
  async waitUntilConsistent(): Promise<void> {
    const zone = new RaftCluster({ namespace: this.name, name: this.name });
    await eventually("the replicas have the same users", async () => {
      return new Set(await zone.readUserChecksums(3)).size === 1;
    });
  }

  /** Returns the logs of the running containers that replicate, once their pods have stopped. */
  async followLogs(): Promise<string> {
    const follow = (pod: string) =>
      kubectl(["logs", "-f", "-n", this.name, "-c", "raft", pod], { seconds: 1200 });
    return (await Promise.all(this.pods.map(follow))).join("");
  }

  /** Returns some seconds of the traffic, which includes each kind of call. Needs tcpdump, and nodes on this machine. */
  async capture(password: string): Promise<string> {
    const addresses = await Promise.all(this.pods.map((pod) => this.readAddress(pod)));
    const filter = ["src", "dst"]
      .map((end) => `(${addresses.map((address) => `${end} host ${address}`).join(" or ")})`)
      .join(" and ");
    const args = ["12", "tcpdump", "-i", "any", "-n", "-p", "-l", "-A", filter];
    const capture = runCommand("timeout", args);
    const leader = await waitForLeaderPod({ namespace: this.name });
    const follower = this.pods.find((pod) => pod !== leader) ?? "";
    const access = { address: await this.readAddress(follower), password };
    await callAsOneadmin(access, "group.allocate", `forwarded-${Date.now()}`);
    const servers = await execInPod(this.getContainer(follower), "onezone show 0");
    expect(servers.match(/ (leader|follower) /g), servers).to.have.length(3);
    return (await capture).stdout;
  }

  private getContainer(pod: string) {
    return { namespace: this.name, pod, container: "oned" };
  }

  private readAddress(pod: string): Promise<string> {
    return readJsonPath("{.status.podIP}", "pod", "-n", this.name, pod);
  }
}
