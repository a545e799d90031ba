import { randomBytes } from "node:crypto";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildDatabaseInitSql } from "../../components/database/bundledCredentials";
import type { OpenNebulaArgs } from "../../index";
import { Authority } from "./authority";
import { addressAnnotation, freeAddress } from "./balancer";
import {
  apply,
  completed,
  find,
  follow,
  kubectl,
  outputIn,
  type Place,
  removeNamespace,
} from "./kubectl";
import { diagnosis, type Pod } from "./pods";
import { projectFolder } from "./projectFiles";
import { type Manifest, ownProgram, rehearsed, type RehearsedStack } from "./rehearsed";
import { anotherKey, type Sample, sampleKeys } from "./sampleKeys";
import { temporaryFolder } from "./scratch";
import { simulated } from "./simulatedDrivers";
import { testImage, type TestImage } from "./testImage";

/** What is declared beyond the least, or how it follows from the address at the load balancer. */
export type Declared =
  | Partial<OpenNebulaArgs>
  | ((address: string | undefined) => Partial<OpenNebulaArgs>);

/** A front-end on the cluster, deployed from what a rehearsal writes. */
export class FrontEnd {
  readonly name = "one";
  readonly pod = "one-0";
  sshKey: Sample = sampleKeys.pkcs1;
  hostKey: Sample = sampleKeys.openssh;
  private readonly monitorKey = anotherKey();
  /** Makes the certificate of `tls.selfSigned`. */
  readonly authority = new Authority();
  /** Of `database.bundled`. */
  private readonly databasePassword = randomBytes(12).toString("hex");
  private job: string | undefined;
  password = randomBytes(12).toString("hex");
  private readonly folder = temporaryFolder();

  private constructor(
    readonly image: TestImage,
    /** Address at the load balancer, if there is one that gives addresses that are known beforehand. */
    public address: string | undefined,
    /** What is declared beyond the least. */
    public declared: Partial<OpenNebulaArgs>,
    readonly namespace: string,
    /** Whether its hypervisors and its storage are simulated. */
    private readonly isSimulated: boolean,
  ) {}

  /** Deploys a front-end in a namespace of its own, and waits until it is ready. */
  static async deploy(
    declared: Declared = {},
    namespace = `front-end-${randomBytes(4).toString("hex")}`,
    isSimulated = false,
  ): Promise<FrontEnd> {
    const image = await testImage();
    const address = await freeAddress();
    const all = typeof declared === "function" ? declared(address) : declared;
    const frontEnd = new FrontEnd(image, address, all, namespace, isSimulated);
    try {
      await frontEnd.update();
    } catch (error) {
      await frontEnd.remove();
      throw error;
    }
    return frontEnd;
  }

  /** The objects as they are to be. */
  async manifests(): Promise<Manifest[]> {
    const manifests = await rehearsed(this.stack(), true);
    const completed = manifests.map(async (manifest) => {
      const stringData = await this.generated(manifest);
      return stringData === undefined ? manifest : { ...manifest, stringData };
    });
    const all = await Promise.all(completed);
    return this.isSimulated ? all.map(simulated) : all;
  }

  /** What a rehearsal can't make: the content of Secrets with generated keys and passwords. */
  private async generated({ kind, metadata: { name } }: Manifest): Promise<object | undefined> {
    if (kind !== "Secret") return undefined;
    const { databasePassword: password, address, monitorKey } = this;
    if (name.startsWith("one-database-login")) return { username: "oneadmin", password };
    if (name.startsWith("one-database-")) {
      return { password, "start.sql": buildDatabaseInitSql([password]) };
    }
    if (name.includes("-monitor-key")) return { "private-key": monitorKey.privateKey };
    return name === `${this.name}-tls`
      ? this.authority.issue(["localhost", ...(address === undefined ? [] : [address])])
      : undefined;
  }

  /** Writes the stack's file with what is declared now. */
  stack(): RehearsedStack & { readonly program: string } {
    copyFileSync(join(projectFolder, "Pulumi.yaml"), join(this.folder, "Pulumi.yaml"));
    const config = Object.entries({ name: this.name, ...this.args() }).map(
      ([key, value]) => [`opennebula-kubernetes:${key}`, value] as const,
    );
    // JSON is YAML.
    const text = JSON.stringify({ config: Object.fromEntries(config) });
    writeFileSync(join(this.folder, "Pulumi.test.yaml"), text, { mode: 0o600 });
    return { title: "test", folder: this.folder, stack: "test", program: ownProgram };
  }

  /** Brings the cluster to what is declared, and waits until it is ready. */
  async update(declared = this.declared): Promise<void> {
    this.declared = declared;
    const manifests = await this.manifests();
    await apply(manifests);
    this.job = manifests.find(
      ({ kind, metadata }) =>
        kind === "Job" && metadata.name.startsWith(`${this.name}-hypervisors-`),
    )?.metadata.name;
    await this.ready();
  }

  /** Declares something more, and returns what the enrolment says that this begins. */
  async enrol(more: Partial<OpenNebulaArgs> = {}): Promise<string> {
    await this.update({ ...this.declared, ...more });
    return this.enrolled();
  }

  /** Waits until the Job that the last update began has gone well, and returns its log. */
  enrolled(): Promise<string> {
    if (this.job === undefined) throw new Error("nothing is declared that would need a Job");
    return completed(this.namespace, this.job);
  }

  /** The pod, or undefined while there is none. */
  findPod(): Promise<Pod | undefined> {
    return find<Pod>(["pod", "-n", this.namespace, this.pod]);
  }

  /** The pod, which must be there. */
  async currentPod(): Promise<Pod> {
    const pod = await this.findPod();
    if (pod === undefined) throw new Error(`there is no pod ${this.pod}`);
    return pod;
  }

  /**
   * Waits until all declared pods are ready, and no former one is left. `kubectl rollout status` would count pods that are
   * ending, and answer before a front-end with fewer replicas has its new pod.
   */
  ready(): Promise<void> {
    const pairs = [
      "{.metadata.generation} {.status.observedGeneration}",
      "{.status.currentRevision} {.status.updateRevision}",
      "{.spec.replicas} {.status.readyReplicas}",
    ];
    const isSettled = (line: string): boolean =>
      line.split(",").every((pair) => /^(\S+) \1$/.test(pair));
    const set = ["statefulset", "-n", this.namespace, this.name];
    return this.explained(
      follow("all declared pods are ready", isSettled, 600, pairs.join(","), ...set),
    );
  }

  /** Waits for something that is true of the pod. */
  podIs(what: string, test: (pod: Pod) => boolean, seconds = 120): Promise<void> {
    const pod = ["pods", "-n", this.namespace, `--field-selector=metadata.name=${this.pod}`];
    const passes = (line: string): boolean => test(JSON.parse(line) as Pod);
    return this.explained(follow(what, passes, seconds, "{@}", ...pod));
  }

  /** Says what there is to say of the pod if this fails. */
  private async explained(waiting: Promise<void>): Promise<void> {
    try {
      await waiting;
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      throw new Error(`${message}\n${await diagnosis(this.namespace, this.pod)}`, { cause: error });
    }
  }

  place(container: string): Place {
    return { namespace: this.namespace, pod: this.pod, container };
  }

  /** What a script printed that ran beside oned, in the first pod unless another one is named. */
  run(script: string, pod = this.pod, container = "oned"): Promise<string> {
    return outputIn({ namespace: this.namespace, pod, container }, script);
  }

  log(container: string): Promise<string> {
    return kubectl(["logs", "-n", this.namespace, this.pod, "-c", container]);
  }

  remove(): Promise<void> {
    return removeNamespace(this.namespace);
  }

  private args(): OpenNebulaArgs {
    const { address, image } = this;
    return {
      version: image.version,
      namespace: this.namespace,
      image: { reference: image.reference },
      storage: { size: "1Gi" },
      credentials: {
        oneadminPassword: this.password,
        sshPrivateKey: this.sshKey.privateKey,
        sshHostKey: this.hostKey.privateKey,
      },
      ...(address === undefined ? {} : balanced(address)),
      ...this.declared,
    };
  }
}

// All addresses are given: a rehearsal can't ask the load balancer.
function balanced(address: string): Partial<OpenNebulaArgs> {
  return {
    hostname: address,
    monitorAddress: address,
    tproxy: { enabled: true, onegateRemoteAddr: address },
    expose: { type: "LoadBalancer", annotations: { [addressAnnotation]: address } },
  };
}
