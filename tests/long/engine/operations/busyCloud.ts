import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { OpenNebulaArgs } from "../../../../index";
import { callAsOneadmin, type RpcValue } from "../../../image/support/xmlRpc";
import {
  exposedServices,
  parallelActions,
  slowProbes,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { execInPod, kubectl } from "../../../support/kubernetes/kubectl";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { projectRoot } from "../../../support/projectFiles";
import { closeServer } from "../../../support/servers/fakeHttpServer";
import { eventually } from "../../../support/util/eventually";
import { runForOutput } from "../../../support/util/runCommand";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import { UserCloud } from "../hosts/userCloud";

export const password = "A-password-of-the-busy-cloud";

/** The template of every VM, without its disk. */
export const vmTemplate = 'CPU=0.05 MEMORY=16 NIC=[NETWORK_ID=0] FEATURES=[ACPI="yes"]';

/** Returns the text of the first element with this name. */
export function readField(xml: string, name: string): string {
  return (
    new RegExp(`<${name}>(?:<!\\[CDATA\\[)?(.*?)(?:\\]\\]>)?</${name}>`, "s").exec(xml)?.[1] ?? ""
  );
}

/** A front-end that plain Pulumi deploys, with two real hosts whose links can be slowed down. */
export class BusyCloud {
  /** A raw disk of random data, whose guest only obeys the power button. */
  readonly disk = randomBytes(12 << 20);
  imageUrl = "";
  /** Overrides the timeout of API calls. */
  callSeconds: number | undefined;
  private megabits = 0;
  private restarts = 0;

  private constructor(
    readonly stack: UserCloud,
    readonly hosts: readonly [KvmHost, KvmHost],
  ) {}

  /** Boots the hosts and serves the disk. */
  static async create(remains: Cleanup, namespace: string): Promise<BusyCloud> {
    const stack = await UserCloud.create(remains, namespace);
    const hosts = [stack.server, await stack.addSecondHost(remains)] as const;
    const cloud = new BusyCloud(stack, hosts);
    const source = readFileSync(join(projectRoot, "tests/outside-host/acpi-guest.asm"), "base64");
    const assemble = `cd /tmp; base64 -d <<<${source} >guest.asm; nasm -o guest guest.asm; base64 guest`;
    cloud.disk.write(await hosts[0].runAsRoot(assemble), "base64");
    await cloud.serveDisk(remains);
    return cloud;
  }

  /** Deploys the front-end, and creates a network with a firewall, an image and a service template. */
  async deploy(args: Partial<OpenNebulaArgs>): Promise<void> {
    await this.stack.up(
      {
        credentials: { sshPrivateKey: sampleKeys.pkcs1.privateKey, oneadminPassword: password },
        storage: { size: "2Gi", datastores: { size: "2Gi", accessMode: "ReadWriteMany" } },
        services: exposedServices,
        tls: { enabled: false },
        settings: [...slowProbes(30, "STATE_VM", "EXEC_VM"), parallelActions],
        ...args,
      },
      "--skip-preview",
    );
    const role = { type: "vm", template_id: 0, cardinality: 1 };
    const roles = [
      { ...role, name: "first" },
      { ...role, name: "second", parents: ["first"] },
    ];
    await this.call(
      "vn.allocate",
      "NAME=private VN_MAD=fw BRIDGE=guests AR=[TYPE=IP4,IP=10.77.0.10,SIZE=200]",
      -1,
    );
    await this.waitForImage(await this.createImage());
    await this.call("template.allocate", `NAME=guest ${vmTemplate} DISK=[IMAGE_ID=0]`);
    await this.run(
      `echo '${JSON.stringify({ name: "pair", deployment: "straight", roles })}' | oneflow-template create`,
    );
  }

  call(method: string, ...params: readonly RpcValue[]): Promise<string> {
    return callAsOneadmin(
      { address: this.stack.address, password, seconds: this.callSeconds },
      method,
      ...params,
    );
  }

  /** Runs a script in the leader's pod. */
  async run(script: string, container = "oned"): Promise<string> {
    const { namespace } = this.stack;
    return execInPod({ namespace, pod: await this.findLeader(), container }, script);
  }

  findLeader(): Promise<string> {
    return waitForLeaderPod(this.stack);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return kubectl(["-n", this.stack.namespace, ...args], { seconds: 900 });
  }

  /** Evicts a pod, as a node drain does. */
  async evict(name: string): Promise<void> {
    const path = `/api/v1/namespaces/${this.stack.namespace}/pods/${name}/eviction`;
    const input = JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
    await kubectl(["create", "--raw", path, "-f", "-"], { input });
  }

  /** Waits until all replicas are ready, and none is terminating. */
  async waitForPods(): Promise<void> {
    const replicas = Number(
      await this.kubectl("get", "statefulset", "one", "-o", "jsonpath={.spec.replicas}"),
    );
    const isReady = async () =>
      (await this.kubectl("get", "pods")).match(/^one-\d +(\d+)\/\1 +Running/gm)?.length ===
      replicas;
    await eventually("the pods are ready", isReady, 600, 2000);
  }

  /** Restarts the pods with plain `pulumi up` and a new pod annotation, and returns its output. */
  restartPods(): Promise<string> {
    const annotations = { "example.net/restart": String(++this.restarts) };
    return this.stack.up({ pod: { annotations } }, "--skip-preview");
  }

  /** Lists the reconciler's steps in the leader's log. */
  async listSettlements(since: Date): Promise<string[]> {
    const log = await this.kubectl(
      "logs",
      await this.findLeader(),
      "-c",
      "oned",
      `--since-time=${since.toISOString()}`,
    );
    return log.match(/(?<=^\w+ \d+: settling ).*/gm) ?? [];
  }

  /** Returns the findings of `check`. */
  async check(): Promise<{ id: string; advice: string }[]> {
    const result = await this.run("entrypoint check", "sshd");
    return (JSON.parse(result) as { findings: { id: string; advice: string }[] }).findings;
  }

  /** Starts a download of the disk, and returns the image's ID. */
  async createImage(attributes = ""): Promise<number> {
    const template = `NAME=${randomBytes(4).toString("hex")} PATH="${this.imageUrl}" ${attributes}`;
    return Number(await this.call("image.allocate", template, 1, true));
  }

  async waitForImage(id: number, seconds = 120): Promise<void> {
    const isReady = async () => readField(await this.call("image.info", id), "STATE") === "1";
    await eventually(`image ${id} is ready`, isReady, seconds);
  }

  /** Limits both directions of the hosts' links, and slows image downloads. 0 removes the limit. */
  async throttle(megabits: number): Promise<void> {
    this.megabits = megabits;
    const qdisc = megabits === 0 ? "pfifo" : `tbf rate ${megabits}mbit burst 64k latency 50ms`;
    for (const host of this.hosts) {
      const peer = await host.runAsRoot(
        `tc qdisc replace dev eth0 root ${qdisc}; cat /sys/class/net/eth0/iflink`,
      );
      const link = new RegExp(`^${peer}: ([^@]+)`, "m").exec(
        await runForOutput("ip", ["-o", "link"]),
      );
      await runForOutput("tc", [
        "qdisc",
        "replace",
        "dev",
        link?.[1] ?? "",
        "root",
        ...qdisc.split(" "),
      ]);
    }
  }

  private async serveDisk(remains: Cleanup): Promise<void> {
    const server = createServer(({ method }, response) => {
      response.writeHead(200, { "content-length": this.disk.length });
      const send = async () => {
        const chunk = 256 << 10;
        for (
          let at = 0;
          method === "GET" && at < this.disk.length && !response.destroyed;
          at += chunk
        ) {
          response.write(this.disk.subarray(at, at + chunk));
          if (this.megabits > 0) await sleep(8000 / this.megabits);
        }
        response.end();
      };
      void send();
    });
    await once(server.listen(0, getWorkstationAddress()), "listening");
    remains.add(() => {
      closeServer(server);
      return Promise.resolve();
    });
    this.imageUrl = `http://${getWorkstationAddress()}:${(server.address() as AddressInfo).port}/disk`;
  }
}
