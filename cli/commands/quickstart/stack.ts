import { hostname } from "node:os";
import sshpk from "sshpk";
import type { Hypervisor } from "../../../components/hypervisors";
import { findStackFile, readRawStackConfig } from "../../lib/evaluate/stackConfig";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getClusterId } from "../../lib/kubernetes/cluster";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { InputName, RecordedInputs } from "../../lib/pulumi/componentValues";
import { resolveVersion } from "../../lib/pulumi/configuredVersion";
import { type Backend, findBackend, openOrCreateStack } from "../../lib/pulumi/state/backend";
import type { StateResource } from "../../lib/pulumi/state/deployment";
import { UsageError } from "../../lib/util/errors";
import { type JsonObject, replaceDeep } from "../../lib/util/json";
import { getPlainString, listKnownItems } from "../../lib/util/serialized";
import { readProject } from "../../lib/yaml/project";
import type { LocalCluster } from "./cluster";
import type { NetworkRecord } from "./host/network";
import { enrollmentKeyComment } from "./host/ssh";
import { getConfigKey, getSetting, nameKey, selectInputs, stateKeys } from "./inputs";

const keyPath = getConfigKey("enrolment.login.privateKey");
const hypervisorFields = [
  "name",
  "address",
  "sshPort",
  "sshHostKey",
  "imDriver",
  "vmDriver",
] satisfies (keyof Hypervisor)[];

/** The paths of the values that `quickstart` writes to the stack configuration file, apart from its own state. */
const managedPaths = [
  "kubernetes:kubeconfig",
  "kubernetes:context",
  nameKey,
  getConfigKey("image.reference"),
  `${keyPath}.secure`,
  ...hypervisorFields.map((field) => `${getConfigKey("hypervisors")}.0.${field}`),
];

/** The paths at which `quickstart` writes a default value. `*` stands for a list index. */
const defaultPaths = [
  getConfigKey("internetProxy.url"),
  `${getConfigKey("internetProxy.except")}.*`,
  `${getConfigKey("scheduling.nodeSelector")}.kubernetes.io/hostname`,
  `${getConfigKey("scheduling.nodeSelector")}.kubernetes.io/arch`,
];

/** Reads and writes the configuration of a stack that `quickstart` manages. */
export class StackSettings {
  private constructor(private readonly backend: Backend) {}

  /**
   * Opens a stack, and creates it if it doesn't exist. Rejects a stack that `quickstart` didn't deploy to this cluster.
   */
  static async open(
    stack: string,
    { api }: Pick<LocalCluster, "api">,
    { pulumi, execOptions: base }: Pick<CommandContext, "execOptions" | "pulumi">,
  ): Promise<StackSettings> {
    const settings = new StackSettings(await openOrCreateStack(pulumi, stack, base));
    const clusterId = await getClusterId(api);
    await settings.rejectIfForeign(clusterId);
    if (!settings.has(stateKeys.clusterId)) {
      await settings.write({ [stateKeys.clusterId]: clusterId });
    }
    return settings;
  }

  /** Rejects a stack that `open` would reject, without creating anything. `cluster` is undefined before k3s is installed. */
  static async checkOwnership(
    stack: string,
    cluster: Pick<LocalCluster, "api"> | undefined,
    { pulumi, execOptions }: Pick<CommandContext, "execOptions" | "pulumi">,
  ): Promise<void> {
    const backend = await findBackend(pulumi, stack, execOptions);
    if (backend?.configuration === undefined) return;
    await new StackSettings(backend).rejectIfForeign(cluster && (await getClusterId(cluster.api)));
  }

  private async rejectIfForeign(clusterId: string | undefined): Promise<void> {
    const isClaimed = this.has(stateKeys.clusterId);
    if (isClaimed && getSetting(this.values, stateKeys.clusterId) === clusterId) return;
    if (!isClaimed && (await this.listResources()).length === 0) return;
    throw new UsageError(
      "StackNotManaged",
      `The stack "${this.stack}" already exists, and \`quickstart\` didn't create it for this cluster. Choose another name with --stack.`,
    );
  }

  /** Returns the stack if `quickstart` created it for this cluster. */
  static async find(
    stack: string,
    { api }: Pick<LocalCluster, "api">,
    { pulumi, execOptions }: Pick<CommandContext, "execOptions" | "pulumi">,
  ): Promise<StackSettings | undefined> {
    const backend = await findBackend(pulumi, stack, execOptions);
    if (backend?.configuration === undefined) return undefined;
    const settings = new StackSettings(backend);
    const isManaged =
      getSetting(settings.values, stateKeys.clusterId) === (await getClusterId(api));
    return isManaged ? settings : undefined;
  }

  get stack(): string {
    return this.backend.stack;
  }

  /** Name of this host in OpenNebula. */
  get hypervisor(): string | undefined {
    const [first] = listKnownItems(this.inputs.hypervisors);
    return getPlainString((this.localHypervisor?.entry ?? first)?.name);
  }

  /** The entry of this host in `hypervisors`, and its index. The user may have reordered the list. */
  get localHypervisor() {
    const name = getSetting(this.values, stateKeys.localHost) ?? hostname().split(".")[0];
    const entries = listKnownItems(this.inputs.hypervisors);
    const entry = entries.find((hypervisor) => hypervisor.name === name);
    return entry && { index: entries.indexOf(entry), entry };
  }

  /** True if `writePending` has written settings that `up` hasn't deployed yet. */
  get isPending(): boolean {
    return getSetting(this.values, stateKeys.pending) === "yes";
  }

  /** Writes settings, and records that they need an `up`, in case this command is interrupted before it. */
  async writePending(settings: Readonly<Record<string, string>>): Promise<void> {
    await this.write({ ...settings, [stateKeys.pending]: "yes" });
  }

  async clearPending(): Promise<void> {
    if (this.isPending) await this.backend.queryOrThrow(["config", "rm", stateKeys.pending]);
  }

  /**
   * Returns the configuration entries that set a default for an input and mark it as written by `quickstart`. Returns
   * no entries if the user has set the input or has removed the default.
   */
  planDefault(
    input: "internetProxy" | "scheduling",
    entries: readonly (readonly [key: string, value: string])[],
  ): Record<string, string> {
    const [key, marker] = [getConfigKey(input), `quickstart:wrote-${input}`];
    if (this.has(key) || this.has(marker)) return {};
    return { ...Object.fromEntries(entries), [marker]: "yes" };
  }

  /** The libvirt network of the first VM. */
  get network(): NetworkRecord | undefined {
    const name = getSetting(this.values, stateKeys.network);
    const isStarted = getSetting(this.values, stateKeys.startsNetwork) === "yes";
    return name === undefined ? undefined : { name, isStarted };
  }

  async writeNetwork({ name, isStarted }: NetworkRecord): Promise<void> {
    await this.write({
      [stateKeys.network]: name,
      [stateKeys.startsNetwork]: isStarted ? "yes" : "no",
    });
  }

  get name(): string {
    return getSetting(this.values, nameKey) ?? this.backend.stack;
  }

  get namespace(): string {
    return getPlainString(this.inputs.namespace) ?? this.name;
  }

  /** Version and repository of the host's OpenNebula packages. */
  get packages(): { version: string; packageRepository?: string; packageKey?: string } {
    const { enrolment } = this.inputs;
    const packageRepository = getPlainString(enrolment?.packageRepository);
    const packageKey = getPlainString(enrolment?.packageKey);
    return {
      version: readVersion(this.backend.execOptions.cwd, this.stack),
      ...(packageRepository !== undefined && { packageRepository }),
      ...(packageKey !== undefined && { packageKey }),
    };
  }

  /** Returns true if the stack configuration file has the key, regardless of who set it. */
  has(key: string): boolean {
    return this.values[key] !== undefined;
  }

  /** The contents of the stack configuration file. `pulumi config` would also list the project's defaults. */
  get values(): JsonObject {
    return readStackSettings(this.backend.execOptions.cwd, this.backend.stack);
  }

  get inputs(): RecordedInputs {
    return selectInputs(this.values);
  }

  /** Writes values by property path. */
  async write(settings: Readonly<Record<string, string>>): Promise<void> {
    const args = Object.entries(settings).flatMap((entry) => ["--plaintext", entry.join("=")]);
    await this.backend.queryOrThrow(["config", "set-all", "--path", ...args]);
  }

  /** The front-end's image reference, or undefined if `up` builds the image. */
  get reference(): string | undefined {
    return getPlainString(this.inputs.image?.reference);
  }

  /** Returns false if the StatefulSet has a different image than the stack configuration file. */
  async isDeployed(api: KubeApi): Promise<boolean> {
    const { name, namespace, reference } = this;
    const ref = { apiVersion: "apps/v1", kind: "StatefulSet", name, namespace } as const;
    const statefulSet = await api.find(ref);
    const [container] = statefulSet?.spec?.template?.spec?.containers ?? [];
    return reference === undefined || container?.image === reference;
  }

  /** Returns the `authorized_keys` line for the enrollment key, or undefined if the stack has no key yet. */
  async readAuthorizedKey(): Promise<string | undefined> {
    const { code, stdout } = await this.backend.query(["config", "get", "--path", keyPath]);
    return code === 0
      ? formatAuthorizedKey(sshpk.parsePrivateKey(stdout.trim(), "auto"))
      : undefined;
  }

  /** Generates the enrollment key, stores it as a secret, and returns its `authorized_keys` line. */
  async generateKey(): Promise<string> {
    const key = sshpk.generatePrivateKey("ed25519");
    const args = ["config", "set", "--secret", "--path", keyPath];
    await this.backend.queryOrThrow(args, key.toString("openssh"));
    return formatAuthorizedKey(key);
  }

  async listResources(): Promise<StateResource[]> {
    return (await this.backend.exportState()).deployment.resources;
  }

  /** Removes the state lock that a killed process left. */
  async unlock(): Promise<void> {
    await this.backend.queryOrThrow(["cancel", "--yes"]);
  }

  /**
   * Deletes the empty stack. If the user has added settings, keeps the configuration file and returns a note about it.
   */
  async remove(): Promise<string> {
    const { values, stack } = this;
    const managedKeys = Object.keys(values).filter((key) => isManagedSetting(key, values));
    if (managedKeys.length === Object.keys(values).length) {
      await this.backend.queryOrThrow(["stack", "rm", "--yes"]);
      return "";
    }
    await this.backend.queryOrThrow(["config", "rm-all", ...managedKeys]);
    await this.backend.queryOrThrow(["stack", "rm", "--yes", "--preserve-config"]);
    return ` Pulumi.${stack}.yaml was kept, because it has your settings.`;
  }
}

/** Returns true if `quickstart` wrote every value below a configuration key. */
function isManagedSetting(key: string, written: JsonObject): boolean {
  if (key.startsWith("quickstart:")) return true;
  const value = written[key] ?? null;
  const hasMarker = key.replace(/^[^:]+:/, "quickstart:wrote-") in written;
  const parts: string[] = [];
  replaceDeep(value, (part, path) => {
    if (typeof part === "object" && Object.keys(part ?? {}).length > 0) return undefined;
    parts.push([key, ...path].join("."));
    return part;
  });
  const isDefault = (path: string) =>
    hasMarker && defaultPaths.includes(path.replace(/\.\d+$/, ".*"));
  return parts.every((part) => managedPaths.includes(part) || isDefault(part));
}

function formatAuthorizedKey(key: sshpk.PrivateKey): string {
  const publicKey = key.toPublic();
  publicKey.comment = enrollmentKeyComment;
  return publicKey.toString("ssh").trim();
}

/** Returns the values in a stack configuration file by namespaced key, or an empty object if the file is missing. */
export function readStackSettings(directory: string, stack: string): JsonObject {
  const project = readProject(directory);
  const file = findStackFile(project, stack);
  const settings = file === undefined ? {} : readRawStackConfig(project, stack);
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key.includes(":") ? key : `${project.name}:${key}`,
      value,
    ]),
  );
}

/** Returns the OpenNebula version that `up` deploys. */
export function readVersion(directory: string, stack: string): string {
  const project = readProject(directory);
  const input: InputName = "version";
  return resolveVersion(readStackSettings(directory, stack)[`${project.name}:${input}`], project);
}

/** Returns a valid name for this host in OpenNebula, from its hostname. */
export function chooseHypervisorName(name = hostname()): string {
  const short = (name.split(".")[0] ?? "").toLowerCase();
  // Reject numbers and booleans, which Pulumi wouldn't store as strings, and "localhost", the front-end's own name.
  const isValid =
    /^[a-z\d][\w-]*[a-z\d]$/.test(short) && !/^(\d+|true|false|localhost)$/.test(short);
  return isValid ? short : "kvm1";
}
