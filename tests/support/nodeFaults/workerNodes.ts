import { randomBytes } from "node:crypto";
import { runTestbed } from "../hosts/testbed";
import { watchUntil, kubectl, readJsonPath } from "../kubernetes/kubectl";

const groupLabel = "testbed/group";

/** Returns the name of the node that a pod is scheduled on. */
export function findNodeOf(namespace: string, pod: string): Promise<string> {
  return readJsonPath("{.spec.nodeName}", "pod", "-n", namespace, pod);
}

async function runNodeCommand(action: string, name: string): Promise<void> {
  await runTestbed("node", action, name);
}

/** Worker nodes of the test bed that belong to one test and can lose their power or network. */
export class WorkerNodes {
  readonly names: string[] = [];
  private added = 0;

  private constructor(private readonly group: string) {}

  /** Starts nodes whose names begin with the prefix, and waits until they are Ready. */
  static async add(prefix: string, count: number): Promise<WorkerNodes> {
    const nodes = new WorkerNodes(`${prefix}-${randomBytes(2).toString("hex")}`);
    try {
      while (nodes.names.length < count) await nodes.addNode();
    } catch (error) {
      await nodes.remove().catch(() => undefined);
      throw error;
    }
    return nodes;
  }

  /** The component's `scheduling` input that puts pods on these nodes and no others. */
  get scheduling() {
    return {
      nodeSelector: { [groupLabel]: this.group },
      tolerations: [{ key: "testbed/worker", operator: "Exists" }],
    };
  }

  /** Starts one more node and returns its name. */
  async addNode(): Promise<string> {
    const name = `${this.group}-${++this.added}`;
    this.names.push(name);
    await runNodeCommand("add", name);
    await kubectl(["label", "node", name, `${groupLabel}=${this.group}`]);
    return name;
  }

  /** Cuts the power: the network link goes first, then every process is killed. */
  powerOff(name: string): Promise<void> {
    return runNodeCommand("off", name);
  }

  /** Boots a node that is off. */
  powerOn(name: string): Promise<void> {
    return runNodeCommand("on", name);
  }

  /** Silently drops all packets of a node, which keeps running. */
  partition(name: string): Promise<void> {
    return runNodeCommand("cut", name);
  }

  /** Ends a partition. */
  heal(name: string): Promise<void> {
    return runNodeCommand("heal", name);
  }

  /** Drops the DNS queries of all pods on these nodes while a function runs, as if the DNS server's node had failed. */
  async dropDnsDuring<T>(run: () => Promise<T>): Promise<T> {
    const rule = ["PREROUTING", "-t", "raw", "-p", "udp", "--dport", "53", "-j", "DROP"];
    const changeRules = async (action: string): Promise<void> => {
      for (const name of this.names) {
        await runTestbed("host", "exec", name, "--", "iptables", "-w", action, ...rule);
      }
    };
    await changeRules("--insert");
    try {
      return await run();
    } finally {
      await changeRules("--delete");
    }
  }

  /** Cordons a node and evicts its pods, which respects PodDisruptionBudgets. */
  async drain(name: string, seconds = 300): Promise<void> {
    const flags = ["--ignore-daemonsets", "--delete-emptydir-data", `--timeout=${seconds}s`];
    await kubectl(["drain", name, ...flags], { seconds: seconds + 10 });
  }

  /** Makes a drained node schedulable again. */
  async uncordon(name: string): Promise<void> {
    await kubectl(["uncordon", name]);
  }

  /** Waits until Kubernetes reports a node as Ready or NotReady. It notices a failure after about 40 s. */
  waitForReady(name: string, ready = true): Promise<void> {
    const condition = "{.status.conditions[?(@.type=='Ready')].status}";
    const question = `node ${name} is ${ready ? "Ready" : "NotReady"}`;
    return watchUntil(
      question,
      (line) => (line === "True") === ready,
      180,
      condition,
      "node",
      name,
    );
  }

  /** Removes a node for good, with its local volumes. */
  async removeNode(name: string): Promise<void> {
    await runNodeCommand("rm", name);
    this.names.splice(this.names.indexOf(name), 1);
  }

  /** Removes all nodes. Kubernetes then garbage-collects their pods. */
  async remove(): Promise<void> {
    for (const name of [...this.names].reverse()) await this.removeNode(name);
  }
}
