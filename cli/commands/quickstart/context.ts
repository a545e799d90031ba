import { podName } from "../../../components/kubernetes";
import type { Address, Api } from "../../lib/kubernetes/client";
import type { Tools } from "../../lib/pulumi/commandContext";
import type { OwnCluster } from "./cluster";
import type { Host } from "./host/host";
import type { Wishes } from "./options";
import type { Plan } from "./plan";
import { StackSettings } from "./settings";
import type { FirstVm } from "./vm/firstVm";

/** State that the steps of `quickstart` share. */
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
    if (this.found === undefined) throw new Error("the cluster hasn't been installed yet");
    return this.found;
  }

  set cluster(cluster: OwnCluster) {
    this.found = cluster;
  }

  get vm(): FirstVm {
    if (this.started === undefined) throw new Error("the VM hasn't been created yet");
    return this.started;
  }

  set vm(vm: FirstVm) {
    this.started = vm;
  }

  get api(): Api {
    return this.cluster.api;
  }

  /** Returns the stack's settings. Creates the stack if it doesn't exist. */
  async settings(): Promise<StackSettings> {
    const { wishes, tools, cluster } = this;
    this.stack ??= await StackSettings.open(wishes.stack, cluster, tools);
    return this.stack;
  }

  /** Returns a reference to the object of a kind that has the front-end's name. */
  async object(apiVersion: string, kind: string): Promise<Address> {
    const { name, namespace } = await this.settings();
    return { apiVersion, kind, name, namespace };
  }

  async pod(): Promise<Address> {
    const { name, namespace } = await this.settings();
    return { apiVersion: "v1", kind: "Pod", name: podName(name), namespace };
  }
}
