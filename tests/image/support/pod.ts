import { randomBytes } from "node:crypto";
import { docker, tryDocker } from "../../support/image/docker";
import type { CommandResult } from "../../support/util/runCommand";
import {
  commonMounts,
  isJobCommand,
  createPodDirectories,
  createsHome,
  getCommandMounts,
  type PodMounts,
} from "./podMounts";
import { RunningContainer } from "./runningContainer";

export type Environment = Readonly<Record<string, string>>;

/**
 * Simulates a pod with Docker: shared volumes and network, and the restrictions of the "restricted" Pod Security level.
 */
export class Pod {
  readonly name = `front-end-test-${randomBytes(4).toString("hex")}`;
  /** Image that the entrypoint commands run in. */
  image = "";
  // Path of the pod's volume on the Docker host. Empty until the pod is created.
  private root = "";
  // Name or path of the dedicated datastores volume, if any.
  private datastores: string | undefined;
  // Maps directories that are shared with another pod to that pod's root.
  private readonly shared = new Map<string, string>();

  constructor(readonly password = randomBytes(12).toString("hex")) {}

  /** Creates the pod. If `megabytes` is given, its volumes are a tmpfs of that size. */
  async create(image: string, megabytes?: number): Promise<void> {
    const { name, password } = this;
    await docker(["volume", "create", ...buildTmpfsOptions(megabytes), name]);
    const root = await docker(["volume", "inspect", "-f", "{{.Mountpoint}}", name]);
    [this.image, this.root] = [image, root.trim()];
    const sysctl = ["--sysctl", "net.ipv4.ip_unprivileged_port_start=22"];
    const wait = ["--entrypoint", "/usr/bin/tini", image, "--", "sleep", "infinity"];
    // A tmpfs volume keeps its contents only while a container mounts it.
    const volume = ["-v", `${name}:/pod`];
    await docker(["run", "-d", "--name", name, "--label", name, ...volume, ...sysctl, ...wait]);
    await this.asRoot(`PASSWORD=${password}\n${createPodDirectories}`);
  }

  /** Creates a second pod that shares this pod's data volume, password and keys. */
  async createNeighbor(): Promise<Pod> {
    const pod = new Pod(this.password);
    await pod.create(this.image);
    await pod.asRoot("rm -r /pod/credentials/* /pod/hostkey/*");
    for (const directory of ["data", "credentials", "hostkey"]) {
      pod.shared.set(directory, this.root);
    }
    return pod;
  }

  /** Attaches an empty datastores volume. If `megabytes` is given, the volume is a tmpfs of that size. */
  async attachDatastores(megabytes?: number): Promise<void> {
    const fresh = "rm -rf /pod/datastores && install -d -g 9869 -m 2775 /pod/datastores";
    await this.asRoot(fresh);
    this.datastores = `${this.root}/datastores`;
    if (megabytes === undefined) return;
    this.datastores = `${this.name}-datastores`;
    const options = buildTmpfsOptions(megabytes, ",gid=9869,mode=2775");
    await docker(["volume", "create", ...options, this.datastores]);
  }

  /** Detaches the datastores volume. */
  detachDatastores(): void {
    this.datastores = undefined;
  }

  /** Removes the pod's containers and volumes, if it was created. */
  async remove(): Promise<void> {
    if (this.root === "") return;
    this.detachDatastores();
    const ids = await docker(["ps", "-aq", "--filter", `label=${this.name}`]);
    const containers = ids.split("\n").filter((id) => id !== "");
    await docker(["rm", "-f", ...containers]);
    await docker(["volume", "rm", "-f", this.name, `${this.name}-datastores`]);
  }

  /** Runs a script as root, with the volumes mounted at /pod. */
  asRoot(script: string, input = ""): Promise<string> {
    const bash = ["/bin/bash", "-euo", "pipefail", "-c", script];
    return docker(["exec", "-i", "--user", "0", this.name, ...bash], input);
  }

  async write(path: string, content: string): Promise<void> {
    const file = `/pod/${path}`;
    await this.asRoot(`cat >${file} && chown root:9869 ${file} && chmod 0440 ${file}`, content);
  }

  /** Writes the ConfigMap with `monitorAddress` and `tproxy`. */
  declareAddresses(addresses: object = {}): Promise<void> {
    const json = JSON.stringify({ monitorAddress: "", tproxy: [], ...addresses });
    return this.write("addresses/addresses.json", `${json}\n`);
  }

  read(path: string): Promise<string> {
    return this.asRoot(`cat /pod/${path}`);
  }

  async address(): Promise<string> {
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    return (await docker(["inspect", "-f", format, this.name])).trim();
  }

  /** Runs an entrypoint command until it exits. `flags` override the pod's options of `docker run`. */
  run(command: string, environment: Environment = {}, ...flags: string[]): Promise<CommandResult> {
    const options = [...this.options(command, environment), ...flags];
    return tryDocker(["run", "--rm", ...options, this.image, command]);
  }

  /** Runs an entrypoint command and returns its output. Throws unless it exits with `expectedCode`. */
  async complete(
    command: string,
    environment: Environment = {},
    expectedCode = 0,
  ): Promise<string> {
    const { code, stdout, stderr } = await this.run(command, environment);
    if (code !== expectedCode) {
      throw new Error(`${command} exited with code ${code}: ${stdout}${stderr}`);
    }
    return stdout + stderr;
  }

  /** Runs an entrypoint command that must exit with code 1, and returns its output. */
  expectFailure(command: string, environment: Environment = {}): Promise<string> {
    return this.complete(command, environment, 1);
  }

  /**
   * Starts an entrypoint command. By default it restarts on failure, because oned exits if its drivers start too
   * slowly.
   */
  async start(
    command: string,
    environment: Environment = {},
    restart: "on-failure:5" | "no" = "on-failure:5",
  ): Promise<RunningContainer> {
    const options = this.options(command, environment);
    const run = ["run", "-d", "--label", this.name, "--restart", restart, ...options];
    const id = await docker([...run, this.image, command]);
    return new RunningContainer(id.trim());
  }

  /** Runs a script with the mounts of an entrypoint command. */
  runWithMountsOf(command: string, text: string): Promise<CommandResult> {
    const bash = ["--entrypoint", "/bin/bash", this.image, "-euo", "pipefail", "-c", text];
    return tryDocker(["run", "--rm", ...this.options(command, {}), ...bash]);
  }

  /** Runs a script as oneadmin, with a small tmpfs as its home directory. The pod's home directory is at /seed. */
  runScript(text: string, megabytes = 16): Promise<CommandResult> {
    const size = `/var/lib/one:uid=9869,gid=9869,mode=0750,size=${megabytes}m`;
    const mounts = this.mounts({ "data/home": "/seed:ro", ...commonMounts });
    const network = ["--network", `container:${this.name}`];
    const options = [...restrictions, ...network, "--tmpfs", size, ...mounts];
    const bash = ["--entrypoint", "/bin/bash", this.image, "-euo", "pipefail", "-c", text];
    return tryDocker(["run", "--rm", ...options, ...bash]);
  }

  /** Calls `runScript` and returns the output lines. Throws if the script fails. */
  async readScriptLines(text: string, megabytes = 64): Promise<string[]> {
    const { code, stdout, stderr } = await this.runScript(text, megabytes);
    if (code !== 0) {
      throw new Error(`The script exited with code ${String(code)}: ${stderr}${stdout}`);
    }
    return stdout.trim().split("\n");
  }

  /** Starts another image in the pod's network, with a tmpfs mount and the database Secret at /secrets. */
  async startSidecar(
    image: string,
    environment: Environment,
    tmpfs: string,
  ): Promise<RunningContainer> {
    const mounts = this.mounts({ database: "/secrets:ro" });
    const variables = toEnvFlags(environment);
    const network = ["--network", `container:${this.name}`, "--group-add", "9869"];
    const memory = ["--tmpfs", tmpfs];
    const run = ["run", "-d", "--label", this.name, ...network, ...memory, ...mounts, ...variables];
    return new RunningContainer((await docker([...run, image])).trim());
  }

  /** Runs `prepare`, starts oned, and waits until it is healthy. */
  async boot(environment: Environment = {}): Promise<RunningContainer> {
    await this.complete("prepare", environment);
    const oned = await this.start("oned");
    await oned.waitUntilHealthy("oned");
    return oned;
  }

  private options(command: string, environment: Environment): string[] {
    const mounts = [...this.mounts(getCommandMounts(command)), ...this.datastoresMount(command)];
    const variables = toEnvFlags(environment);
    const network = ["--network", `container:${this.name}`];
    return [...restrictions, ...network, ...mounts, ...variables];
  }

  private datastoresMount(command: string): string[] {
    if (this.datastores === undefined || isJobCommand(command)) return [];
    const mountPath = createsHome(command) ? "/datastores" : "/var/lib/one/datastores";
    return ["-v", `${this.datastores}:${mountPath}`];
  }

  private mounts(mounts: PodMounts): string[] {
    return Object.entries(mounts).flatMap(([from, to]) => [
      "-v",
      `${this.shared.get(from.split("/", 1)[0] ?? from) ?? this.root}/${from}:${to}`,
    ]);
  }
}

/** Returns the `docker volume create` options for a tmpfs of the given size, or none without a size. */
function buildTmpfsOptions(megabytes: number | undefined, extraOptions = ""): string[] {
  if (megabytes === undefined) return [];
  return ["type=tmpfs", "device=tmpfs", `o=size=${megabytes}m${extraOptions}`].flatMap((option) => [
    "-o",
    option,
  ]);
}

function toEnvFlags(environment: Environment): string[] {
  return Object.entries(environment).flatMap(([key, value]) => ["-e", `${key}=${value}`]);
}

const restrictions = [
  "--read-only",
  ...["--user", "9869"],
  ...["--cap-drop", "ALL"],
  ...["--security-opt", "no-new-privileges"],
];
