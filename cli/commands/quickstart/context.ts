import { getPodName } from "../../../components/kubernetes";
import type { ObjectRef, KubeApi } from "../../lib/kubernetes/client";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { LocalCluster } from "./cluster";
import type { Host } from "./host/host";
import type { QuickstartOptions } from "./host/requirements";
import type { QuickstartPlan } from "./plan";
import { StackSettings } from "./stack";
import type { FirstVm } from "./vm/firstVm";

/** State that the steps of `quickstart` share. */
export class QuickstartContext {
  private stackSettings: StackSettings | undefined;
  private localCluster: LocalCluster | undefined;
  private firstVm: FirstVm | undefined;

  constructor(
    readonly plan: QuickstartPlan,
    readonly options: QuickstartOptions,
    readonly host: Host,
    readonly cli: CommandContext,
  ) {
    this.localCluster = plan.cluster;
  }

  get hasCluster(): boolean {
    return this.localCluster !== undefined;
  }

  get cluster(): LocalCluster {
    if (this.localCluster === undefined) throw new Error("the cluster hasn't been installed yet");
    return this.localCluster;
  }

  set cluster(cluster: LocalCluster) {
    this.localCluster = cluster;
  }

  get vm(): FirstVm {
    if (this.firstVm === undefined) throw new Error("the VM hasn't been created yet");
    return this.firstVm;
  }

  set vm(vm: FirstVm) {
    this.firstVm = vm;
  }

  get api(): KubeApi {
    return this.cluster.api;
  }

  /** Returns the stack's settings. Creates the stack if it doesn't exist. */
  async openSettings(): Promise<StackSettings> {
    const { options, cli, cluster } = this;
    this.stackSettings ??= await StackSettings.open(options.stack, cluster, cli);
    return this.stackSettings;
  }

  /** Returns a reference to the object of a kind that has the front-end's name. */
  async getObjectRef<Kind extends string>(
    apiVersion: string,
    kind: Kind,
  ): Promise<ObjectRef<Kind>> {
    const { name, namespace } = await this.openSettings();
    return { apiVersion, kind, name, namespace };
  }

  async getPodRef(): Promise<ObjectRef> {
    const { name, namespace } = await this.openSettings();
    return { apiVersion: "v1", kind: "Pod", name: getPodName(name), namespace };
  }
}
