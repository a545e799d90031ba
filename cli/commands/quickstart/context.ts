import { podName } from "../../../components/kubernetes";
import type { Address, Api } from "../../lib/kubernetes/client";
import type { Tools } from "../../lib/pulumi/commandContext";
import type { OwnCluster } from "./cluster";
import type { Host } from "./host/host";
import type { Wishes } from "./options";
import type { Plan } from "./plan";
import { StackSettings } from "./settings";
import type { FirstVm } from "./vm/firstVm";

/** What the steps have found or made so far. */
export class Work {
  private stack: StackSettings | undefined;
  private found: OwnCluster | undefined;
  private started: FirstVm | undefined;

  constructor(
    readonly plan: Plan,
    readonly wishes: Wishes,
    readonly host: Host,
    readonly tools: Tools,
  ) {
    this.found = plan.cluster;
  }

  get hasCluster(): boolean {
    return this.found !== undefined;
  }

  get cluster(): OwnCluster {
    if (this.found === undefined) throw new Error("there is no cluster yet");
    return this.found;
  }

  set cluster(cluster: OwnCluster) {
    this.found = cluster;
  }

  get vm(): FirstVm {
    if (this.started === undefined) throw new Error("there is no VM yet");
    return this.started;
  }

  set vm(vm: FirstVm) {
    this.started = vm;
  }

  get api(): Api {
    return this.cluster.api;
  }

  /** The settings of the stack, which is made if there is none. */
  async settings(): Promise<StackSettings> {
    const { wishes, tools, cluster } = this;
    this.stack ??= await StackSettings.open(wishes.stack, cluster, tools);
    return this.stack;
  }

  /** An object that is called as the front-end. */
  async object(apiVersion: string, kind: string): Promise<Address> {
    const { name, namespace } = await this.settings();
    return { apiVersion, kind, name, namespace };
  }

  /** The pod of the front-end. */
  async pod(): Promise<Address> {
    const { name, namespace } = await this.settings();
    return { apiVersion: "v1", kind: "Pod", name: podName(name), namespace };
  }
}
