import { hostname } from "node:os";
import sshpk from "sshpk";
import { fileOfStack } from "../../lib/evaluate/config/stackConfig";
import type { Api } from "../../lib/kubernetes/client";
import { numberOf } from "../../lib/kubernetes/clusterId";
import { failureOf } from "../../lib/pulumi/cli/runner";
import type { Tools } from "../../lib/pulumi/commandContext";
import { type Backend, findBackend } from "../../lib/pulumi/state/backend";
import { makeLocalState } from "../../lib/pulumi/state/localBackend";
import { Failure } from "../../lib/util/errors";
import {
  type JsonObject,
  objectAt,
  objectsAt,
  replaceIn,
  textAt,
  valueAt,
} from "../../lib/util/json";
import { readProject, readYaml } from "../../lib/yaml/projectFile";
import type { OwnCluster } from "./cluster";
import type { ChosenNetwork } from "./host/libvirtNetwork";
import { enrollmentKeyComment } from "./host/userKeys";

const keyPath = "opennebula-kubernetes:enrolment.login.privateKey";
/** The number of the cluster for which this command has made a stack. */
const mark = "quickstart:cluster";
const networkKeys = ["quickstart:network", "quickstart:startsNetwork"] as const;
/** Set to "yes" while the stack has settings that `up` hasn't deployed. */
const pendingKey = "quickstart:pending";
/** What this command writes into the stack's file. */
const ownSetting =
  /^(quickstart:.+|kubernetes:(kubeconfig|context)|opennebula-kubernetes:(name|image\.reference|hypervisors\.0\.(name|address|sshPort|imDriver|vmDriver)|enrolment\.login\.privateKey\.secure))$/;

/** What `planDefault` writes. */
const ownDefault =
  /^opennebula-kubernetes:(internetProxy\.(url|except\.\d+)|scheduling\.nodeSelector\.kubernetes\.io\/hostname)$/;

/** The settings of a stack that this command has made. */
export class StackSettings {
  private constructor(private readonly backend: Backend) {}

  /** Opens a stack, and makes it if there is none. It refuses one that somebody else has deployed. */
  static async open(
    stack: string,
    { api }: Pick<OwnCluster, "api">,
    tools: Pick<Tools, "place" | "pulumi">,
  ): Promise<StackSettings> {
    const { pulumi, place } = tools;
    const found = await findBackend(pulumi, stack, place);
    const home = found?.place ?? (await makeLocalState(place, true));
    if (found?.configuration === undefined) {
      const made = await pulumi.ask(["stack", "select", "--create", stack], home);
      if (made.code !== 0) throw failureOf(made);
    }
    const settings = new StackSettings(await opened(stack, home, tools));
    const number = await numberOf(api);
    await settings.rejectIfForeign(number);
    if (!settings.has(mark)) await settings.write({ [mark]: number });
    return settings;
  }

  /** Rejects a stack that `open` would reject, without creating anything. `cluster` is undefined before k3s is installed. */
  static async checkOwnership(
    stack: string,
    cluster: Pick<OwnCluster, "api"> | undefined,
    { pulumi, place }: Pick<Tools, "place" | "pulumi">,
  ): Promise<void> {
    const backend = await findBackend(pulumi, stack, place);
    if (backend?.configuration === undefined) return;
    await new StackSettings(backend).rejectIfForeign(cluster && (await numberOf(cluster.api)));
  }

  private async rejectIfForeign(clusterId: string | undefined): Promise<void> {
    if (this.has(mark) && textAt(this.written, mark) === clusterId) return;
    if (!this.has(mark) && (await this.resources()).length === 0) return;
    throw new Failure(
      `The stack "${this.stack}" is there already, and \`quickstart\` didn't make it for this cluster; choose another name with --stack.`,
    );
  }

  /** The stack that this command has made for a cluster; undefined if there is none. */
  static async made(
    stack: string,
    { api }: Pick<OwnCluster, "api">,
    { pulumi, place }: Pick<Tools, "place" | "pulumi">,
  ): Promise<StackSettings | undefined> {
    const backend = await findBackend(pulumi, stack, place);
    if (backend?.configuration === undefined) return undefined;
    const settings = new StackSettings(backend);
    return textAt(settings.written, mark) === (await numberOf(api)) ? settings : undefined;
  }

  get stack(): string {
    return this.backend.stack;
  }

  /** Name of the hypervisor that this machine is. */
  get hypervisor(): string | undefined {
    const [first] = objectsAt(this.written, "opennebula-kubernetes:hypervisors");
    return textAt(this.localHypervisor?.entry ?? first, "name");
  }

  /** The entry of this host in `hypervisors`, and its property path. The user may have reordered the list. */
  get localHypervisor(): { readonly path: string; readonly entry: JsonObject } | undefined {
    const [key, { written }] = ["opennebula-kubernetes:hypervisors", this];
    const name = textAt(written, "quickstart:localHost") ?? hostname().split(".")[0];
    const entries = objectsAt(written, key);
    const entry = entries.find((hypervisor) => hypervisor["name"] === name);
    return entry && { path: `${key}[${entries.indexOf(entry)}]`, entry };
  }

  /** True if `writePending` has written settings that `up` hasn't deployed yet. */
  get isPending(): boolean {
    return textAt(this.written, pendingKey) === "yes";
  }

  /** Writes settings, and records that they need an `up`, in case this command is interrupted before it. */
  async writePending(settings: Readonly<Record<string, string>>): Promise<void> {
    await this.write({ ...settings, [pendingKey]: "yes" });
  }

  async clearPending(): Promise<void> {
    if (this.isPending) await this.backend.succeed(["config", "rm", pendingKey]);
  }

  /**
   * Returns the settings that give an input a value, with a marker that `quickstart` wrote it. Returns none if the user has set
   * the input, or has removed what `quickstart` wrote.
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

  /** The network of libvirt for the first virtual machine. */
  get network(): ChosenNetwork | undefined {
    const [name, isStarted] = networkKeys.map((key) => textAt(this.written, key));
    return name === undefined ? undefined : { name, isStarted: isStarted === "yes" };
  }

  async writeNetwork({ name, isStarted }: ChosenNetwork): Promise<void> {
    const [key, startedKey] = networkKeys;
    await this.write({ [key]: name, [startedKey]: isStarted ? "yes" : "no" });
  }

  get name(): string {
    return textAt(this.written, "opennebula-kubernetes:name") ?? this.backend.stack;
  }

  get namespace(): string {
    return textAt(this.written, "opennebula-kubernetes:namespace") ?? this.name;
  }

  /** What it says of the hypervisor's packages. */
  get packages(): { version: string; packageRepository?: string; packageKey?: string } {
    const enrolment = objectAt(this.written, "opennebula-kubernetes:enrolment");
    const packageRepository = textAt(enrolment, "packageRepository");
    const packageKey = textAt(enrolment, "packageKey");
    return {
      version: readVersion(this.backend.place.folder, this.stack),
      ...(packageRepository !== undefined && { packageRepository }),
      ...(packageKey !== undefined && { packageKey }),
    };
  }

  /** True if the stack's file has a setting, also one that a person wrote. */
  has(key: string): boolean {
    return this.written[key] !== undefined;
  }

  /** The contents of the stack configuration file. `pulumi config` would also list the project's defaults. */
  get written(): JsonObject {
    return writtenSettings(this.backend.place.folder, this.backend.stack);
  }

  /** Writes settings, each under its path. */
  async write(settings: Readonly<Record<string, string>>): Promise<void> {
    const words = Object.entries(settings).flatMap(([path, value]) => [
      "--plaintext",
      `${path}=${value}`,
    ]);
    await this.backend.succeed(["config", "set-all", "--path", ...words]);
  }

  /** Image of the front-end, unless `up` builds one. */
  get reference(): string | undefined {
    return textAt(this.written, "opennebula-kubernetes:image", "reference");
  }

  /** True unless the stack's file names another image than the one that runs. */
  async isDeployed(api: Api): Promise<boolean> {
    const { name, namespace, reference } = this;
    const set = await api.find({ apiVersion: "apps/v1", kind: "StatefulSet", name, namespace });
    const [container] = objectsAt(set, "spec", "template", "spec", "containers");
    return reference === undefined || textAt(container, "image") === reference;
  }

  /** The line by which a machine lets `up` log in; undefined if there is no key yet. */
  async loginLine(): Promise<string | undefined> {
    const { code, stdout } = await this.backend.ask(["config", "get", "--path", keyPath]);
    return code === 0 ? lineOf(sshpk.parsePrivateKey(stdout.trim(), "auto")) : undefined;
  }

  /** Makes the key for it, and returns that line. */
  async makeKey(): Promise<string> {
    const key = sshpk.generatePrivateKey("ed25519");
    const words = ["config", "set", "--secret", "--path", keyPath];
    await this.backend.succeed(words, key.toString("openssh"));
    return lineOf(key);
  }

  /** What the stack has deployed. */
  async resources(): Promise<JsonObject[]> {
    return objectsAt(await this.backend.state(), "deployment", "resources");
  }

  /** Takes away the lock of a process that was killed. */
  async unlock(): Promise<void> {
    await this.backend.succeed(["cancel", "--yes"]);
  }

  /** Deletes the stack, which has no resources any more. Its file stays, with a sentence, if a person has written into it. */
  async remove(): Promise<string> {
    const { written, stack } = this;
    const own = Object.keys(written).filter((key) => isOwn(key, written));
    if (own.length === Object.keys(written).length) {
      await this.backend.succeed(["stack", "rm", "--yes"]);
      return "";
    }
    await this.backend.succeed(["config", "rm-all", ...own]);
    await this.backend.succeed(["stack", "rm", "--yes", "--preserve-config"]);
    return ` Pulumi.${stack}.yaml stays with your settings.`;
  }
}

/** True if this command has written all of a setting. */
function isOwn(key: string, written: JsonObject): boolean {
  const value = written[key] ?? null;
  const hasMarker = key.replace(/^[^:]+:/, "quickstart:wrote-") in written;
  const parts: string[] = [];
  replaceIn(value, (part, path) => {
    if (typeof part === "object" && Object.keys(part ?? {}).length > 0) return undefined;
    parts.push([key, ...path].join("."));
    return part;
  });
  return parts.every((part) => ownSetting.test(part) || (hasMarker && ownDefault.test(part)));
}

function lineOf(key: sshpk.PrivateKey): string {
  const publicKey = key.toPublic();
  publicKey.comment = enrollmentKeyComment;
  return publicKey.toString("ssh").trim();
}

/** Settings in the stack's file, under their full names; none if there is no file. */
export function writtenSettings(folder: string, stack: string): JsonObject {
  const project = readProject(folder);
  const file = fileOfStack(project, stack);
  const settings = file === undefined ? {} : objectAt(readYaml(file), "config");
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key.includes(":") ? key : `${project.name}:${key}`,
      value,
    ]),
  );
}

/** Returns the OpenNebula version that `up` deploys: the stack's, or else the project's default. */
export function readVersion(folder: string, stack: string): string {
  const { name, config } = readProject(folder);
  const version =
    writtenSettings(folder, stack)[`${name}:version`] ?? valueAt(config, "version", "default");
  // YAML reads an unquoted 7.4 as a number.
  return typeof version === "string" || typeof version === "number" ? String(version) : "7.4";
}

/** Returns a valid name for this host in OpenNebula, from its hostname. */
export function chooseHypervisorName(name = hostname()): string {
  const short = (name.split(".")[0] ?? "").toLowerCase();
  // Pulumi would store a number or a boolean as such, and the front-end uses "localhost" for itself.
  const isValid =
    /^[a-z\d][\w-]*[a-z\d]$/.test(short) && !/^(\d+|true|false|localhost)$/.test(short);
  return isValid ? short : "kvm1";
}

async function opened(
  stack: string,
  home: Tools["place"],
  { pulumi }: Pick<Tools, "pulumi">,
): Promise<Backend> {
  const backend = await findBackend(pulumi, stack, home);
  if (backend?.configuration !== undefined) return backend;
  throw new Error(`Pulumi has no stack "${stack}".`);
}
