import { setTimeout as sleep } from "node:timers/promises";
import {
  callAs,
  callAsOneadmin,
  type OnedAccess,
  type RpcValue,
} from "../../../image/support/xmlRpc";
import { readField } from "../../engine/operations/busyCloud";

/** Polls at a fixed rate, because the backoff of `eventually` would distort a measurement. */
export async function poll(
  description: string,
  isMet: () => Promise<boolean>,
  seconds = 180,
  pauseMs = 50,
): Promise<void> {
  const deadline = Date.now() + seconds * 1000;
  while (!(await isMet())) {
    if (Date.now() > deadline) throw new Error(`Timed out waiting until ${description}.`);
    await sleep(pauseMs);
  }
}

/** An ordinary user, who calls XML-RPC and OneFlow from outside the cluster. */
export class Tenant {
  readonly password = "A-password-of-a-tenant";
  id = -1;

  private constructor(
    readonly name: string,
    readonly address: string,
  ) {}

  static async create(admin: OnedAccess, name: string): Promise<Tenant> {
    const tenant = new Tenant(name, admin.address ?? "");
    tenant.id = Number(await callAsOneadmin(admin, "user.allocate", name, tenant.password, "", []));
    return tenant;
  }

  call(method: string, ...params: readonly RpcValue[]): Promise<string> {
    return callAs(this.name, this, method, ...params);
  }

  async createVm(template: string, onHold = false): Promise<number> {
    return Number(await this.call("vm.allocate", template, onHold));
  }

  /** Returns the first element of the VM's XML with this name. */
  async readVm(id: number, name: string): Promise<string> {
    return readField(await this.call("vm.info", id), name);
  }

  /** Waits for a STATE and LCM_STATE, such as "3/3" for a running VM. */
  waitForVm(id: number, state: string | RegExp = "3/3", seconds?: number): Promise<void> {
    const isReached = async () => {
      const xml = await this.call("vm.info", id);
      const current = `${readField(xml, "STATE")}/${readField(xml, "LCM_STATE")}`;
      return typeof state === "string" ? current === state : state.test(current);
    };
    return poll(`VM ${id} is in the state ${String(state)}`, isReached, seconds);
  }

  /** Sends a request to OneFlow, and returns the response's body. */
  async callFlow(method: string, path: string, body?: object): Promise<string> {
    const response = await fetch(`http://${this.address}:2474/${path}`, {
      method,
      headers: { authorization: `Basic ${btoa(`${this.name}:${this.password}`)}` },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path} failed with ${response.status}: ${text}`);
    return text;
  }

  /** Creates a service template whose roles start in sequence, with one VM each. */
  async createServiceTemplate(vmTemplate: string, roleNames: readonly string[]): Promise<number> {
    const name = `service-${Date.now()}`;
    const template = Number(await this.call("template.allocate", `NAME=${name} ${vmTemplate}`));
    const roles = roleNames.map((role, index) => ({
      name: role,
      type: "vm",
      template_id: template,
      cardinality: 1,
      parents: roleNames.slice(0, index).slice(-1),
    }));
    const body = { name, deployment: "straight", roles };
    return readDocumentId(await this.callFlow("POST", "service_template", body));
  }

  /** Instantiates a service, waits until it runs, and returns its ID and those of its VMs. */
  async startService(template: number): Promise<{ id: number; vms: number[] }> {
    const body = { action: { perform: "instantiate", params: { merge_template: {} } } };
    const id = readDocumentId(
      await this.callFlow("POST", `service_template/${template}/action`, body),
    );
    let vms: number[] = [];
    await poll(`service ${id} runs`, async () => {
      const text = readField(await this.call("document.info", id), "BODY");
      vms = [...text.matchAll(/"deploy_id":(\d+)/g)].map(([, vm]) => Number(vm));
      return (JSON.parse(text) as { state: number }).state === 2;
    });
    return { id, vms };
  }
}

function readDocumentId(text: string): number {
  return Number((JSON.parse(text) as { DOCUMENT: { ID: string } }).DOCUMENT.ID);
}
