import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../../cluster/faults/kvmHost";

/** Runs a script as oneadmin in the leader's oned container, and returns its output. */
export type RunInPod = (script: string) => Promise<string>;

const bridge = "guests";
/** The LCM states BOOT_FAILURE and PROLOG_FAILURE. */
const failedStates = ["36", "39"];

/** VMs on a bridge of their host, by default with a OneGate token. */
export class Guests {
  constructor(
    private readonly run: RunInPod,
    private readonly context = "TOKEN=YES",
  ) {}

  /** Creates the network, and a qcow2 image, which a host fetches from `hostname`. */
  async prepare({ host }: KvmHost, network = "VN_MAD=bridge"): Promise<void> {
    const guest = readFileSync(join(host.root, "usr/share/guest")).toString("base64");
    await this.run(`base64 -d <<<${guest} >/var/tmp/guest && truncate -s 2M /var/tmp/guest
      qemu-img convert -O qcow2 /var/tmp/guest /var/tmp/guest.qcow2
      printf '%s\\n' NAME=private ${network} BRIDGE=${bridge} 'AR=[TYPE=IP4,IP=10.77.0.10,SIZE=50]' | onevnet create`);
    // oned may not have measured the datastore yet.
    await this.run(
      "oneimage create -d default --name guest --path /var/tmp/guest.qcow2 --no_check_capacity",
    );
    const isReady = async () => (await this.run("oneimage list --no-header -l STAT")) === "rdy";
    await eventually("the image is ready", isReady, 120, 250);
  }

  /** Starts a VM on a host, and returns its ID when it runs. */
  async start({ host }: KvmHost, hostName = host.name): Promise<number> {
    const options = `--cpu 0.1 --memory 64 --disk guest --nic private --context ${this.context}`;
    const id = Number(
      /\d+/.exec(await this.run(`onevm create --name guest ${options} --hold`))?.[0],
    );
    await this.run(`onevm deploy ${id} ${hostName}`);
    const isRunning = async (): Promise<boolean> => {
      const state = await this.read(id, "LCM_STATE");
      if (failedStates.includes(state)) {
        const error = await this.read(id, "USER_TEMPLATE/ERROR");
        throw new Error(`VM ${id} failed to start: ${error}. See the oned container's log.`);
      }
      return state === "3";
    };
    await eventually(`VM ${id} runs`, isRunning, 300, 250);
    return id;
  }

  /** Reads a field of a VM, such as TEMPLATE/CONTEXT/ONEGATE_ENDPOINT. */
  read(id: number, path: string): Promise<string> {
    return this.run(`onevm show ${id} -x | xmllint --xpath 'string(/VM/${path})' -`);
  }

  /**
   * Connects a network namespace to the VM's bridge, with the VM's address and token, because the tiny guest has no network
   * stack. Returns a function that requests a path from a port of the transparent proxy, and returns "" on failure.
   */
  async attachClient(server: KvmHost, id: number) {
    const [address, token] = await Promise.all([
      this.read(id, "TEMPLATE/NIC/IP"),
      this.run(`cat /var/lib/one/vms/${id}/token.txt`),
    ]);
    // The host recognizes a VM's ports by their names.
    const tap = `one-${id}-9`;
    await server.runAsRoot(`ip netns add guest && ip link add ${tap} type veth peer name eth0 netns guest
      ip link set ${tap} master ${bridge} up && ip -n guest address add ${address}/24 dev eth0
      ip -n guest link set eth0 up && ip -n guest route add 169.254.16.9 dev eth0`);
    const headers = `-H 'X-ONEGATE-TOKEN: ${token}' -H 'X-ONEGATE-VMID: ${id}'`;
    // OneGate can be slow to answer on a saturated node.
    return (port: number, path = "/vm"): Promise<string> =>
      server.runAsRoot(
        `ip netns exec guest curl -fs -m 15 ${headers} http://169.254.16.9:${port}${path} || true`,
      );
  }
}
