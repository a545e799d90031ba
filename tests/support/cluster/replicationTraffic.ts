import { expect } from "chai";
import { callAsOneadmin } from "../../image/support/xmlRpc";
import { execInPod, kubectl, readJsonPath, tryExecInPod } from "../kubernetes/kubectl";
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

  /** Lists the pods that accept connections on the plaintext port. */
  async listPlaintextPods(): Promise<string[]> {
    const source = this.getContainer(`${this.name}-0`);
    const results = this.pods.map(async (pod) => {
      const probe = `nc -z -w 3 ${pod}.${this.name}-headless 2635`;
      return (await tryExecInPod(source, probe)).code === 0 ? [pod] : [];
    });
    return (await Promise.all(results)).flat();
  }

  /** Waits until the plaintext ports are closed and the replicas have the same users. */
  async waitUntilEncrypted(): Promise<void> {
    await eventually("the plaintext ports are closed", async () => {
      return (await this.listPlaintextPods()).length === 0;
    });
    const zone = new RaftCluster({ namespace: this.name, name: this.name });
    await eventually("the replicas have the same users", async () => {
      return new Set(await zone.readUserChecksums(3)).size === 1;
    });
  }

  /** Returns the logs of the containers that replicate. */
  async readLogs(since: Date): Promise<string> {
    const options = ["-n", this.name, "-c", "raft", `--since-time=${since.toISOString()}`];
    return (await Promise.all(this.pods.map((pod) => kubectl(["logs", pod, ...options])))).join("");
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
