import { randomBytes } from "node:crypto";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildDatabaseInitSql } from "../../../components/database/bundledSecrets";
import type { OpenNebulaArgs } from "../../../index";
import { getTestImage, type TestImage } from "../image/testImage";
import {
  applyManifests,
  waitForJob,
  findKubeObject,
  watchUntil,
  kubectl,
  execInPod,
  type ContainerRef,
  removeNamespace,
} from "../kubernetes/kubectl";
import { collectPodDiagnostics, type Pod } from "../kubernetes/podStatus";
import { projectRoot } from "../projectFiles";
import {
  type Manifest,
  repositoryProgram,
  renderStackManifests,
  type StackLocation,
} from "../pulumi/renderedManifests";
import { generateUserKey, type SampleKeyPair, sampleKeys } from "../util/sampleKeys";
import { createTempDir } from "../util/tempDir";
import { type CertificateFiles, TestCa } from "../util/testCa";
import { loadBalancerIpAnnotation, findFreeLoadBalancerIp } from "./loadBalancer";
import { withSimulatedDrivers } from "./simulatedDrivers";

/** Arguments in addition to the minimal ones, or a function that derives them from the load balancer address. */
export type FrontEndOverrides =
  | Partial<OpenNebulaArgs>
  | ((address: string | undefined) => Partial<OpenNebulaArgs>);

/** A front-end in the test cluster, deployed with kubectl from rendered manifests. */
export class TestFrontEnd {
  readonly name = "one";
  readonly pod = "one-0";
  sshKey: SampleKeyPair = sampleKeys.pkcs1;
  hostKey: SampleKeyPair = sampleKeys.openssh;
  private readonly monitorKey = generateUserKey();
  /** Issues the certificate for `tls.selfSigned`. */
  readonly ca = new TestCa();
  /** The password for `database.bundled`. */
  private readonly databasePassword = randomBytes(12).toString("hex");
  private databaseCertificate: CertificateFiles | undefined;
  /** The data of the Secrets with credentials, by their names without the hash. */
  private readonly credentialData = new Map<string, object>();
  private job: string | undefined;
  password = randomBytes(12).toString("hex");
  private readonly directory = createTempDir();

  private constructor(
    readonly image: TestImage,
    /** The load balancer address, if the address range is known in advance. */
    public address: string | undefined,
    /** Arguments in addition to the minimal ones. */
    public overrides: Partial<OpenNebulaArgs>,
    readonly namespace: string,
    /** Whether hypervisors and storage are simulated. */
    private readonly isSimulated: boolean,
  ) {}

  /** Deploys a front-end in a dedicated namespace, and waits until it is ready. */
  static async deploy(
    overrides: FrontEndOverrides = {},
    namespace = `front-end-${randomBytes(4).toString("hex")}`,
    isSimulated = false,
  ): Promise<TestFrontEnd> {
    const image = await getTestImage();
    const address = await findFreeLoadBalancerIp();
    const all = typeof overrides === "function" ? overrides(address) : overrides;
    const frontEnd = new TestFrontEnd(image, address, all, namespace, isSimulated);
    try {
      await frontEnd.update();
    } catch (error) {
      await frontEnd.remove();
      throw error;
    }
    return frontEnd;
  }

  /** Renders the manifests for the current arguments. */
  async renderManifests(): Promise<Manifest[]> {
    const manifests = await renderStackManifests(this.writeStack(), true);
    const withSecrets = manifests.map(async (manifest) => {
      const stringData = await this.generateSecretData(manifest);
      return stringData === undefined ? manifest : { ...manifest, stringData };
    });
    const all = await Promise.all(withSecrets);
    return this.isSimulated ? all.map(withSimulatedDrivers) : all;
  }

  /** Returns the data of a Secret with generated keys or passwords, which offline evaluation can't create. */
  private async generateSecretData({
    kind,
    metadata: { name },
    stringData,
  }: Manifest): Promise<object | undefined> {
    if (kind !== "Secret") return undefined;
    const { databasePassword: password, address, monitorKey } = this;
    const [prefix] = /^one-(credentials|host-key)-/.exec(name) ?? [];
    if (prefix !== undefined) {
      // With `restore`, only a deployment reads the credentials from the backup. They are those from before.
      if (this.overrides.restore !== undefined) return this.credentialData.get(prefix);
      this.credentialData.set(prefix, stringData as object);
    }
    if (name.startsWith("one-database-login")) return { username: "oneadmin", password };
    if (name.startsWith("one-database-tls")) {
      this.databaseCertificate ??= await new TestCa().issue(["one-database"]);
      return { ...(stringData as object), ...this.databaseCertificate };
    }
    if (name.startsWith("one-database-server")) {
      return { password, "start.sql": buildDatabaseInitSql([password]) };
    }
    if (name.includes("-monitor-key")) return { "private-key": monitorKey.privateKey };
    return name === `${this.name}-tls`
      ? this.ca.issue(["localhost", ...(address === undefined ? [] : [address])])
      : undefined;
  }

  /** Writes the current arguments to the stack configuration file. */
  writeStack(): StackLocation & { readonly program: string } {
    copyFileSync(join(projectRoot, "Pulumi.yaml"), join(this.directory, "Pulumi.yaml"));
    const config = Object.entries({ name: this.name, ...this.buildArgs() }).map(
      ([key, value]) => [`opennebula-kubernetes:${key}`, value] as const,
    );
    // JSON is YAML.
    const text = JSON.stringify({ config: Object.fromEntries(config) });
    writeFileSync(join(this.directory, "Pulumi.test.yaml"), text, { mode: 0o600 });
    return { title: "test", directory: this.directory, stack: "test", program: repositoryProgram };
  }

  /** Applies the arguments, and waits until the front-end is ready. */
  async update(overrides = this.overrides): Promise<void> {
    this.overrides = overrides;
    const manifests = await this.renderManifests();
    await applyManifests(manifests);
    this.job = manifests.find(
      ({ kind, metadata }) =>
        kind === "Job" && metadata.name.startsWith(`${this.name}-hypervisors-`),
    )?.metadata.name;
    await this.waitUntilReady();
  }

  /** Adds arguments, applies them, and returns the log of the resulting enrollment Job. */
  async enroll(extraArgs: Partial<OpenNebulaArgs> = {}): Promise<string> {
    await this.update({ ...this.overrides, ...extraArgs });
    return this.waitForEnrollment();
  }

  /** Waits until the enrollment Job of the last update succeeds, and returns its log. */
  waitForEnrollment(): Promise<string> {
    if (this.job === undefined) throw new Error("The current arguments create no enrollment Job");
    return waitForJob(this.namespace, this.job);
  }

  /** Reads the first pod, or returns undefined if it doesn't exist. */
  findPod(): Promise<Pod | undefined> {
    return findKubeObject<Pod>(["pod", "-n", this.namespace, this.pod]);
  }

  /** Reads the first pod, and throws if it doesn't exist. */
  async getPod(): Promise<Pod> {
    const pod = await this.findPod();
    if (pod === undefined) throw new Error(`Pod ${this.pod} not found`);
    return pod;
  }

  /**
   * Waits until all replicas are updated and ready. `kubectl rollout status` counts terminating pods, so after a
   * scale-down it would return before the new pod exists.
   */
  waitUntilReady(): Promise<void> {
    const pairs = [
      "{.metadata.generation} {.status.observedGeneration}",
      "{.status.currentRevision} {.status.updateRevision}",
      "{.spec.replicas} {.status.readyReplicas}",
    ];
    const isSettled = (line: string): boolean =>
      line.split(",").every((pair) => /^(\S+) \1$/.test(pair));
    const statefulSet = ["statefulset", "-n", this.namespace, this.name];
    return this.withDiagnostics(
      watchUntil("all replicas are ready", isSettled, 600, pairs.join(","), ...statefulSet),
    );
  }

  /** Waits until the first pod matches a predicate. */
  waitForPod(description: string, predicate: (pod: Pod) => boolean, seconds = 120): Promise<void> {
    const pod = ["pods", "-n", this.namespace, `--field-selector=metadata.name=${this.pod}`];
    const passes = (line: string): boolean => predicate(JSON.parse(line) as Pod);
    return this.withDiagnostics(watchUntil(description, passes, seconds, "{@}", ...pod));
  }

  /** Appends the pod's status, events and logs to the error if the wait fails. */
  private async withDiagnostics(waiting: Promise<void>): Promise<void> {
    try {
      await waiting;
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      throw new Error(`${message}\n${await collectPodDiagnostics(this.namespace, this.pod)}`, {
        cause: error,
      });
    }
  }

  getContainerRef(container: string): ContainerRef {
    return { namespace: this.namespace, pod: this.pod, container };
  }

  /** Runs a script in a container and returns its stdout. The default is oned in the first pod. */
  run(script: string, pod = this.pod, container = "oned"): Promise<string> {
    return execInPod({ namespace: this.namespace, pod, container }, script);
  }

  readLog(container: string): Promise<string> {
    return kubectl(["logs", "-n", this.namespace, this.pod, "-c", container]);
  }

  remove(): Promise<void> {
    return removeNamespace(this.namespace);
  }

  private buildArgs(): OpenNebulaArgs {
    const { address, image } = this;
    return {
      version: image.version,
      namespace: this.namespace,
      image: { reference: image.reference },
      storage: { size: "1Gi" },
      // The tests of these features enable them.
      tls: { enabled: false },
      backup: { enabled: false },
      credentials: {
        oneadminPassword: this.password,
        sshPrivateKey: this.sshKey.privateKey,
        sshHostKey: this.hostKey.privateKey,
      },
      ...(address === undefined ? {} : buildLoadBalancerArgs(address)),
      ...this.overrides,
    };
  }
}

// Sets all addresses explicitly, because offline evaluation can't query the load balancer.
function buildLoadBalancerArgs(address: string): Partial<OpenNebulaArgs> {
  return {
    hostname: address,
    monitorAddress: address,
    tproxy: { enabled: true, onegateRemoteAddr: address },
    expose: { type: "LoadBalancer", annotations: { [loadBalancerIpAnnotation]: address } },
  };
}
