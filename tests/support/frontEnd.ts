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

/** Arguments in addition to the minimal ones, or a function that derives them from the load balancer address. */
export type Declared =
  | Partial<OpenNebulaArgs>
  | ((address: string | undefined) => Partial<OpenNebulaArgs>);

/** A front-end in the test cluster, deployed with kubectl from rendered manifests. */
export class FrontEnd {
  readonly name = "one";
  readonly pod = "one-0";
  sshKey: Sample = sampleKeys.pkcs1;
  hostKey: Sample = sampleKeys.openssh;
  private readonly monitorKey = anotherKey();
  /** Issues the certificate for `tls.selfSigned`. */
  readonly authority = new Authority();
  /** The password for `database.bundled`. */
  private readonly databasePassword = randomBytes(12).toString("hex");
  private job: string | undefined;
  password = randomBytes(12).toString("hex");
  private readonly folder = temporaryFolder();

  private constructor(
    readonly image: TestImage,
    /** The load balancer address, if the address range is known in advance. */
    public address: string | undefined,
    /** Arguments in addition to the minimal ones. */
    public declared: Partial<OpenNebulaArgs>,
    readonly namespace: string,
    /** Whether hypervisors and storage are simulated. */
    private readonly isSimulated: boolean,
  ) {}

  /** Deploys a front-end in a dedicated namespace, and waits until it is ready. */
  static async deploy(
    overrides: Declared = {},
    namespace = `front-end-${randomBytes(4).toString("hex")}`,
    isSimulated = false,
  ): Promise<FrontEnd> {
    const image = await testImage();
    const address = await freeAddress();
    const all = typeof overrides === "function" ? overrides(address) : overrides;
    const frontEnd = new FrontEnd(image, address, all, namespace, isSimulated);
    try {
      await frontEnd.update();
    } catch (error) {
      await frontEnd.remove();
      throw error;
    }
    return frontEnd;
  }

  /** Renders the manifests for the current arguments. */
  async manifests(): Promise<Manifest[]> {
    const manifests = await rehearsed(this.stack(), true);
    const withSecrets = manifests.map(async (manifest) => {
      const stringData = await this.generated(manifest);
      return stringData === undefined ? manifest : { ...manifest, stringData };
    });
    const all = await Promise.all(withSecrets);
    return this.isSimulated ? all.map(simulated) : all;
  }

  /** Returns the data of a Secret with generated keys or passwords, which offline evaluation can't create. */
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

  /** Writes the current arguments to the stack configuration file. */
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

  /** Applies the arguments, and waits until the front-end is ready. */
  async update(overrides = this.declared): Promise<void> {
    this.declared = overrides;
    const manifests = await this.manifests();
    await apply(manifests);
    this.job = manifests.find(
      ({ kind, metadata }) =>
        kind === "Job" && metadata.name.startsWith(`${this.name}-hypervisors-`),
    )?.metadata.name;
    await this.ready();
  }

  /** Adds arguments, applies them, and returns the log of the resulting enrollment Job. */
  async enrol(extraArgs: Partial<OpenNebulaArgs> = {}): Promise<string> {
    await this.update({ ...this.declared, ...extraArgs });
    return this.enrolled();
  }

  /** Waits until the enrollment Job of the last update succeeds, and returns its log. */
  enrolled(): Promise<string> {
    if (this.job === undefined) throw new Error("The current arguments create no enrollment Job");
    return completed(this.namespace, this.job);
  }

  /** Reads the first pod, or returns undefined if it doesn't exist. */
  findPod(): Promise<Pod | undefined> {
    return find<Pod>(["pod", "-n", this.namespace, this.pod]);
  }

  /** Reads the first pod, and throws if it doesn't exist. */
  async currentPod(): Promise<Pod> {
    const pod = await this.findPod();
    if (pod === undefined) throw new Error(`Pod ${this.pod} not found`);
    return pod;
  }

  /**
   * Waits until all replicas are updated and ready. `kubectl rollout status` counts terminating pods, so after a
   * scale-down it would return before the new pod exists.
   */
  ready(): Promise<void> {
    const pairs = [
      "{.metadata.generation} {.status.observedGeneration}",
      "{.status.currentRevision} {.status.updateRevision}",
      "{.spec.replicas} {.status.readyReplicas}",
    ];
    const isSettled = (line: string): boolean =>
      line.split(",").every((pair) => /^(\S+) \1$/.test(pair));
    const statefulSet = ["statefulset", "-n", this.namespace, this.name];
    return this.explained(
      follow("all replicas are ready", isSettled, 600, pairs.join(","), ...statefulSet),
    );
  }

  /** Waits until the first pod matches a predicate. */
  podIs(description: string, predicate: (pod: Pod) => boolean, seconds = 120): Promise<void> {
    const pod = ["pods", "-n", this.namespace, `--field-selector=metadata.name=${this.pod}`];
    const passes = (line: string): boolean => predicate(JSON.parse(line) as Pod);
    return this.explained(follow(description, passes, seconds, "{@}", ...pod));
  }

  /** Appends the pod's status, events and logs to the error if the wait fails. */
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

  /** Runs a script in a container and returns its stdout. The default is oned in the first pod. */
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
      ...(address === undefined ? {} : buildLoadBalancerArgs(address)),
      ...this.declared,
    };
  }
}

// Sets all addresses explicitly, because offline evaluation can't query the load balancer.
function buildLoadBalancerArgs(address: string): Partial<OpenNebulaArgs> {
  return {
    hostname: address,
    monitorAddress: address,
    tproxy: { enabled: true, onegateRemoteAddr: address },
    expose: { type: "LoadBalancer", annotations: { [addressAnnotation]: address } },
  };
}
