import type { Expose } from "../../../index";
import { getTestbedCommand } from "../hosts/testbed";
import { readJsonPath, watchUntil } from "../kubernetes/kubectl";
import type { Cleanup } from "../mocha/cleanup";
import { requireInitialized } from "../mocha/requireInitialized";
import { WorkerNodes } from "../nodeFaults/workerNodes";
import { eventually } from "../util/eventually";
import { runForOutput } from "../util/runCommand";
import { findFreeLoadBalancerIp, loadBalancerIpAnnotation } from "./loadBalancer";

const namespace = ["-n", "metallb-system"];

/** The real MetalLB in layer 2 mode. Only a host outside the cluster reaches a Service through the announcing node. */
export class MetalLb {
  private constructor(
    private readonly range: string,
    private readonly loadBalancerClass: string | undefined,
  ) {}

  /** Installs MetalLB unless it runs, and waits for its speakers on these nodes, or else on a new node. */
  static async start(remains: Cleanup, existing?: WorkerNodes): Promise<MetalLb> {
    const nodes = existing ?? (await WorkerNodes.add("metallb", 1));
    if (existing === undefined) remains.add(() => nodes.remove());
    await runForOutput(getTestbedCommand(), ["metallb"], { seconds: 1200 });
    for (const node of nodes.names) {
      const speaker = ["pods", "-l", "component=speaker", `--field-selector=spec.nodeName=${node}`];
      const ready = "{.status.containerStatuses[0].ready}";
      await watchUntil(
        `${node} has a speaker`,
        (line) => line === "true",
        300,
        ready,
        ...namespace,
        ...speaker,
      );
    }
    const range = await readJsonPath(
      "{.items[0].spec.addresses[0]}",
      ...namespace,
      "ipaddresspools",
    );
    const args = await readJsonPath(
      "{..containers[0].args[*]}",
      ...namespace,
      "deployment/controller",
    );
    return new MetalLb(range, /--lb-class=(\S+)/.exec(args)?.[1]);
  }

  async findFreeAddress(): Promise<string> {
    return requireInitialized(await findFreeLoadBalancerIp(this.range));
  }

  /** Returns the `expose` input that requests an address from MetalLB. */
  buildExpose(address: string): Expose {
    const { loadBalancerClass } = this;
    return {
      type: "LoadBalancer",
      loadBalancerClass,
      annotations: { [loadBalancerIpAnnotation]: address },
    };
  }

  /** Waits until exactly one node announces the Service of a namespace, and returns that node. */
  async findAnnouncingNode(serviceNamespace: string): Promise<string> {
    const statuses = [
      "servicel2statuses",
      "-l",
      `metallb.io/service-namespace=${serviceNamespace}`,
    ];
    let node = "";
    await eventually(
      "one node announces the address",
      async () => {
        node = await readJsonPath("{.items[*].status.node}", ...namespace, ...statuses);
        return /^\S+$/.test(node);
      },
      120,
      500,
    );
    return node;
  }
}
