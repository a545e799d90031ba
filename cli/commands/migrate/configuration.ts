// Converts the source's changed files to the inputs `settings`, `configFiles`, `remotes` and `tproxy`.
import { isUtf8 } from "node:buffer";
import * as v from "valibot";
import {
  checkReservedKey,
  getSyntax,
  getValueRule,
  hasReservedKeys,
  onecfgKeyRule,
  type Setting,
} from "../../../components/configuration";
import { portTable } from "../../../components/daemons";
import type { ProxiedService, TransparentProxy } from "../../../components/network";
import { fileRoots } from "../../../components/remotes";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { Draft } from "../../lib/pulumi/inputDraft";
import { tryOrUndefined } from "../../lib/util/errors";
import { formatSizeLimit } from "../../lib/util/format";
import type { Json } from "../../lib/util/json";
import { limits } from "../../lib/util/limits";
import { matchShape } from "../../lib/util/shape";
import {
  compareOnedConf,
  compareYaml,
  type Difference,
  parseOnedConf,
  parseYaml,
} from "./differences";
import type { Inventory, SourceFile } from "./inventory";
import type { Report } from "./report";

/** A file for `configFiles` or `remotes`. */
export interface CarriedFile {
  readonly input: keyof typeof fileRoots;
  readonly path: string;
  readonly bytes: Buffer;
  readonly executable: boolean;
  readonly secret: boolean;
}

export const onedConfPath = "/etc/one/oned.conf";
const networkConfPath = "/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf";

/** Keys that other parts of the plan carry over, and report. */
const plannedKeys =
  /^(DB$|DB\/(BACKEND|SERVER|PORT|USER|PASSWD|DB_NAME|ENCODING)|FEDERATION|RAFT_\w+_HOOK|DATASTORE_LOCATION|ONEGATE_ENDPOINT|:tproxy)(\/|$)/;
/** oned's built-in values, which the usual MySQL block repeats. */
const databaseDefaults = /^DB\/(CONNECTIONS=25|COMPARE_BINARY=no|TIMEOUT=)$/i;
/** Space in the stack's configuration for `restore`, the migration's record and the user's inputs. */
const reservedBytes = 8 * 1024;
const secretWords = /passw|secret|token|credential|private.key|api.?key|:\/\/[^\s/:]*:[^\s/]*@/i;
/** Paths whose files are secret whatever they contain. */
const secretPaths = /^(auth|hooks)\/|\.(key|pem)$/;
const dropped = "If you accept, the new front-end has the packaged one.";

/** Plans the source's configuration for a front-end that may have a newer version. */
export class ConfigurationPlan {
  readonly settings: Draft<Setting>[] = [];
  private readonly files: (CarriedFile & { readonly source: SourceFile })[] = [];

  constructor(
    private readonly report: Report,
    private readonly isUpgrade: boolean,
  ) {}

  addFiles({ files, version, driversVersion }: Inventory): void {
    // The Helm chart keeps the drivers of its first image on the volume.
    const areDriversStale = driversVersion !== version;
    if (areDriversStale) {
      const text = `the drivers are those of OpenNebula ${driversVersion}, so your changes can't be told from the packaged files. If you accept, only hooks/ and ${networkConfPath} are carried over.`;
      this.report.add("blocking", "drivers", text);
    }
    for (const file of files) {
      const { path } = file;
      const isDriver = path.startsWith(fileRoots.remotes) && path !== networkConfPath;
      const isOwnHook = path.startsWith(`${fileRoots.remotes}/hooks/`) && file.isAdded;
      if (!areDriversStale || !isDriver || isOwnHook) this.addFile(file);
    }
  }

  /** Reports and returns the files to carry over. Secret ones must fit into the stack's configuration, beside `inputs`. */
  fitFiles(inputs: FrontEndInputs): CarriedFile[] {
    let free = limits.settings - reservedBytes - measureConfig(inputs);
    const secrets = this.files
      .filter(({ secret }) => secret)
      .sort((a, b) => a.bytes.length - b.bytes.length);
    const oversized = new Set<SourceFile>();
    for (const { source, path, bytes } of secrets) {
      free -= measureConfig({ path, content: bytes.toString(), secret: true, executable: true });
      if (free < 0) oversized.add(source);
    }
    return this.files.flatMap(({ source, ...file }) => {
      const name = `file:${source.path}`;
      // The finding "prometheus" covers these files, which the pod doesn't read.
      if (!/^(prometheus|alertmanager)\//.test(file.path)) {
        this.report.addReference(name, source.references, "edit the file");
      }
      if (oversized.has(source)) return this.reportOversized(source, file);
      const text = `${source.isAdded ? "added" : "replaced"} by \`${file.input}\`${file.secret ? ", as a secret" : ""}.`;
      this.report.add("carried", name, text);
      return [file];
    });
  }

  private reportOversized({ path }: SourceFile, file: CarriedFile): CarriedFile[] {
    const cause = `may be secret, but doesn't fit into the ${formatSizeLimit(limits.settings)} of a stack's configuration.`;
    if (!file.path.includes("/")) {
      this.report.add(
        "blocking",
        `file:${path}`,
        `${cause} Add it to \`${file.input}\` with \`existingSecret\`, and accept.`,
      );
      return [];
    }
    const text = `${cause} Move any credentials into a small file. Then accept, which writes this file to migrated/ unencrypted.`;
    return this.report.add("blocking", `plaintext:${path}`, text)
      ? [{ ...file, secret: false }]
      : [];
  }

  private addFile(file: SourceFile): void {
    const { path, bytes } = file;
    const block = (text: string) => this.report.add("blocking", `file:${path}`, text);
    if (file.isDeleted) {
      block(`was deleted, which no input can express. ${dropped}`);
    } else if (bytes === undefined) {
      block(
        "is larger than 1 MiB, or oneadmin can't read it. Mount it with `pod.volumes`, and accept.",
      );
    } else if (hasReservedKeys(path) || (this.isUpgrade && !file.isAdded)) {
      const differences = listDifferences(file, bytes.toString());
      if (differences === undefined) {
        block(
          `was changed, and can't be compared with the packaged file. Repeat your changes in \`settings\` or \`remotes\`, and accept.`,
        );
      }
      for (const difference of differences ?? []) this.addSetting(file, difference);
    } else {
      this.carryFile(file, bytes);
    }
  }

  private carryFile(source: SourceFile, bytes: Buffer): void {
    const { path: absolute, executable } = source;
    const input = absolute.startsWith(`${fileRoots.remotes}/`) ? "remotes" : "configFiles";
    const path = absolute.slice(fileRoots[input].length + 1);
    const isText = isUtf8(bytes) && !bytes.includes(0);
    // A file at the top can't be part of a directory, so it goes into the stack's configuration.
    const secret =
      !path.includes("/") ||
      secretPaths.test(path) ||
      secretWords.test(bytes.toString().replaceAll(/^[ \t]*#.*/gm, ""));
    const isValid =
      absolute.startsWith(`${fileRoots[input]}/`) &&
      path.length <= 200 &&
      /^[\w-][\w.-]*(\/[\w-][\w.-]*)*$/.test(path);
    if (!isValid) {
      this.report.add(
        "blocking",
        `file:${absolute}`,
        `has a name that \`${input}\` doesn't allow. Rename it, or accept its loss.`,
      );
    } else if (secret && !isText) {
      this.report.add(
        "blocking",
        `file:${absolute}`,
        `is binary, and may be secret. Add it to \`${input}\` with \`existingSecret\`, and accept.`,
      );
    } else {
      this.files.push({ input, path, bytes, executable, secret, source });
    }
  }

  private addSetting({ path: file, references }: SourceFile, difference: Difference): void {
    const { path, action, value } = difference;
    if (plannedKeys.test(path)) return;
    if (file === onedConfPath && databaseDefaults.test(`${path}=${value ?? ""}`)) return;
    const name = `setting:${file}:${path}`;
    const violation =
      onecfgKeyRule(getSyntax(file) === "oned")(path) ?? getValueRule(file)(value ?? "");
    if (checkReservedKey(file, path) !== undefined || isBelowGates(difference)) {
      this.report.add(
        "changed",
        name,
        "the component sets this key, for the pod's own addresses, ports and logs.",
      );
    } else if (violation !== undefined) {
      this.report.add(
        "blocking",
        name,
        `can't be written with \`settings\`. Simplify the key or its value. ${dropped}`,
      );
    } else if (this.isUpgrade && action === "set" && /\/(ARGUMENTS|EXECUTABLE)$/.test(path)) {
      this.report.add(
        "blocking",
        name,
        "has a new default in the new version. Apply your change to that default in `settings`, and accept.",
      );
    } else {
      const secret =
        value !== undefined && !path.endsWith("_ATTR") && secretWords.test(`${path} ${value}`);
      const setting: Draft<Setting> = { file, path, action };
      if (value !== undefined) setting.value = value;
      if (secret) setting.secret = true;
      this.settings.push(setting);
      const used = references.filter((each) => action !== "rm" && mentions(value ?? "", each));
      this.report.addReference(name, used, "change the key");
      const verb = { set: "set", ins: "added", rm: "removed" }[action];
      this.report.add("carried", name, `${verb} by \`settings\`${secret ? ", as a secret" : ""}.`);
    }
  }
}

// The pod's own defaults are at least as high.
function isBelowGates({ path, value }: Difference): boolean {
  return /^MAX_CONN(_BACKLOG)?$/.test(path) && !(Number(value) > (path === "MAX_CONN" ? 100 : 400));
}

function mentions(value: string, name: string): boolean {
  return value
    .toLowerCase()
    .split(name.includes(":") ? /[^\w:]+/ : /[^\w.-]+/)
    .includes(name);
}

// Pulumi passes each input as JSON text within JSON.
function measureConfig(value: Json): number {
  return Buffer.byteLength(JSON.stringify(JSON.stringify(value)));
}

function listDifferences({ path, original }: SourceFile, text: string): Difference[] | undefined {
  const syntax = getSyntax(path);
  if (original === undefined || syntax === "shell" || !/\.(conf|yaml)$/.test(path)) {
    return undefined;
  }
  if (syntax === "oned") return compareOnedConf(parseOnedConf(original), parseOnedConf(text));
  return tryOrUndefined(() => compareYaml(parseYaml(original), parseYaml(text)));
}

/** Returns the text of a file that differs from the packaged one, or an empty string. */
export function readChangedFile({ files }: Inventory, path: string): string {
  return files.find((file) => file.path === path)?.bytes?.toString() ?? "";
}

/** An entry of `:tproxy` in OpenNebulaNetwork.conf. The component validates the values later, with its own messages. */
const proxyEntryShape = v.object({
  ":service_port": v.optional(v.unknown()),
  ":remote_addr": v.fallback(v.string(), ""),
  ":remote_port": v.optional(v.unknown()),
  ":networks": v.fallback(v.array(v.unknown()), []),
});
const networkConfShape = v.object({ ":tproxy": v.array(v.unknown()) });
const onegatePort = 5030;

type ProxyEntry = Required<Draft<ProxiedService>>;

function readProxyEntries(inventory: Inventory): ProxyEntry[] {
  const conf = tryOrUndefined(() => parseYaml(readChangedFile(inventory, networkConfPath)));
  const items = matchShape(networkConfShape, conf)?.[":tproxy"] ?? [];
  return items
    .flatMap((item) => matchShape(proxyEntryShape, item) ?? [])
    .map((entry): ProxyEntry => ({
      servicePort: Number(entry[":service_port"]),
      remoteAddr: entry[":remote_addr"],
      remotePort: Number(entry[":remote_port"]),
      networks: entry[":networks"].map((each) =>
        typeof each === "string" ? each : JSON.stringify(each),
      ),
    }));
}

/** Returns the input `tproxy`, or undefined if the source has no transparent proxy. */
export function planProxy(
  inventory: Inventory,
  report: Report,
): Draft<TransparentProxy> | undefined {
  const all = readProxyEntries(inventory);
  if (all.length === 0) return undefined;
  const entries = all
    .filter(({ servicePort }) => servicePort !== onegatePort)
    .map(({ networks, ...entry }) => (networks.length > 0 ? { ...entry, networks } : entry));
  reportProxyTargets(inventory, all, report);
  const onegate = entries.length < all.length;
  report.add(
    "carried",
    "tproxy",
    `the hosts' transparent proxies${onegate ? ", which then lead to the new OneGate from all networks" : ""}.`,
  );
  return entries.length > 0 ? { enabled: true, onegate, entries } : { enabled: true, onegate };
}

/** Blocks on the `:tproxy` entries, other than OneGate's, whose target is the old front-end. */
function reportProxyTargets({ files }: Inventory, all: readonly ProxyEntry[], report: Report) {
  const { references = [] } = files.find(({ path }) => path === networkConfPath) ?? {};
  const targets = all.map((entry) => ({
    isOnegate: entry.servicePort === onegatePort,
    address: entry.remoteAddr.toLowerCase(),
    port: entry.remotePort,
  }));
  // OneGate's target is the old front-end, also if that server doesn't know the address, as behind NAT.
  const known = [...references, targets.find(({ isOnegate }) => isOnegate)?.address];
  const stale = targets.filter(({ isOnegate, address }) => !isOnegate && known.includes(address));
  const addresses = [...new Set(stale.map(({ address }) => address))];
  const stopped = stale.find(({ port }) =>
    portTable.some(({ number, daemon }) => number === port && daemon !== "sshd"),
  );
  if (stopped === undefined) report.addReference("tproxy", addresses, "change its :remote_addr");
  else {
    const text = `points to the old front-end (${addresses.join(", ")}), and the cutover stops its service on port ${stopped.port}. Accept this, and set that entry's \`remoteAddr\` in \`tproxy\` to the new front-end's address.`;
    report.add("blocking", "reference:tproxy", text);
  }
}
