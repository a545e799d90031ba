import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OpenNebulaArgs } from "../../../../index";
import {
  findFreeLoadBalancerIp,
  loadBalancerIpAnnotation,
} from "../../../support/cluster/loadBalancer";
import type { MetalLb } from "../../../support/cluster/metalLb";
import { waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import { PackedProject } from "../../../support/engine/packedProject";
import { MonitoringProxy } from "../../../support/hosts/monitoringProxy";
import { getTestImage } from "../../../support/image/testImage";
import { execInPod, kubectl, removeNamespace } from "../../../support/kubernetes/kubectl";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import { addServer, createDatastoreDirectory } from "../../cluster/faults/realCloud";
import { Guests } from "./guests";

const program = `
import { readFileSync } from "node:fs";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

const { args, cluster } = JSON.parse(readFileSync("settings.json", "utf8"));
// Like the output of eks.Cluster, this kubeconfig is an object.
const kubeconfig: pulumi.Output<any> = pulumi.secret(cluster);
const frontEnd = new OpenNebula("one", args, { providers: [new k8s.Provider("cluster", { kubeconfig })] });
export const { enrolCommand, hypervisorStates, oneadminPassword, caCertificate, backupPassword } = frontEnd;
`;

export const hostname = "one.example.net";

/** The README's example in a user's TypeScript project, with a real KVM host. */
export class UserCloud {
  readonly guests = new Guests((script) => this.run(script));
  readonly proxy: MonitoringProxy;
  /** The load balancer's address. */
  address = "";
  private args: Partial<OpenNebulaArgs> = {};

  private constructor(
    readonly namespace: string,
    readonly project: PackedProject,
    readonly server: KvmHost,
    private readonly metalLb?: MetalLb,
  ) {
    this.proxy = new MonitoringProxy({ namespace, pod: "one-0", container: "oned" });
  }

  /** Boots the host and writes the program. Nothing is deployed before `up`. Without `metalLb`, it uses the default load balancer. */
  static async create(remains: Cleanup, namespace: string, metalLb?: MetalLb): Promise<UserCloud> {
    const server = await addServer(remains, 0, createDatastoreDirectory());
    const cloud = new UserCloud(namespace, await PackedProject.create(program), server, metalLb);
    remains.add(() => removeNamespace(namespace));
    const { version, reference } = await getTestImage();
    await cloud.moveLoadBalancer(hostname);
    cloud.args = {
      version,
      namespace,
      image: { reference },
      storage: { size: "2Gi" },
      credentials: { sshPrivateKey: sampleKeys.pkcs1.privateKey },
      hostname,
      monitorAddress: cloud.address,
      tproxy: { enabled: true },
      hypervisors: [{ ...server.toHypervisorArgs(), sshHostKey: undefined }],
    };
    return cloud;
  }

  /** Boots another host, and declares it for the next `up`. VMs can migrate between the two. */
  async addSecondHost(remains: Cleanup): Promise<KvmHost> {
    const hosts = [this.server, await addServer(remains, 1, createDatastoreDirectory())] as const;
    hosts[1].host.addHostsEntry(hostname, this.address);
    for (const { host } of hosts) {
      for (const other of hosts) host.addHostsEntry(other.host.name, other.host.address);
    }
    this.args = { ...this.args, hypervisors: hosts.map((host) => host.toHypervisorArgs()) };
    return hosts[1];
  }

  /** Selects a new address for the next `up`, and makes the host resolve these names to it. */
  async moveLoadBalancer(...names: readonly string[]): Promise<void> {
    this.address = requireInitialized(
      await (this.metalLb?.findFreeAddress() ?? findFreeLoadBalancerIp()),
    );
    for (const name of names) this.setDnsRecord(name, this.address);
  }

  setDnsRecord(name: string, address: string): void {
    const file = join(this.server.host.root, "etc/hosts");
    const others = readFileSync(file, "utf8")
      .split("\n")
      .filter((line) => !line.endsWith(` ${name}`));
    writeFileSync(file, `${others.join("\n").trimEnd()}\n${address} ${name}\n`);
  }

  /** Changes inputs for this and later updates, runs plain `pulumi up`, and returns its output. */
  async up(changes: Partial<OpenNebulaArgs> = {}, ...options: readonly string[]): Promise<string> {
    const expose = this.metalLb?.buildExpose(this.address) ?? {
      type: "LoadBalancer",
      annotations: { [loadBalancerIpAnnotation]: this.address },
    };
    this.args = { ...this.args, ...changes };
    const view = await kubectl(["config", "view", "--raw", "--flatten", "--minify", "-o", "json"]);
    const cluster: unknown = JSON.parse(view);
    this.project.write(
      "settings.json",
      JSON.stringify({ args: { ...this.args, expose }, cluster }),
    );
    return this.project.succeed(["pulumi", "up", "--yes", ...options]);
  }

  /** Returns the stack's outputs that are text. */
  async readOutputs(): Promise<Record<string, string | undefined>> {
    const json = await this.project.succeed([
      "pulumi",
      "stack",
      "output",
      "--json",
      "--show-secrets",
    ]);
    return JSON.parse(json) as Record<string, string>;
  }

  async run(script: string): Promise<string> {
    return execInPod(await this.findContainer("oned"), script);
  }

  /** Prints what the proxy, onemonitord and the host's agent know, to explain a failed test. */
  async printMonitoringState(): Promise<void> {
    const logs = ["logs", "-n", this.namespace, "one-0", "-c", "sshd", "--tail=40", "--timestamps"];
    const agent = `date; ps -o lstart,args -C ruby; grep -o "<MONITOR_ADDRESS>[^/]*" /var/tmp/one_db/config
      ss -tun; cat /tmp/one-monitord-*.error`;
    const parts = await Promise.all([
      this.proxy.readStatus().then((status) => JSON.stringify(status)),
      this.run("tail -n 30 /var/log/one/monitor.log"),
      kubectl(logs),
      this.server.exec("bash", "-c", `${agent} || true`),
    ]);
    process.stdout.write(`${parts.join("\n")}\n`);
  }

  /** Runs `check` in the pod, and returns the IDs of its findings. */
  async check(...args: readonly string[]): Promise<string[]> {
    return (await this.runCheck(args)).findings.map(({ id }) => id);
  }

  /** Runs `check` in the pod, and returns its warnings. */
  async listWarnings(): Promise<string[]> {
    return (await this.runCheck([])).warnings ?? [];
  }

  private async findContainer(container: string) {
    const { namespace, args } = this;
    const pod = (args.replicas ?? 1) === 1 ? "one-0" : await waitForLeaderPod({ namespace });
    return { namespace, pod, container };
  }

  private async runCheck(args: readonly string[]) {
    const sshd = await this.findContainer("sshd");
    const answer = await execInPod(sshd, `entrypoint check ${args.join(" ")}`);
    return JSON.parse(answer) as { findings: { id: string }[]; warnings?: string[] };
  }
}
