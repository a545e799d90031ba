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

/** A key of one's own, as a Secret shows it. */
const { privateKey: ownKey, publicKey: ownPublicKey } = sampleKeys.pkcs1;
const ownMark = textAt(fingerprintSecret(`${ownKey.trim()}\n`, "key"), "secret-fingerprint");

/** A cluster and a hypervisor that keep what each `up` of one front-end leaves, and the promises that it breaks. */
export class SettingsCloud {
  private readonly data = new KeptData();
  private readonly engine = new PlayedEngine({
    put: ({ declared }, isNew) => {
      this.put(declared, isNew);
    },
    remove: (one) => {
      this.remove(one);
    },
  });
  /** Storage classes of the claims that are there. */
  private readonly classes = new Map<string, string>();
  private readonly keptPasswords = new Set<string>();
  /** Passwords that people have noted, as the manual asks, before they deleted the stack. */
  private readonly noted = new Set<string>();
  /** Passwords that people have given, and so have. */
  private readonly given = new Set<string>();
  /** SSH keys that the hypervisor accepts; undefined before it has any. */
  private accepted: ReadonlySet<string> | undefined;
  private readonly logins = new DatabaseLogins();
  private readonly found = {
    declared: (kind: string, name: string) => this.declared(kind, name),
    identity: (text: string) => this.identity(text),
  };
  private pod: Pod | undefined;
  private running = "";
  /** The settings that chose the data that runs. */
  private home = "";
  private args: JsonObject | undefined;
  private outputs: JsonObject = {};
  private isOff = false;

  get broken(): readonly string[] {
    return this.data.broken;
  }

  /** Changes the settings to `args`, of which the program makes `side`. Returns why that was refused or failed. */
  up(args: JsonObject, side: StackSnapshot, { failing, isOff = false, ...events }: Events): string {
    const { isSaved, isDestroyed, isNamespaceGone } = events;
    if (isDestroyed) this.destroy();
    if (isNamespaceGone) this.loseNamespace();
    const { args: oldInputs, outputs: oldOutputs, running } = this;
    const inputs = { name: "one", oldInputs, newInputs: args, oldOutputs };
    const [refusal] = oldInputs === undefined ? [] : listUpdateRejections(inputs);
    if (refusal !== undefined) return `refused: ${refusal}`;
    if (JSON.stringify(args) !== JSON.stringify(oldInputs)) this.outputs = {};
    [this.args, this.isOff] = [args, isOff];
    for (const path of ["backup.password", "keyRotation.formerBackupPassword"]) {
      this.given.add(textAt(args, path));
    }
    const own = textAt(args, "storage.existingClaim");
    if (own !== "") this.data.copy(this.pod?.claims[0] ?? "", `${this.namespace}/${own}`);
    const failure = this.engine.up(side, failing);
    if (failure === undefined) this.finish();
    if (running !== this.running) {
      const home = JSON.stringify([args["namespace"], own, args["restore"]]);
      if (this.home === home) this.data.broken.push("the front-end has begun anew");
      this.home = home;
    }
    if (isSaved && this.running !== "") this.save();
    if (this.logins.areBroken) this.data.broken.push("the database refuses the front-end");
    const known = [...this.engine.state.values()].map(({ id }) => id);
    this.data.judge([...known, ...this.given, ...this.noted], [...this.keptPasswords]);
    return failure ?? "done";
  }

  /** Only here may data go. Hypervisors are prepared anew afterwards. */
  private destroy(): void {
    for (const password of this.keptPasswords) this.noted.add(password);
    this.data.giveUp(() => {
      this.engine.destroy();
    });
    [this.args, this.accepted, this.outputs, this.home] = [undefined, undefined, {}, ""];
  }

  /** What is in a bucket stays, and hypervisors keep their keys. */
  private loseNamespace(): void {
    const { namespace } = this;
    this.data.giveUp(() => {
      this.data.remove("Namespace", namespace);
    });
    this.engine.refresh(({ inputs }) =>
      [textAt(inputs, "metadata.namespace"), textAt(inputs, "metadata.name")].includes(namespace),
    );
    for (const one of [this.classes, this.keptPasswords]) one.clear();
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
    // What it missed, it gets when it is back.
    if (!this.isOff) this.enrol();
    if (!this.isOff && this.accepted?.has(key) !== true) {
      this.data.broken.push("the hypervisor doesn't let the front-end in");
    }
  }

  private put({ name, type, inputs }: SnapshotResource, isNew: boolean): void {
    const kind = getResourceKind({ type, inputs });
    const place = ["namespace", "name"].map((key) => textAt(inputs, `metadata.${key}`)).join("/");
    const isMade = isNew && !type.endsWith("Patch");
    if (kind === "PersistentVolumeClaim") this.claim(place, inputs, isMade);
    if (type.endsWith(":SecretPatch")) this.keptPasswords.add(this.keptIn(name));
    if (kind === "StatefulSet") this.logins.restart(name, this.found);
    if (kind === "StatefulSet" && name === "one") this.pod = this.podOf(inputs);
    if (kind === "Job" && name === "one-start" && isNew && this.pod) {
      this.running = this.data.start(this.pod, this.data.at("backups").repository);
    }
  }

  /** No claim can be made twice, nor get another class. */
  private claim(place: string, inputs: JsonObject, isMade: boolean): void {
    const storageClass = textAt(inputs, "spec.storageClassName");
    const former = this.classes.get(place);
    if (former !== undefined && (isMade || former !== storageClass)) {
      throw new Error(`${place} is there, and has the class "${former}"`);
    }
    this.classes.set(place, storageClass);
    this.data.at(place);
  }

  private remove({ declared: { name: resource, type, inputs, lifecycle } }: Kept): void {
    const kind = getResourceKind({ type, inputs });
    if (lifecycle?.isRetained === true) return;
    if (type.endsWith(":SecretPatch")) this.keptPasswords.delete(this.keptIn(resource));
    if (!/^(Namespace|PersistentVolumeClaim)$/.test(kind)) return;
    const [name, namespace] = [
      textAt(inputs, "metadata.name"),
      textAt(inputs, "metadata.namespace"),
    ];
    const place = kind === "Namespace" ? name : `${namespace}/${name}`;
    for (const one of this.classes.keys()) {
      if (one === place || one.startsWith(`${place}/`)) this.classes.delete(one);
    }
    this.data.remove(kind, place);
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

  /** The Job logs in with the key in use, or with one that the state has kept beside a restored one. */
  private enrol(): void {
    const former = this.secret("one-hypervisors-former-keys", "key-1");
    const { key = "" } = this.pod ?? {};
    if (this.accepted && ![key, former].some((one) => this.accepted?.has(one))) return;
    const plan = textAt(this.declared("ConfigMap", "one-hypervisors"), "data.hypervisors.json");
    // Before a restore, nobody knows the backup's keys.
    const keys = plan.startsWith("{") ? (JSON.parse(plan) as Json) : {};
    const texts = textsAt(keys, "furtherKeys.ssh").map((one) => this.identity(one));
    this.accepted = new Set([key, ...texts]);
  }

  private save(): void {
    saveBackups(this.data, this.keptPasswords, {
      args: this.args,
      namespace: this.namespace,
      given: this.given,
      ...{
        cloud: this.running,
        key: this.pod?.key ?? "",
      },
      ...this.found,
      secret: (name, field) => this.secret(name, field),
    });
  }

  private declared(kind: string, name: string): JsonObject | undefined {
    const all = [...this.engine.state.values()].map(({ declared }) => declared);
    return all.find((one) => getResourceKind(one) === kind && one.name === name)?.inputs;
  }

  /** Which key or password is in a Secret: its identity in the state, or what people have given. */
  private secret(name: string, field: string): string {
    const mark = at(this.declared("Secret", name), `stringData.${field}`);
    const [made] = textsAt(mark, "made");
    if (made !== undefined) return this.identity(made);
    const given = textAt(mark, "secret-fingerprint");
    if (given === ownMark) return ownPublicKey;
    const isIt = (one: string) =>
      textAt(fingerprintSecret(one, "key"), "secret-fingerprint") === given;
    return [...this.given].find(isIt) ?? given;
  }

  private identity(text: string): string {
    if (text.startsWith("placeholder-for-restored")) {
      return this.data.at("backups").repository?.key ?? "";
    }
    const [, name] =
      /^placeholder-for-(.+?)-(?:private|public)?(?:KeyOpenssh|result)-/.exec(text) ?? [];
    return name === undefined ? text : this.madeAs(name);
  }

  /** The password that a patch adds to the Secret which outlives the stack. */
  private keptIn(patch: string): string {
    return this.madeAs(patch.replace("passwords", "password"));
  }

  private madeAs(name: string): string {
    const isIt = ({ declared }: Kept): boolean =>
      declared.name === name && /(Password|PrivateKey)$/.test(declared.type);
    return [...this.engine.state.values()].find(isIt)?.id ?? `no ${name}`;
  }
}
