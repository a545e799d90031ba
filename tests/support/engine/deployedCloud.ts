import { randomBytes } from "node:crypto";
import { expect } from "chai";
import { getTestImage } from "../image/testImage";
import { kubectl, readJsonPath, removeNamespace, runJob } from "../kubernetes/kubectl";
import { projectRoot } from "../projectFiles";
import { runForOutput } from "../util/runCommand";
import { type Program, type Route, RoutedStack } from "./routes";

/** A version of the package, and the container image to deploy with it. */
interface Release {
  /** Path of a compiled checkout. */
  readonly checkout: string;
  /** Reference of the image. The default is the shared test image. */
  readonly image?: string | undefined;
}

/** A protected front-end with marked data, in a Namespace that its program declares. One route runs all commands. */
export class DeployedCloud {
  /** Name of the front-end and its namespace. Empty while nothing is deployed. */
  name = "";
  stack = new RoutedStack();
  private args: object = {};
  private data = "";

  constructor(private readonly route: Route) {}

  get dataClaim(): string {
    return `data-${this.name}-0`;
  }

  /** Deploys a new stack with a release. Later commands use this repository's package and the shared test image. */
  async deploy({ checkout, image }: Release = { checkout: projectRoot }): Promise<void> {
    await this.remove();
    // The name is random, so that no retained volume of an earlier deployment matches it.
    this.name = `data-loss-${randomBytes(3).toString("hex")}`;
    const { reference, version } = await getTestImage();
    const off = { enabled: false };
    // oned exits if a driver takes 10 seconds to start, which happens on a busy node with the default CPU request.
    const oned = { resources: { requests: { cpu: "600m", memory: "512Mi" } } };
    this.setArgs({
      version,
      image: { reference },
      createNamespace: false,
      services: { oned, fireedge: off, guacd: off, oneflow: off, onegate: off, hem: off },
      storage: { size: "2Gi" },
      backup: { schedule: "0 0 1 1 *", repository: { volume: { size: "1Gi" } } },
    });
    this.declare({ args: { image: { reference: image ?? reference } } });
    await this.stack.initialize();
    this.stack.installPackage(checkout);
    await this.succeed(["up", "--yes", "--skip-preview"]);
    this.stack.installPackage(projectRoot);
    await this.exec("sh", "-c", "head -c 32 /dev/urandom >/var/lib/one/canary");
    await this.query("CREATE TABLE canary AS SELECT hex(randomblob(16))");
    this.data = await this.readData();
  }

  /** Deletes the namespace with its volumes, and abandons the stack. */
  async remove(): Promise<void> {
    if (this.name === "") return;
    await removeNamespace(this.name);
    this.name = "";
    this.stack = new RoutedStack();
    this.args = {};
  }

  /** Changes inputs of the component for all later commands. */
  setArgs(args: object): void {
    this.args = { ...this.args, ...args };
    this.declare();
  }

  /** Writes the program, with changes that last until the next call. */
  declare(change: Partial<Program> = {}): void {
    const { name } = this;
    const args = { ...this.args, ...change.args };
    this.stack.declare({ name, declaredNamespace: name, protect: true, ...change, args });
  }

  /** Runs a Pulumi command that must succeed, and returns its output. */
  succeed(command: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
    return this.stack.succeed(this.route, command, variables);
  }

  /** Runs a Pulumi command that must fail with this message, and returns its output. */
  async expectRejection(
    command: readonly string[],
    message: RegExp,
    variables: NodeJS.ProcessEnv = {},
  ): Promise<string> {
    const { code, output } = await this.stack.run(this.route, command, variables);
    expect(message.test(output), `${message} in:\n${output}`).to.equal(true);
    expect(code, output).not.to.equal(0);
    return output;
  }

  /** Asserts that the pod has the encryption key, the file and the database row of the first deployment. */
  async expectData(): Promise<void> {
    expect(await this.readData()).to.equal(this.data);
  }

  /** Runs the `kubectl` commands that a message advises. */
  async followAdvice(output: string): Promise<void> {
    const commands = new Set(output.match(/kubectl (patch pv|-n \S+ (scale|delete|wait)) .*/g));
    expect(commands.size, output).to.be.greaterThan(0);
    for (const command of commands) await runForOutput("sh", ["-c", command], { seconds: 600 });
  }

  /** Runs a backup, and returns its log. */
  async backUp(): Promise<string> {
    const log = await runJob(this.name, `${this.name}-backup`);
    await this.kubectl("delete", "job", "now");
    return log;
  }

  /** Returns the UIDs of the objects in the namespace, except Jobs and pods, which a restart replaces. */
  async listObjects(): Promise<string[]> {
    const kinds = "statefulset,pvc,secret,configmap,service,cronjob,sa,role,rolebinding";
    return (await this.read("{.items[*].metadata.uid}", kinds)).split(" ");
  }

  /** Returns the names of the PersistentVolumes of the data PVC and the backup PVC. */
  async listVolumes(): Promise<string[]> {
    const claims = [this.dataClaim, `${this.name}-backup`];
    return (await this.read("{.items[*].spec.volumeName}", "pvc", ...claims)).split(" ");
  }

  readBackupPasswords(): Promise<string> {
    return this.read("{.data}", "secret", `${this.name}-backup-passwords`);
  }

  /** Reads objects in the front-end's namespace through a JSONPath template. */
  read(template: string, ...objects: readonly string[]): Promise<string> {
    return readJsonPath(template, "-n", this.name, ...objects);
  }

  /** Runs kubectl in the front-end's namespace. */
  kubectl(...args: readonly string[]): Promise<string> {
    return kubectl(["-n", this.name, ...args], { seconds: 900 });
  }

  /** Runs a command in the front-end's pod. */
  exec(...command: readonly string[]): Promise<string> {
    return this.kubectl("exec", `${this.name}-0`, "-c", "sshd", "--", ...command);
  }

  private query(sql: string): Promise<string> {
    return this.exec("sqlite3", "-bail", "-cmd", ".timeout 60000", "/var/lib/one/one.db", sql);
  }

  private async readData(): Promise<string> {
    const files = await this.exec("sha256sum", "/var/lib/one/.one/one_key", "/var/lib/one/canary");
    return files + (await this.query("SELECT * FROM canary"));
  }
}
