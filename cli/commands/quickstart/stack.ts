import { hostname } from "node:os";
import sshpk from "sshpk";
import { newestTestedVersion } from "../../../components/util";
import { findStackFile } from "../../lib/evaluate/stackConfig";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getClusterId } from "../../lib/kubernetes/cluster";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { type Backend, findBackend, openOrCreateStack } from "../../lib/pulumi/state/backend";
import { UsageError } from "../../lib/util/errors";
import {
  type JsonObject,
  getObject,
  getObjects,
  replaceDeep,
  getString,
  getValue,
} from "../../lib/util/json";
import { readProject, readYaml } from "../../lib/yaml/project";
import type { LocalCluster } from "./cluster";
import type { NetworkRecord } from "./host/network";
import { enrollmentKeyComment } from "./host/ssh";

const keyPath = "opennebula-kubernetes:enrolment.login.privateKey";
/** Configuration key with the ID of the cluster for which `quickstart` created the stack. */
const clusterIdKey = "quickstart:cluster";
const networkKeys = ["quickstart:network", "quickstart:startsNetwork"] as const;
/** Configuration key that is set to "yes" while the stack has settings that `up` hasn't deployed yet. */
const pendingKey = "quickstart:pending";
/** Matches the settings that `quickstart` writes to the stack configuration file. */
const managedSetting =
  /^(quickstart:.+|kubernetes:(kubeconfig|context)|opennebula-kubernetes:(name|image\.reference|hypervisors\.0\.(name|address|sshPort|imDriver|vmDriver)|enrolment\.login\.privateKey\.secure))$/;

/** Matches the configuration keys for which `quickstart` writes a default value. */
const managedDefault =
  /^opennebula-kubernetes:(internetProxy\.(url|except\.\d+)|scheduling\.nodeSelector\.kubernetes\.io\/(hostname|arch))$/;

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
    if (!settings.has(clusterIdKey)) await settings.write({ [clusterIdKey]: clusterId });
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
    if (this.has(clusterIdKey) && getString(this.values, clusterIdKey) === clusterId) return;
    if (!this.has(clusterIdKey) && (await this.listResources()).length === 0) return;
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
    const isManaged = getString(settings.values, clusterIdKey) === (await getClusterId(api));
    return isManaged ? settings : undefined;
  }

  get stack(): string {
    return this.backend.stack;
  }

  /** Name of this host in OpenNebula. */
  get hypervisor(): string | undefined {
    const [first] = getObjects(this.values, "opennebula-kubernetes:hypervisors");
    return getString(this.localHypervisor?.entry ?? first, "name");
  }

  /** The entry of this host in `hypervisors`, and its property path. The user may have reordered the list. */
  get localHypervisor(): { readonly path: string; readonly entry: JsonObject } | undefined {
    const [key, { values }] = ["opennebula-kubernetes:hypervisors", this];
    const name = getString(values, "quickstart:localHost") ?? hostname().split(".")[0];
    const entries = getObjects(values, key);
    const entry = entries.find((hypervisor) => hypervisor["name"] === name);
    return entry && { path: `${key}[${entries.indexOf(entry)}]`, entry };
  }

  /** True if `writePending` has written settings that `up` hasn't deployed yet. */
  get isPending(): boolean {
    return getString(this.values, pendingKey) === "yes";
  }

  /** Writes settings, and records that they need an `up`, in case this command is interrupted before it. */
  async writePending(settings: Readonly<Record<string, string>>): Promise<void> {
    await this.write({ ...settings, [pendingKey]: "yes" });
  }

  async clearPending(): Promise<void> {
    if (this.isPending) await this.backend.queryOrThrow(["config", "rm", pendingKey]);
  }

  /**
   * Returns the configuration entries that set a default for an input and mark it as written by `quickstart`. Returns
   * no entries if the user has set the input or has removed the default.
   */
  planDefault(
    input: "internetProxy" | "scheduling",
    values: readonly (readonly [path: string, value: string])[],
  ): Record<string, string> {
    const [key, marker] = [`opennebula-kubernetes:${input}`, `quickstart:wrote-${input}`];
    if (this.has(key) || this.has(marker)) return {};
    const entries = values.map(([path, value]) => [`${key}.${path}`, value] as const);
    return { ...Object.fromEntries(entries), [marker]: "yes" };
  }

  /** The libvirt network of the first VM. */
  get network(): NetworkRecord | undefined {
    const [name, isStarted] = networkKeys.map((key) => getString(this.values, key));
    return name === undefined ? undefined : { name, isStarted: isStarted === "yes" };
  }

  async writeNetwork({ name, isStarted }: NetworkRecord): Promise<void> {
    const [key, startedKey] = networkKeys;
    await this.write({ [key]: name, [startedKey]: isStarted ? "yes" : "no" });
  }

  get name(): string {
    return getString(this.values, "opennebula-kubernetes:name") ?? this.backend.stack;
  }

  get namespace(): string {
    return getString(this.values, "opennebula-kubernetes:namespace") ?? this.name;
  }

  /** Version and repository of the host's OpenNebula packages. */
  get packages(): { version: string; packageRepository?: string; packageKey?: string } {
    const enrolment = getObject(this.values, "opennebula-kubernetes:enrolment");
    const packageRepository = getString(enrolment, "packageRepository");
    const packageKey = getString(enrolment, "packageKey");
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

  /** Writes values by property path. */
  async write(settings: Readonly<Record<string, string>>): Promise<void> {
    const args = Object.entries(settings).flatMap((entry) => ["--plaintext", entry.join("=")]);
    await this.backend.queryOrThrow(["config", "set-all", "--path", ...args]);
  }

  /** The front-end's image reference, or undefined if `up` builds the image. */
  get reference(): string | undefined {
    return getString(this.values, "opennebula-kubernetes:image", "reference");
  }

  /** Returns false if the StatefulSet has a different image than the stack configuration file. */
  async isDeployed(api: KubeApi): Promise<boolean> {
    const { name, namespace, reference } = this;
    const ref = { apiVersion: "apps/v1", kind: "StatefulSet", name, namespace };
    const statefulSet = await api.find(ref);
    const [container] = getObjects(statefulSet, "spec", "template", "spec", "containers");
    return reference === undefined || getString(container, "image") === reference;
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

  async listResources(): Promise<JsonObject[]> {
    return getObjects(await this.backend.exportState(), "deployment", "resources");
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
  const value = written[key] ?? null;
  const hasMarker = key.replace(/^[^:]+:/, "quickstart:wrote-") in written;
  const parts: string[] = [];
  replaceDeep(value, (part, path) => {
    if (typeof part === "object" && Object.keys(part ?? {}).length > 0) return undefined;
    parts.push([key, ...path].join("."));
    return part;
  });
  return parts.every(
    (part) => managedSetting.test(part) || (hasMarker && managedDefault.test(part)),
  );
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
  const settings = file === undefined ? {} : getObject(readYaml(file), "config");
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key.includes(":") ? key : `${project.name}:${key}`,
      value,
    ]),
  );
}

/** Returns the OpenNebula version that `up` deploys: the stack's, or else the project's default. */
export function readVersion(directory: string, stack: string): string {
  const { name, config } = readProject(directory);
  const version =
    readStackSettings(directory, stack)[`${name}:version`] ??
    getValue(config, "version", "default");
  // YAML reads an unquoted 7.4 as a number.
  return typeof version === "string" || typeof version === "number"
    ? String(version)
    : newestTestedVersion;
}

/** Returns a valid name for this host in OpenNebula, from its hostname. */
export function chooseHypervisorName(name = hostname()): string {
  const short = (name.split(".")[0] ?? "").toLowerCase();
  // Reject numbers and booleans, which Pulumi wouldn't store as strings, and "localhost", the front-end's own name.
  const isValid =
    /^[a-z\d][\w-]*[a-z\d]$/.test(short) && !/^(\d+|true|false|localhost)$/.test(short);
  return isValid ? short : "kvm1";
}
