import {
  type SnapshotResource,
  fingerprintSecret,
  getResourceKind,
  type StackSnapshot,
} from "../../cli/lib/plan/compare/snapshot";
import { listUpdateRejections } from "../../components/updateGuards";
import { DatabaseLogins } from "./databaseLogins";
import { KeptData, type Pod } from "./keptData";
import { type Kept, PlayedEngine } from "./playedEngine";
import { sampleKeys } from "./sampleKeys";
import { saveBackups } from "./savedBackups";
import type { Events } from "./settingsEvents";
import { at, type Json, type JsonObject, textAt, textsAt } from "./wire";

/** A user-supplied key, and its fingerprint in a Secret. */
const { privateKey: userKey, publicKey: userPublicKey } = sampleKeys.pkcs1;
const userKeyFingerprint = textAt(
  fingerprintSecret(`${userKey.trim()}\n`, "key"),
  "secret-fingerprint",
);

/**
 * A model of a cluster and a hypervisor. It tracks the effects of each `up` on one front-end, and records violated
 * invariants.
 */
export class SettingsCloud {
  private readonly data = new KeptData();
  private readonly engine = new PlayedEngine({
    put: ({ resource }, isNew) => {
      this.put(resource, isNew);
    },
    remove: (entry) => {
      this.remove(entry);
    },
  });
  /** The StorageClass of each existing PVC. */
  private readonly classes = new Map<string, string>();
  private readonly keptPasswords = new Set<string>();
  /** Passwords that the user recorded before destroying the stack, as the manual instructs. */
  private readonly noted = new Set<string>();
  /** Passwords that the user has supplied, and therefore knows. */
  private readonly given = new Set<string>();
  /** SSH keys that the hypervisor authorizes, or undefined before its first enrollment. */
  private accepted: ReadonlySet<string> | undefined;
  private readonly logins = new DatabaseLogins();
  private readonly found = {
    findInputs: (kind: string, name: string) => this.declared(kind, name),
    identify: (text: string) => this.identity(text),
  };
  private pod: Pod | undefined;
  private running = "";
  /** The settings that selected the running data. */
  private home = "";
  private args: JsonObject | undefined;
  private outputs: JsonObject = {};
  private isOff = false;

  get broken(): readonly string[] {
    return this.data.broken;
  }

  /**
   * Updates to `args`, for which the program produces `snapshot`. Returns "done", or why the update was rejected or
   * failed.
   */
  up(
    args: JsonObject,
    snapshot: StackSnapshot,
    { failing, isOff = false, ...events }: Events,
  ): string {
    const { isSaved, isDestroyed, isNamespaceGone } = events;
    if (isDestroyed) this.destroy();
    if (isNamespaceGone) this.loseNamespace();
    const { args: oldInputs, outputs: oldOutputs, running } = this;
    const inputs = { name: "one", oldInputs, newInputs: args, oldOutputs };
    const [rejection] = oldInputs === undefined ? [] : listUpdateRejections(inputs);
    if (rejection !== undefined) return `rejected: ${rejection}`;
    if (JSON.stringify(args) !== JSON.stringify(oldInputs)) this.outputs = {};
    [this.args, this.isOff] = [args, isOff];
    for (const path of ["backup.password", "keyRotation.formerBackupPassword"]) {
      this.given.add(textAt(args, path));
    }
    const existingClaim = textAt(args, "storage.existingClaim");
    if (existingClaim !== "") {
      this.data.copy(this.pod?.claims[0] ?? "", `${this.namespace}/${existingClaim}`);
    }
    const failure = this.engine.up(snapshot, failing);
    if (failure === undefined) this.finish();
    if (running !== this.running) {
      const dataSource = JSON.stringify([args["namespace"], existingClaim, args["restore"]]);
      if (this.home === dataSource) {
        this.data.broken.push("the front-end started with different data");
      }
      this.home = dataSource;
    }
    if (isSaved && this.running !== "") this.save();
    if (this.logins.areBroken) {
      this.data.broken.push("the database rejects the front-end's password");
    }
    const known = [...this.engine.state.values()].map(({ id }) => id);
    this.data.judge([...known, ...this.given, ...this.noted], [...this.keptPasswords]);
    return failure ?? "done";
  }

  /** Destroys the stack, the only operation that may delete data. Hypervisors are set up again afterwards. */
  private destroy(): void {
    for (const password of this.keptPasswords) this.noted.add(password);
    this.data.giveUp(() => {
      this.engine.destroy();
    });
    [this.args, this.accepted, this.outputs, this.home] = [undefined, undefined, {}, ""];
  }

  /** Deletes the namespace. Buckets and the hypervisor's authorized keys survive. */
  private loseNamespace(): void {
    const { namespace } = this;
    this.data.giveUp(() => {
      this.data.remove("Namespace", namespace);
    });
    this.engine.refresh(({ inputs }) =>
      [textAt(inputs, "metadata.namespace"), textAt(inputs, "metadata.name")].includes(namespace),
    );
    for (const collection of [this.classes, this.keptPasswords]) collection.clear();
    [this.pod, this.home] = [undefined, ""];
  }

  private get namespace(): string {
    return textAt(this.args, "namespace") || "one";
  }

  private finish(): void {
    const host: JsonObject = { name: "kvm1", id: 0, state: "on" };
    if (this.isOff) Object.assign(host, { state: "err", error: "can't be reached" });
    this.outputs = { imageReference: "any", hypervisorStates: [host] };
    const { claims = [], key = "" } = this.pod ?? {};
    const claim = textAt(this.args, "storage.existingClaim") || "data-one-0";
    if (claims[0] !== `${this.namespace}/${claim}`) this.data.broken.push(`the pod lacks ${claim}`);
    if (new Set(claims).size < claims.length) this.data.broken.push("pods share a volume");
    // A hypervisor that was off receives its keys when it returns.
    if (!this.isOff) this.enrol();
    if (!this.isOff && this.accepted?.has(key) !== true) {
      this.data.broken.push("the hypervisor rejects the front-end's SSH key");
    }
  }

  private put({ name, type, inputs }: SnapshotResource, isNew: boolean): void {
    const kind = getResourceKind({ type, inputs });
    const location = ["namespace", "name"]
      .map((key) => textAt(inputs, `metadata.${key}`))
      .join("/");
    const isCreated = isNew && !type.endsWith("Patch");
    if (kind === "PersistentVolumeClaim") this.claim(location, inputs, isCreated);
    if (type.endsWith(":SecretPatch")) this.keptPasswords.add(this.keptIn(name));
    if (kind === "StatefulSet") this.logins.restart(name, this.found);
    if (kind === "StatefulSet" && name === "one") this.pod = this.podOf(inputs);
    if (kind === "Job" && name === "one-start" && isNew && this.pod) {
      this.running = this.data.start(this.pod, this.data.at("backups").repository);
    }
  }

  /** Applies a PVC. Creating an existing PVC fails, and so does changing its StorageClass. */
  private claim(location: string, inputs: JsonObject, isCreated: boolean): void {
    const storageClass = textAt(inputs, "spec.storageClassName");
    const previous = this.classes.get(location);
    if (previous !== undefined && (isCreated || previous !== storageClass)) {
      throw new Error(`${location} already exists with the StorageClass "${previous}"`);
    }
    this.classes.set(location, storageClass);
    this.data.at(location);
  }

  private remove({ resource: { name: resourceName, type, inputs, lifecycle } }: Kept): void {
    const kind = getResourceKind({ type, inputs });
    if (lifecycle?.isRetained === true) return;
    if (type.endsWith(":SecretPatch")) this.keptPasswords.delete(this.keptIn(resourceName));
    if (!/^(Namespace|PersistentVolumeClaim)$/.test(kind)) return;
    const [name, namespace] = [
      textAt(inputs, "metadata.name"),
      textAt(inputs, "metadata.namespace"),
    ];
    const location = kind === "Namespace" ? name : `${namespace}/${name}`;
    for (const pvc of this.classes.keys()) {
      if (pvc === location || pvc.startsWith(`${location}/`)) this.classes.delete(pvc);
    }
    this.data.remove(kind, location);
  }

  private podOf(inputs: JsonObject): Pod {
    const { replicas, volumeClaimTemplates } = Object(at(inputs, "spec")) as JsonObject;
    const volume = textAt(
      inputs,
      "spec.template.spec.volumes.data.persistentVolumeClaim.claimName",
    );
    const variable = (container: string, name: string): string =>
      textAt(inputs, `spec.template.spec.initContainers.${container}.env.${name}.value`);
    const claims = Array.from({ length: Number(replicas) }, (_, ordinal) =>
      volumeClaimTemplates === undefined ? volume : `data-one-${String(ordinal)}`,
    ).map((claim) => `${this.namespace}/${claim}`);
    const host = variable("prepare", "OPENNEBULA_DB_HOST");
    const isBundled = host === "one-database";
    return {
      claims,
      database:
        host === "" ? (claims[0] ?? "") : isBundled ? `${this.namespace}/data-${host}-0` : host,
      movesFromSqlite: variable("prepare", "OPENNEBULA_DB_MIGRATE_FROM") !== "",
      key: this.secret("one-credentials", "ssh-private-key"),
      request: variable("restore", "OPENNEBULA_RESTORE_REQUEST"),
      isForced: variable("restore", "OPENNEBULA_RESTORE_FORCE") !== "",
    };
  }

  /**
   * Simulates the enrollment Job, which logs in with the current key or, after a restore, the previous key in the
   * state.
   */
  private enrol(): void {
    const previous = this.secret("one-hypervisors-former-keys", "key-1");
    const { key = "" } = this.pod ?? {};
    if (this.accepted && ![key, previous].some((candidate) => this.accepted?.has(candidate))) {
      return;
    }
    const plan = textAt(this.declared("ConfigMap", "one-hypervisors"), "data.hypervisors.json");
    // The backup's keys are unknown until the restore has run.
    const keys = plan.startsWith("{") ? (JSON.parse(plan) as Json) : {};
    const texts = textsAt(keys, "furtherKeys.ssh").map((text) => this.identity(text));
    this.accepted = new Set([key, ...texts]);
  }

  private save(): void {
    saveBackups(this.data, this.keptPasswords, {
      args: this.args,
      namespace: this.namespace,
      userPasswords: this.given,
      cloud: this.running,
      key: this.pod?.key ?? "",
      ...this.found,
      identifySecret: (name, field) => this.secret(name, field),
    });
  }

  private declared(kind: string, name: string): JsonObject | undefined {
    const all = [...this.engine.state.values()].map(({ resource }) => resource);
    return all.find((resource) => getResourceKind(resource) === kind && resource.name === name)
      ?.inputs;
  }

  /** Identifies the key or password in a Secret: its ID in the state, or the value that the user supplied. */
  private secret(name: string, field: string): string {
    const masked = at(this.declared("Secret", name), `stringData.${field}`);
    const [placeholder] = textsAt(masked, "made");
    if (placeholder !== undefined) return this.identity(placeholder);
    const fingerprint = textAt(masked, "secret-fingerprint");
    if (fingerprint === userKeyFingerprint) return userPublicKey;
    const matches = (value: string) =>
      textAt(fingerprintSecret(value, "key"), "secret-fingerprint") === fingerprint;
    return [...this.given].find(matches) ?? fingerprint;
  }

  private identity(text: string): string {
    if (text.startsWith("placeholder-for-restored")) {
      return this.data.at("backups").repository?.key ?? "";
    }
    const [, name] =
      /^placeholder-for-(.+?)-(?:private|public)?(?:KeyOpenssh|result)-/.exec(text) ?? [];
    return name === undefined ? text : this.madeAs(name);
  }

  /** Identifies the password that a patch adds to the Secret that outlives the stack. */
  private keptIn(patch: string): string {
    return this.madeAs(patch.replace("passwords", "password"));
  }

  private madeAs(name: string): string {
    const matches = ({ resource }: Kept): boolean =>
      resource.name === name && /(Password|PrivateKey)$/.test(resource.type);
    return [...this.engine.state.values()].find(matches)?.id ?? `no ${name}`;
  }
}
