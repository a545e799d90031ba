// Does one piece of work on one cloud, and records what its user can observe.
import { setTimeout as sleep } from "node:timers/promises";
import { parseXml, XmlElement } from "@rgrove/parse-xml";
import { callAs, type OnedAccess, type RpcValue } from "../../../image/support/xmlRpc";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../../cluster/faults/kvmHost";

/** The front-end under test, or the packages alone. */
export interface Cloud {
  /** The password is that of every user but oneadmin. */
  readonly access: OnedAccess;
  readonly server: KvmHost;
  /** Runs a script on the front-end. */
  run(script: string): Promise<string>;
  /** Runs OpenNebula's unchanged CLI outside the front-end, as on a user's workstation. */
  runClient(user: string, command: string): Promise<string>;
}

export const [member, administrator] = ["member", "deputy"];

const schedulingWindowMs = 15_000;

const idleStates: Readonly<Record<string, string>> = {
  "1/0": "PENDING",
  "2/0": "HOLD",
  "3/3": "RUNNING",
  "3/36": "FAILURE",
  "3/39": "FAILURE",
  "4/0": "STOPPED",
  "5/0": "SUSPENDED",
  "6/0": "DONE",
  "8/0": "POWEROFF",
  "9/0": "UNDEPLOYED",
};

/** These differ between any two runs, or are encrypted with the cloud's own key. */
const volatilePath =
  /\/(uuid|UUID|one:deployment_time|one:stime|DATE|PASSWORD|TIME|DONE|source@path|console@tty|seclabel.*)$|^domain@id$/;
const volatileText = /\b[\da-f]{32}\b|qemu\/(channel\/target\/)?domain-\d+|qemu\/run\/swtpm\/\d+/g;

const hashDisk = `hash_disk() {
  set -- "$(realpath "$1")"
  qemu-img convert -U -O raw "$1" /tmp/parity.raw && echo "$(qemu-img info -U "$1" | grep -m 1 '^file format') $(sha256sum </tmp/parity.raw)"
}`;

export class Trial {
  /** The observations by name, such as "start: domain/devices/disk[0]/driver@type". */
  readonly results = new Map<string, string>();
  private readonly machines = new Set<number>();

  constructor(
    readonly cloud: Cloud,
    readonly user: string,
  ) {}

  call(method: string, ...values: readonly RpcValue[]): Promise<string> {
    return callAs(this.user, this.cloud.access, method, ...values);
  }

  async create(kind: string, ...values: readonly RpcValue[]): Promise<number> {
    return Number(await this.call(`${kind}.allocate`, ...values));
  }

  /** Returns the texts of all elements with this name in an object. */
  async read(kind: string, id: number, name: string): Promise<string[]> {
    const text = await callAs(administrator, this.cloud.access, `${kind}.info`, id);
    const values = [...flatten(text)].filter(([path]) =>
      path.replace(/\[\d+]$/, "").endsWith(name),
    );
    return values.map(([, value]) => value);
  }

  /** Creates a VM and deploys it by hand, which spares the wait for the packaged scheduler. */
  async start(template: string, step = "start", state = "RUNNING"): Promise<number> {
    const vm = await this.create("vm", `CPU=0.01 MEMORY=64 ${template}`, true);
    await this.deploy(vm, step, state);
    return vm;
  }

  async instantiate(template: number, step = "start", extra = "", state = "RUNNING") {
    const vm = Number(await this.call("template.instantiate", template, "", true, extra, false));
    await this.deploy(vm, step, state);
    return vm;
  }

  async deploy(vm: number, step: string, state = "RUNNING"): Promise<void> {
    await callAs(administrator, this.cloud.access, "vm.deploy", vm, 0, false, -1, "");
    await this.observe(vm, step, state);
  }

  async act(vm: number, action: string, state: string): Promise<void> {
    await this.call("vm.action", action, vm);
    await this.observe(vm, action, state);
  }

  /** Calls a method of a VM that ends in the state in which it began. */
  async change(vm: number, method: string, ...values: readonly RpcValue[]): Promise<string> {
    const state = await this.readState(vm);
    const result = await this.call(`vm.${method}`, vm, ...values);
    await this.observe(vm, method, state);
    return result;
  }

  /** Waits for a state, and records the VM. A failure is recorded too, but it must be expected on one of the clouds. */
  async observe(vm: number, step: string, wanted = "RUNNING"): Promise<void> {
    this.machines.add(vm);
    const state = await this.waitFor(vm, wanted);
    const document = await this.call("vm.info", vm);
    const error = /<ERROR>(.*?)<\/ERROR>/s.exec(document)?.[1];
    if (wanted === "ANY") {
      this.record(`${step}: state`, state);
      return;
    }
    if (state !== wanted || error) throw new Error(`${step}: VM ${vm} is ${state}. ${error}`);
    this.recordXml(step, /<TEMPLATE>.*<\/TEMPLATE>/s.exec(document)?.[0] ?? "");
    if (state !== "RUNNING") return;
    const { server } = this.cloud;
    this.recordXml(step, await server.runAsRoot(`virsh dumpxml --security-info one-${vm}`));
    // The context's ISO file has the time of its creation.
    const disks = [...flatten(document)].filter(([path]) => /DISK(\[\d+])?\/DISK_ID$/.test(path));
    for (const [, id] of disks) {
      const file = `/var/lib/one/datastores/0/${vm}/disk.${id}`;
      this.record(`${step}: disk ${id}`, await server.runAsRoot(`${hashDisk}; hash_disk ${file}`));
    }
  }

  /** Records whether the scheduler places a VM within the packaged scheduling window. */
  async observePlacement(vm: number): Promise<void> {
    this.machines.add(vm);
    await sleep(schedulingWindowMs);
    const isPending = (await this.readState(vm)) === "PENDING";
    this.record("placement", isPending ? "PENDING" : await this.waitFor(vm, "RUNNING"));
  }

  /** Waits until an image is stored. Rejects if it is in the state ERROR. */
  async awaitImage(image: number, step: string): Promise<void> {
    let state = "";
    // An image is locked or cloned in the other states.
    const isStored = async () => /^[1258]$/.test((state = await this.readField(image, "STATE")));
    await eventually(`image ${image} is stored`, isStored, 120, 300);
    if (state === "5") throw new Error(`${step}: ${await this.readField(image, "TEMPLATE/ERROR")}`);
  }

  /** Waits until an image is stored, and records its content. */
  async observeImage(image: number, step: string): Promise<void> {
    await this.awaitImage(image, step);
    for (const name of ["FORMAT", "SIZE", "TYPE"]) {
      this.record(`${step}: image ${name}`, await this.readField(image, name));
    }
    const source = await this.readField(image, "SOURCE");
    this.record(`${step}: image`, await this.cloud.run(`${hashDisk}; hash_disk ${source}`));
  }

  record(name: string, value: string): void {
    this.results.set(name, value.replaceAll(volatileText, "*"));
  }

  /** Returns the state in which a VM has ended: the wanted one, or a failure. */
  async waitFor(vm: number, wanted: string): Promise<string> {
    let state = "";
    const ends = wanted === "ANY" ? ["RUNNING", "FAILURE"] : [wanted];
    const hasEnded = async () =>
      ends.includes((state = await this.readState(vm))) ||
      (state === "FAILURE" && wanted !== "DONE");
    await eventually(`VM ${vm} is ${wanted}`, hasEnded, 180, 300);
    return state;
  }

  /** Terminates the VMs that this trial has observed. */
  async finish(): Promise<void> {
    for (const vm of this.machines) {
      if ((await this.readState(vm)) !== "DONE") await this.call("vm.action", "terminate-hard", vm);
      await this.waitFor(vm, "DONE");
    }
  }

  private async readField(image: number, path: string): Promise<string> {
    return (await this.read("image", image, `IMAGE/${path}`)).join();
  }

  private async readState(vm: number): Promise<string> {
    const states = /<STATE>(\d+)<\/STATE><LCM_STATE>(\d+)</.exec(await this.call("vm.info", vm));
    const numbers = states?.slice(1).join("/") ?? "";
    return idleStates[numbers] ?? numbers;
  }

  private recordXml(step: string, text: string): void {
    for (const [path, value] of flatten(text)) {
      if (!volatilePath.test(path)) this.record(`${step}: ${path}`, value);
    }
  }
}

/** Yields each attribute and each element without children, with its path. */
function* flatten(node: string | XmlElement, parentPath = ""): Generator<[string, string]> {
  const element = typeof node === "string" ? parseXml(node).root : node;
  if (element === null) return;
  const path = parentPath || element.name;
  for (const [name, value] of Object.entries(element.attributes)) yield [`${path}@${name}`, value];
  const children = element.children.filter((child) => child instanceof XmlElement);
  if (children.length === 0) yield [path, element.text];
  for (const [name, group] of Map.groupBy(children, (child) => child.name)) {
    for (const [index, child] of group.entries()) {
      yield* flatten(child, `${path}/${name}${group.length > 1 ? `[${index}]` : ""}`);
    }
  }
}
