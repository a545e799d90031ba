import { loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { OpenNebulaArgs } from "../../../index";
import { callAsOneadmin, type OnedAccess } from "../../image/support/xmlRpc";
import { MetalLb } from "../cluster/metalLb";
import { coreServices, replicaTestArgs } from "../cluster/replicaSettings";
import { TestFrontEnd } from "../cluster/testFrontEnd";
import { allKinds, type KindName, Writers } from "../cluster/writers";
import { kubectl, createStorageClasses } from "../kubernetes/kubectl";
import type { Cleanup } from "../mocha/cleanup";
import { requireInitialized } from "../mocha/requireInitialized";
import { eventually } from "../util/eventually";
import { startExternalRelay } from "./externalRelay";
import type { Fault, Outage, Strike } from "./faults";
import { MonitoringTraffic } from "./monitoringTraffic";
import { type Replica, ReplicaWatch } from "./replicaWatch";
import { Timeline } from "./timeline";
import { WorkerNodes } from "./workerNodes";

/** What a fault cost the clients. */
export interface FaultResult {
  /** Seconds from the moment that a quorum of oned processes could talk until every kind of write had worked. */
  readonly secondsAfterQuorum: number;
  /** The longest time without any acknowledged write until then, including the time without a quorum. */
  readonly pauseSeconds: number;
  /** The same while the remaining nodes returned. */
  readonly returnPauseSeconds: number;
  /** The machine's load average, without which the times mean little. */
  readonly load: number;
}

/** How a scenario differs from a lean front-end with SQLite. */
export interface ScenarioOptions {
  readonly declared?: Partial<OpenNebulaArgs>;
  /** A namespace that already exists. */
  readonly namespace?: string;
}

/** What a replica's own oned reports. */
interface RaftState {
  readonly leads: boolean;
  readonly term: number;
  readonly index: number;
}

/** A replica and what happens to its node. */
interface Victim extends Replica {
  readonly outage: Outage;
}

/** Long enough to tell a slow machine from a blocked front-end. */
const patienceSeconds = 90;

/** Matches oned's configuration dump, the startup of its drivers, and the beacons of MonitoringTraffic. */
const routineLogLine = /\/oned ([A-Z_]+=|-{5})|\[(DrM|Lis|VMM|HKM|PLM|MKP)\]\[I\]|unknown host/;

/** Three replicas behind MetalLB on three worker nodes that can fail, with clients and monitoring traffic from outside. */
export class Scenario {
  readonly timeline = new Timeline();
  readonly writes: Writers;
  readonly replicas: ReplicaWatch;
  /** Whether `inject` checks UDP monitoring, which needs an image with the monitoring proxy. */
  checksMonitoring = true;
  private readonly monitoring: MonitoringTraffic;
  private readonly kinds: readonly KindName[];
  private readonly unrestored = new Set<Victim>();

  /** `client` leads to the front-end through a host outside the cluster. */
  private constructor(
    readonly frontEnd: TestFrontEnd,
    readonly nodes: WorkerNodes,
    private readonly metalLb: MetalLb,
    readonly client: OnedAccess,
  ) {
    const { isStub } = frontEnd.image;
    this.kinds = isStub ? ["user"] : allKinds;
    this.replicas = new ReplicaWatch(frontEnd.namespace, this.timeline);
    this.monitoring = new MonitoringTraffic(requireInitialized(client.address));
    this.writes = new Writers(client, { timeline: this.timeline });
    this.writes.startAtFixedRate(isStub ? ["user"] : ["template", "user", "document"], 1000);
    if (!isStub) this.writes.startReading();
  }

  /** Starts nodes, a front-end and its traffic, and registers their removal. */
  static async start(remains: Cleanup, options: ScenarioOptions = {}): Promise<Scenario> {
    const { declared, namespace } = options;
    const nodes = await WorkerNodes.add("faults", 3);
    remains.add(() => nodes.remove());
    // While a shared volume waits for its first consumer, the scheduler may put two replicas on that consumer's node.
    const storageClass = `shared-${requireInitialized(nodes.names[0])}`;
    await createStorageClasses([storageClass], { volumeBindingMode: "Immediate" });
    remains.add(() => kubectl(["delete", "storageclass", storageClass]));
    const datastores = { ...replicaTestArgs.storage.datastores, storageClass };
    const storage = { ...replicaTestArgs.storage, datastores };
    const services = { ...replicaTestArgs.services, ...coreServices, onegate: { enabled: false } };
    const lean = { storage, services, tproxy: { enabled: false } };
    const metalLb = await MetalLb.start(remains, nodes);
    const address = await metalLb.findFreeAddress();
    const network = {
      hostname: address,
      monitorAddress: address,
      expose: metalLb.buildExpose(address),
    };
    const args = { ...lean, ...network, replicas: 3, scheduling: nodes.scheduling, ...declared };
    const frontEnd = await TestFrontEnd.deploy(args, namespace);
    remains.add(() => frontEnd.remove());
    frontEnd.address = address;
    const client = {
      address: await startExternalRelay(remains, address),
      password: frontEnd.password,
    };
    const scenario = new Scenario(frontEnd, nodes, metalLb, client);
    remains.add(() => scenario.stop());
    await scenario.waitUntilHealthy().catch(async (error: unknown) => {
      process.stdout.write(`${await scenario.readLogs(new Date(0))}\n`);
      throw error;
    });
    return scenario;
  }

  /**
   * Injects a fault, checks that writes and UDP monitoring work with a bare quorum, and brings all nodes back.
   * `meanwhile` runs while one node is still lost.
   */
  async inject(fault: Fault, meanwhile?: () => Promise<void>): Promise<FaultResult> {
    const lost = await this.chooseVictims(fault.strikes);
    const began = Date.now();
    let quorum = await this.strike(lost, fault.staggerSeconds);
    if (lost.length > 1) {
      await sleep(fault.downSeconds * 1000);
      const first = requireInitialized(fault.lastReturnsFirst ? lost.pop() : lost.shift());
      quorum = await this.restore(first);
    }
    const written = await this.writes.writeEach(this.kinds, patienceSeconds);
    const remaining = requireInitialized(lost[0]);
    const leader = await this.replicas.waitForLeader([remaining.name]);
    if (this.checksMonitoring) {
      await this.monitoring.waitForArrival(this.frontEnd.namespace, leader.name, patienceSeconds);
    }
    const pauseSeconds = this.writes.measureLongestPause(began);
    const load = loadavg()[0] ?? NaN;
    const remainingMs = Math.max(0, quorum + fault.downSeconds * 1000 - Date.now());
    await Promise.all([meanwhile?.(), sleep(remainingMs)]);

    const returned = Date.now();
    await this.restore(remaining);
    await this.waitUntilHealthy();
    const returnPauseSeconds = this.writes.measureLongestPause(returned);
    const secondsAfterQuorum = (written - quorum) / 1000;
    return { secondsAfterQuorum, pauseSeconds, returnPauseSeconds, load };
  }

  /** Brings back the nodes that a failed injection has left behind. */
  async restoreAll(): Promise<void> {
    if (this.unrestored.size === 0) return;
    await Promise.all([...this.unrestored].map((victim) => this.restore(victim)));
    await this.waitUntilHealthy();
  }

  /** Waits until all replicas are ready, follow one leader, and every kind of write works. */
  async waitUntilHealthy(): Promise<void> {
    const isHealthy = async (): Promise<boolean> => {
      const { all } = this.replicas;
      if (all.length < 3 || !all.every(({ ready }) => ready)) return false;
      // The Ready condition of a pod on a lost node is stale.
      const states = await Promise.all(all.map(({ name }) => this.readRaftState(name)));
      const terms = new Set(states.map((state) => state?.term));
      const indexes = states.map((state) => state?.index ?? NaN);
      const lag = Math.max(...indexes) - Math.min(...indexes);
      return terms.size === 1 && lag < 10 && states.some((state) => state?.leads === true);
    };
    await eventually("all replicas are ready and have caught up", isHealthy, 600, 500);
    await this.replicas.waitForLeader();
    await this.writes.writeEach(this.kinds, patienceSeconds);
  }

  /** Lists the acknowledged writes that a replica still lacks after it has had time to apply them. */
  async findLostWrites(): Promise<string[]> {
    const before = Date.now();
    let lost: string[] = [];
    for (let attempt = 0; attempt === 0 || (attempt < 5 && lost.length > 0); attempt++) {
      await sleep(2000);
      const lists = this.replicas.all.map(async ({ name, address }) =>
        (await this.writes.findLost(address, before)).map((object) => `${name} lacks ${object}`),
      );
      lost = (await Promise.all(lists)).flat();
    }
    return lost;
  }

  /** Asks a replica's own oned for its state. Returns undefined if it doesn't answer. */
  async readRaftState(name: string): Promise<RaftState | undefined> {
    const { address } = this.replicas.get(name);
    if (address === "") return undefined;
    const access = { address, password: this.frontEnd.password, seconds: 1 };
    const status = await callAsOneadmin(access, "zone.raftstatus").catch(() => undefined);
    if (status === undefined) return undefined;
    const read = (field: string): number =>
      Number(new RegExp(`<${field}>(\\d+)`).exec(status)?.[1]);
    return { leads: read("STATE") === 3, term: read("TERM"), index: read("LOG_INDEX") };
  }

  /** Returns the timeline and the logs of oned and the raft containers from a time on, in chronological order. */
  async readLogs(since: Date): Promise<string> {
    const flags = ["-n", this.frontEnd.namespace, `--since-time=${since.toISOString()}`];
    const logs = this.replicas.all.flatMap(({ name }) =>
      ["oned", "raft"].flatMap((container) =>
        // After a power failure, the previous container has the log up to the failure.
        ["--previous=true", "--previous=false"].map(async (instance) => {
          const options = [...flags, "--timestamps", instance, "-c", container];
          const lines = (await kubectl(["logs", name, ...options])).split("\n");
          return lines.map((line) => line.replace(" ", ` ${name}/${container} `));
        }),
      ),
    );
    const results = await Promise.allSettled(logs);
    const lines = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    const relevant = lines.filter((line) => !routineLogLine.test(line));
    return [...relevant, ...this.timeline.listSince(since)].sort().join("\n").trim();
  }

  /** Returns the replica on the node that announces the load balancer's address. */
  async findAnnouncer(): Promise<Replica | undefined> {
    const announcing = await this.metalLb.findAnnouncingNode(this.frontEnd.namespace);
    return this.replicas.all.find(({ node }) => node === announcing);
  }

  /** Stops the traffic. */
  async stop(): Promise<void> {
    this.monitoring.stop();
    this.replicas.stop();
    await this.writes.stop();
  }

  private async chooseVictims(strikes: readonly Strike[]): Promise<Victim[]> {
    const leader = await this.replicas.waitForLeader();
    const { all } = this.replicas;
    if (new Set(all.map(({ node }) => node)).size < all.length) {
      throw new Error(`two replicas share a node: ${JSON.stringify(all)}`);
    }
    const [first, second] = all.filter(({ name }) => name !== leader.name);
    const announcer = await this.findAnnouncer();
    const byRole = { leader, announcer, "first follower": first, "second follower": second };
    return strikes.map(({ role, outage }) => ({ ...requireInitialized(byRole[role]), outage }));
  }

  /** Returns the time at which the last node was lost. */
  private async strike(victims: readonly Victim[], staggerSeconds: number): Promise<number> {
    for (const [index, victim] of victims.entries()) {
      const { name, node, outage } = victim;
      this.unrestored.add(victim);
      if (index > 0) await sleep(staggerSeconds * 1000);
      this.timeline.record("test", `${outage} of ${node} with ${name}`);
      if (outage === "power failure") await this.nodes.powerOff(node);
      else if (outage === "partition") await this.nodes.partition(node);
      else await this.nodes.drain(node);
      this.timeline.record("test", `${node} is out of service`);
    }
    return Date.now();
  }

  /** Returns the time at which the replica's oned first answered again. */
  private async restore(victim: Victim): Promise<number> {
    const { name, node, outage } = victim;
    this.unrestored.delete(victim);
    this.timeline.record("test", `${node} returns`);
    if (outage === "power failure") await this.nodes.powerOn(node);
    else if (outage === "partition") await this.nodes.heal(node);
    else await this.nodes.uncordon(node);
    const answers = async (): Promise<boolean> => (await this.readRaftState(name)) !== undefined;
    await eventually(`oned answers in ${name}`, answers, 600, 200);
    this.timeline.record("test", `oned answers in ${name}`);
    return Date.now();
  }
}
