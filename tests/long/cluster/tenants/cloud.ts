import { createCipheriv } from "node:crypto";
import { callAsOneadmin, callOned, type RpcValue } from "../../../image/support/xmlRpc";
import { lowCpuServices } from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { execInPod } from "../../../support/kubernetes/kubectl";
import { eventually } from "../../../support/util/eventually";

/** alice owns the objects. bob is in another group, and carol is in alice's. */
export const userIds = { alice: 2, bob: 3, carol: 4 } as const;
export type User = keyof typeof userIds;
export const password = "Password-of-tenants";

export const ports = { fireedge: 2616, oneflow: 2474, onegate: 5030 } as const;
export type Server = keyof typeof ports;

type Origins = Readonly<Partial<Record<Server, string>>>;

export const role = { name: "web", type: "vm", template_id: 0, cardinality: 1, cooldown: 0 };
export const serviceTemplate = { name: "service", deployment: "straight", roles: [role] };

export interface Answer {
  readonly status: number;
  readonly text: string;
}

// The simulation has no marketplace, so one of FireEdge's pages stands in for each app's file. FireEdge never answers a request
// to disable 2FA from a user without preferences.
const setUp = `set -e
onehost create host -i kvm -v kvm
onegroup create others
for user in alice bob carol; do oneuser create $user ${password}; done
oneuser chgrp bob others
echo 'FIREEDGE=[DEFAULT_VIEW=user]' >/tmp/preferences
for user in alice bob; do oneuser update $user /tmp/preferences --append; done
driver() { local file=/var/lib/one/remotes/$1; rm $file; printf '#!/bin/sh\\ncat >/dev/null; printf "%s"\\n' "$2" >$file; chmod +x $file; }
driver market/http/monitor 'TOTAL_MB=9000\\nFREE_MB=9000\\nUSED_MB=0\\n'
driver market/http/import 'SOURCE=http://127.0.0.1:2616/fireedge/api/logo\\nMD5=0\\nSIZE=1\\nFORMAT=raw\\n'
driver datastore/fs/export '<IMPORT_INFO><SIZE>1</SIZE></IMPORT_INFO>'
printf '%s\\n' NAME=own MARKET_MAD=http BASE_URL=http://127.0.0.1:8099/ PUBLIC_DIR=/var/tmp/market >/tmp/market
onemarket create /tmp/market
oneacl create '* MARKETPLACEAPP/* CREATE'
printf '%s\\n' NAME=net VN_MAD=dummy BRIDGE=net 'AR=[TYPE=IP4,IP=192.0.2.1,SIZE=100]' | onevnet create
onevnet chmod net 644
timeout 180 sh -c 'until onehost list | grep -q " on" && onedatastore show 1 -x | grep -q "<TOTAL_MB>[1-9]"; do sleep 1; done'`;

/** A front-end with simulated hosts, and tenants who use it through its published ports. */
export class TenantCloud {
  private readonly cookies = new Map<User, string>();
  /** The VM whose token each user sends to OneGate. */
  readonly gateVms = new Map<User, number>();

  private constructor(
    readonly frontEnd: TestFrontEnd,
    private readonly origins: Origins = {},
  ) {}

  static async deploy(): Promise<TenantCloud> {
    const flow = "/etc/one/oneflow-server.conf";
    const settings = [
      { file: flow, path: ":autoscaler_interval", value: "2" },
      { file: flow, path: ":default_cooldown", value: "0" },
      // By default, OneGate forbids only "reboot", which is the one action that leaves a service as it is.
      {
        file: "/etc/one/onegate-server.conf",
        action: "ins",
        path: ":restricted_actions",
        value: '"stop"',
      } as const,
      { file: "/etc/one/oned.conf", path: "LOG_CALL_FORMAT", value: '"Req:%i %m %l20 session %a"' },
    ];
    const args = { services: { ...lowCpuServices, hem: { enabled: false } }, settings };
    return new TenantCloud(await TestFrontEnd.deploy(args, undefined, true));
  }

  get address(): string {
    return this.frontEnd.address ?? "";
  }

  getOrigin(server: Server): string {
    return this.origins[server] ?? `http://${this.address}:${ports[server]}`;
  }

  /** Returns the same cloud as its tenants reach it through other servers. They must log in there. */
  through(origins: Origins): TenantCloud {
    return new TenantCloud(this.frontEnd, origins);
  }

  runIn(container: string, script: string, input?: string): Promise<string> {
    return execInPod(this.frontEnd.getContainerRef(container), script, input);
  }

  /** Creates the users, and logs them in to Sunstone. */
  async populate(): Promise<void> {
    await this.frontEnd.run(setUp);
    for (const user of Object.keys(userIds) as User[]) await this.logIn(user);
  }

  async logIn(user: User): Promise<void> {
    const response = await fetch(`${this.getOrigin("fireedge")}/fireedge/api/auth`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ user, token: password }),
    });
    if (!response.ok) throw new Error(`${user} failed to log in: ${await response.text()}`);
    const cookies = response.headers.getSetCookie().map((cookie) => cookie.split(";")[0]);
    this.cookies.set(user, cookies.join("; "));
  }

  getCookie(user: User): string {
    return this.cookies.get(user) ?? "";
  }

  /** Calls `one.<method>` as a user, and returns whether oned allows it. */
  async isAllowed(user: User, method: string, ...params: readonly RpcValue[]): Promise<boolean> {
    return (await callOned(this.address, `one.${method}`, [`${user}:${password}`, ...params])).ok;
  }

  /** Calls `one.<method>` as a user, and returns the resulting ID. */
  async create(user: User, method: string, ...params: readonly RpcValue[]): Promise<number> {
    const all = [`${user}:${password}`, ...params];
    const { ok, value } = await callOned(this.address, `one.${method}`, all);
    if (!ok) throw new Error(`${method}: ${value}`);
    return Number(value);
  }

  /** Reads the first element with this name from an object. */
  async read(kind: string, id: number, element: string): Promise<string> {
    const xml = await callAsOneadmin(this.frontEnd, `${kind}.info`, id);
    return (
      new RegExp(`<${element}>(?:<!\\[CDATA\\[)?(.*?)(?:\\]\\]>)?</`, "s").exec(xml)?.[1] ?? ""
    );
  }

  waitFor(kind: string, id: number, element: string, pattern: RegExp): Promise<void> {
    const matches = async () => pattern.test(await this.read(kind, id, element));
    return eventually(`${element} of ${kind} ${id} matches ${String(pattern)}`, matches, 120);
  }

  /** Waits until a service is RUNNING, and returns its body. */
  async waitForService(id: number): Promise<{ roles: { nodes: { deploy_id: number }[] }[] }> {
    const readBody = async () =>
      JSON.parse(await this.read("document", id, "BODY")) as { state: number; roles: [] };
    await eventually(`service ${id} runs`, async () => (await readBody()).state === 2, 120);
    return readBody();
  }

  /** Starts a service of alice, and returns the IDs of its template, itself and its VM. */
  async startService(): Promise<{ template: number; service: number; vm: number }> {
    const post = async (path: string, body: object) => {
      const { text } = await this.send("alice", "oneflow", "post", path, body);
      const id = /"ID": "(\d+)"/.exec(text)?.[1];
      if (id === undefined) throw new Error(`OneFlow: ${text}`);
      return Number(id);
    };
    const template = await post("/service_template", serviceTemplate);
    const service = await post(`/service_template/${template}/action`, {
      action: { perform: "instantiate" },
    });
    const vm = (await this.waitForService(service)).roles[0]?.nodes[0]?.deploy_id ?? -1;
    return { template, service, vm };
  }

  /** Sends a request with the user's credentials for that server. A string is sent as it is, and an object as JSON. */
  async send(
    user: User | undefined,
    server: Server,
    method: string,
    path: string,
    body?: object | string,
  ): Promise<Answer> {
    const isJson = typeof body === "object" && !(body instanceof FormData);
    const headers = {
      ...(user && (await this.buildCredentials(user, server))),
      ...(isJson && { "content-type": "application/json" }),
    };
    const prefix = server === "fireedge" ? "/fireedge/api" : "";
    const response = await fetch(`${this.getOrigin(server)}${prefix}${path}`, {
      method: method.toUpperCase(),
      headers,
      body: isJson ? JSON.stringify(body) : body,
      redirect: "manual",
      signal: AbortSignal.timeout(60_000),
    });
    return { status: response.status, text: await response.text() };
  }

  private async buildCredentials(user: User, server: Server): Promise<Record<string, string>> {
    if (server === "fireedge") return { cookie: this.getCookie(user) };
    if (server === "oneflow") return { authorization: `Basic ${btoa(`${user}:${password}`)}` };
    // The token that oned gives a VM in its context.
    const vm = this.gateVms.get(user) ?? -1;
    const key = (await this.read("user", userIds[user], "TOKEN_PASSWORD")).slice(0, 32);
    const cipher = createCipheriv("aes-256-cbc", key, Buffer.alloc(16));
    const token = Buffer.concat([
      cipher.update(`${vm}:${await this.read("vm", vm, "STIME")}`),
      cipher.final(),
    ]);
    return { "x-onegate-vmid": String(vm), "x-onegate-token": token.toString("base64") };
  }
}
