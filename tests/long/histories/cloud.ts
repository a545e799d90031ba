import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { type OnedAccess, callAsOneadmin, type RpcValue } from "../../image/support/xmlRpc";
import { eventually } from "../../support/util/eventually";

/** A VM as OpenNebula reports it. */
export interface Vm {
  readonly id: number;
  readonly name: string;
  /** STATE and LCM_STATE, such as "3/3" for a running VM. */
  readonly state: string;
  /** The name of the current or last host, or "" if the VM was never deployed. */
  readonly host: string;
}

/** A host as OpenNebula reports it. */
export interface Host {
  readonly id: number;
  readonly name: string;
  readonly state: number;
}

/** A finding of `check`. */
export interface Finding {
  /** The kind, followed by the VM ID if there is one, such as "not-running-7". */
  readonly id: string;
  readonly kind: string;
}

export const running = "3/3";
/** Host states. */
const monitored = 2;
export const disabled = 4;
export const offline = 8;
const shared = "NAME=shared\nTYPE=SYSTEM_DS\nTM_MAD=shared";

/** How the fault scenarios access a front-end, usually one with simulated hosts. */
export interface FrontEndAccess extends OnedAccess {
  /** Additional attributes for the VM template. */
  readonly template?: string;
  /** Runs a script in the state directory of docker/caretaker/simulation/machines.rb and returns its output. */
  readonly run: (script: string) => Promise<string>;
  /** Runs the `check` entrypoint command and returns its output. */
  readonly check: () => Promise<string>;
}

/** A front-end with simulated hosts. Exposes both oned's view and where the VMs really run. */
export class Cloud {
  /** The ID of the shared system datastore. Set by `populate`. */
  datastore = 0;

  constructor(private readonly access: FrontEndAccess) {}

  /** Calls oned and returns the result. Throws if the call fails. */
  call(method: string, ...params: readonly RpcValue[]): Promise<string> {
    return callAsOneadmin(this.access, method, ...params);
  }

  /** Runs an SQL statement through oned, so that every replica gets it. */
  async runSql(statement: string): Promise<void> {
    await this.call("system.sql", statement, false);
  }

  /** Calls oned with retries, because a busy database or an election rejects calls for a while. */
  async callWithRetries(method: string, ...params: readonly RpcValue[]): Promise<string> {
    for (let attempt = 1; attempt < 60; attempt++) {
      try {
        return await this.call(method, ...params);
      } catch {
        await sleep(500);
      }
    }
    return this.call(method, ...params);
  }

  /**
   * Creates whatever is missing: hosts, a shared datastore, and VMs named "vm0" and so on, placed round-robin. Waits
   * until all hosts are monitored.
   */
  async populate(names: readonly string[], machines: number): Promise<void> {
    const stores = splitElements(await this.callWithRetries("datastorepool.info"), "DATASTORE");
    const store = stores.find((text) => textAt(text, "NAME") === "shared");
    this.datastore =
      store === undefined
        ? Number(await this.call("datastore.allocate", shared, -1))
        : Number(textAt(store, "ID"));
    const known = (await this.listHosts()).map(({ name }) => name);
    await this.enable(known);
    for (const name of names.filter((candidate) => !known.includes(candidate))) {
      await this.call("host.allocate", name, "kvm", "kvm", -1);
    }
    await this.waitUntilMonitored(names);
    const existing = new Set((await this.listVms()).map(({ name }) => name));
    for (let number = 0; number < machines; number++) {
      const name = `vm${number}`;
      if (!existing.has(name)) await this.start(name, names[number % names.length] ?? "");
    }
  }

  /** Enables those of the hosts that are offline, and waits until all are monitored. */
  async enable(names: readonly string[]): Promise<void> {
    for (const { id, name, state } of await this.listHosts()) {
      if (state !== offline || !names.includes(name)) continue;
      await this.call("host.update", id, 'MAINTENANCE=""\nPOWER_FAULT=""', 1);
      await this.call("host.status", id, 0);
    }
    await this.waitUntilMonitored(names);
  }

  private waitUntilMonitored(names: readonly string[]): Promise<void> {
    return eventually(
      `${names.join(", ")} are monitored`,
      async () => {
        const hosts = await this.listHosts();
        return names.every((name) =>
          hosts.some((host) => host.name === name && host.state === monitored),
        );
      },
      300,
      1000,
    );
  }

  /** Creates a VM and deploys it on a host. */
  async start(name: string, host: string): Promise<number> {
    const template = `NAME=${name}\nCPU=0.1\nMEMORY=64\n${this.access.template ?? ""}`;
    const id = Number(await this.call("vm.allocate", template, true));
    const target = (await this.listHosts()).find((candidate) => candidate.name === host);
    await this.call("vm.deploy", id, target?.id ?? -1, false, this.datastore, "");
    return id;
  }

  async listHosts(): Promise<Host[]> {
    const pool = await this.callWithRetries("hostpool.info");
    return splitElements(pool, "HOST").map((text) => ({
      id: Number(textAt(text, "ID")),
      name: textAt(text, "NAME"),
      state: Number(textAt(text, "STATE")),
    }));
  }

  /** Lists the VMs that aren't terminated. */
  async listVms(): Promise<Vm[]> {
    const pool = await this.callWithRetries("vmpool.info", -2, -1, -1, -1);
    return splitElements(pool, "VM").map((text) => ({
      id: Number(textAt(text, "ID")),
      name: textAt(text, "NAME"),
      state: `${textAt(text, "STATE")}/${textAt(text, "LCM_STATE")}`,
      host: textAt(text.slice(text.indexOf("<HISTORY_RECORDS>")), "HOSTNAME"),
    }));
  }

  /** Returns a VM. Throws if it is terminated. */
  async getVm(id: number): Promise<Vm> {
    const vm = (await this.listVms()).find((candidate) => candidate.id === id);
    if (vm === undefined) throw new Error(`VM ${id} doesn't exist`);
    return vm;
  }

  /** Returns the host on which each VM really runs, by VM ID. A VM that runs twice has two. */
  async readPlacement(): Promise<Map<number, string>> {
    const script = `cd machines && grep -H '' -r . | sed 's|^\\./||' || true`;
    const lines = (await this.access.run(script)).split("\n").filter(Boolean);
    const places = new Map<number, string>();
    for (const line of lines) {
      const [id = "", host = ""] = line.split(":");
      places.set(Number(id), [places.get(Number(id)), host].filter(Boolean).join(" and "));
    }
    return places;
  }

  /**
   * Sets the simulated drivers' responses to the next actions of a kind. See docker/caretaker/simulation/machines.rb.
   */
  async setDriverResponses(action: string, answers: string): Promise<void> {
    await this.access.run(`mkdir -p orders && printf '%b\\n' '${answers}' >orders/${action}`);
  }

  /** Makes a VM run on exactly these hosts without OpenNebula's knowledge. */
  async placeVm(id: number, ...hosts: readonly string[]): Promise<void> {
    await this.access.run(`printf '${hosts.join("\\n")}' >machines/${id}`);
  }

  /** Runs `check` and returns its findings. */
  async runCheck(): Promise<readonly Finding[]> {
    const { findings } = JSON.parse(await this.access.check()) as {
      readonly findings: readonly Finding[];
    };
    return findings;
  }

  /** Returns one line for each time that a VM has run twice. */
  readSplitBrains(): Promise<string> {
    return this.access.run("cat doubles 2>/dev/null || true");
  }

  /** Waits until monitoring has updated oned's view of the VMs, and asserts that `check` finds nothing. */
  async expectConsistent(): Promise<void> {
    const isConsistent = async (): Promise<boolean> => (await this.listMismatches()).length === 0;
    // Simulated hosts report to a new leader only on request, which takes three minutes.
    await eventually("OpenNebula knows what runs where", isConsistent, 300, 2000).catch(
      () => undefined,
    );
    expect((await this.listMismatches()).join("\n"), "contradictions").to.equal("");
    expect(await this.runCheck(), "findings of `check`").to.deep.equal([]);
  }

  /** Lists the VMs whose state in OpenNebula differs from that on the hosts. */
  async listMismatches(): Promise<string[]> {
    const machines = await this.listVms();
    const places = await this.readPlacement();
    const known = new Map(machines.map((machine) => [machine.id, machine]));
    const mismatched = machines
      .filter(({ id, state, host }) => (places.get(id) ?? "") !== (state === running ? host : ""))
      .map(
        ({ id, state, host }) =>
          `${id} is ${state} on ${host}, and runs on ${places.get(id) ?? "no host"}`,
      );
    const unknown = [...places]
      .filter(([id, host]) => host !== "" && !known.has(id))
      .map(([id, host]) => `${id} has ended, and runs on ${host}`);
    return [...mismatched, ...unknown];
  }
}

function splitElements(pool: string, name: string): string[] {
  return pool
    .split(`<${name}><ID>`)
    .slice(1)
    .map((text) => `<ID>${text}`);
}

function textAt(xml: string, name: string): string {
  const found = new RegExp(`<${name}>(?:<!\\[CDATA\\[)?(.*?)(?:\\]\\]>)?</${name}>`, "s").exec(xml);
  return found?.[1] ?? "";
}
