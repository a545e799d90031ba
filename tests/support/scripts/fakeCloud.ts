type Attributes = Record<string, string>;

/** An object of the OpenNebula stub in tests/standin/opennebula: its fields and its template. Values are XML. */
export interface FakeCloudObject {
  fields: Attributes;
  template: Attributes;
  /** Additional XML. */
  more?: string;
  /** The USER_TEMPLATE of a VM. */
  notes?: Attributes;
  records?: readonly Attributes[];
  /** Injected faults. */
  plays?: { fails?: string; silent?: boolean };
}

export type FakeCloudCall = readonly [method: string, ...values: (string | number | boolean)[]];

/** The stub's state after a program has run. */
export interface FakeCloudState {
  readonly objects: Readonly<Record<string, Readonly<Record<string, FakeCloudObject>>>>;
  readonly calls: readonly FakeCloudCall[];
  readonly fetched: Readonly<Record<string, string>>;
  readonly last: Readonly<Record<string, number>>;
}

/** The password of serveradmin, who can act on behalf of any user. */
export const serveradminPassword = "server-secret";

/** The state of the OpenNebula stub. A program reads it as JSON, and `read` loads the result. */
export class FakeCloud {
  readonly datastores = new Map<string, FakeCloudObject>([
    ["1", { fields: { NAME: "default", TYPE: "0" }, template: {} }],
  ]);
  readonly jobs = new Map<string, FakeCloudObject>();
  readonly vms = new Map<string, FakeCloudObject>();
  readonly images = new Map<string, FakeCloudObject>();
  readonly templates = new Map<string, FakeCloudObject>();
  readonly networks = new Map<string, FakeCloudObject>();
  readonly clusters = new Map<string, FakeCloudObject>([
    ["0", { fields: { NAME: "default" }, template: {} }],
  ]);
  readonly hosts = new Map<string, FakeCloudObject>([
    ["0", { fields: { NAME: "kvm1", STATE: "2" }, template: {} }],
  ]);
  readonly users = new Map<string, FakeCloudObject>();
  readonly groups = new Map<string, FakeCloudObject>();
  /** The attributes that oned encrypts when it stores an object. */
  encrypted = ["RESTIC_PASSWORD", "RESTIC_S3_SECRET_ACCESS_KEY"];
  /** The capacity of a new datastore in megabytes. */
  room = 1000;
  /** The API calls that changed something. */
  calls: readonly FakeCloudCall[] = [];
  /** The downloaded contents by image name. */
  fetched: Readonly<Record<string, string>> = {};
  /** The last allocated ID of each pool. */
  private last: Readonly<Record<string, number>> = { vm: 76, backupjob: 99, datastore: 100 };

  private get pools(): Readonly<Record<string, Map<string, FakeCloudObject>>> {
    return {
      datastore: this.datastores,
      backupjob: this.jobs,
      vm: this.vms,
      image: this.images,
      template: this.templates,
      vn: this.networks,
      cluster: this.clusters,
      host: this.hosts,
      user: this.users,
      group: this.groups,
    };
  }

  /** Serializes the state in the stub's format. */
  toJSON(): object {
    const { encrypted, room, fetched, last } = this;
    const pools = Object.entries(this.pools).map(([kind, pool]): [string, object] => [
      kind,
      Object.fromEntries(pool),
    ]);
    const objects = Object.fromEntries(pools);
    return { objects, encrypted, room, fetched, last, serveradmin: serveradminPassword };
  }

  /** Loads the state that a program left behind. */
  read(text: string): FakeCloudState {
    const state = JSON.parse(text) as FakeCloudState;
    for (const [kind, pool] of Object.entries(this.pools)) {
      pool.clear();
      for (const [id, item] of Object.entries(state.objects[kind] ?? {})) pool.set(id, item);
    }
    this.calls = [...this.calls, ...state.calls];
    this.fetched = state.fetched;
    this.last = state.last;
    return state;
  }

  /** Adds a VM, which is running by default. */
  addVm(
    id: string,
    name: string,
    { state = "3", wish = "", more = "", owner = "2", nic = "", host = 0 } = {},
  ): void {
    for (const [kind, pool] of Object.entries({ user: this.users, group: this.groups })) {
      pool.set(owner, pool.get(owner) ?? { fields: { NAME: `${kind}${owner}` }, template: {} });
    }
    const ownership = { UID: owner, GID: owner, UNAME: `user${owner}`, DEPLOY_ID: `one-${id}` };
    const fields = { ...ownership, NAME: name, STATE: state, LCM_STATE: "3", STIME: "1700000000" };
    const template = { NIC: `<BRIDGE>onebr9</BRIDGE><MAC>02:00:c0:00:02:0a</MAC>${nic}` };
    const notes = { BACKUP: wish };
    const HOSTNAME = this.hosts.get(String(host))?.fields["NAME"] ?? "";
    const history = { SEQ: "0", HID: String(host), HOSTNAME, DS_ID: "0", TM_MAD: "local" };
    this.vms.set(id, { fields, template, notes, more, records: [history] });
  }

  /** Makes every operation on a VM fail. */
  failVm(vmId: string, reason = "the datastore is full"): void {
    const found = this.vms.get(vmId);
    if (found) found.plays = { fails: reason };
  }

  /** Adds the backup datastore, which the backup settings otherwise create on their first run. */
  addBackupDatastore(): void {
    const template = { RESTIC_PASSWORD: "a-password-of-12" };
    this.datastores.set("101", { fields: { NAME: "vm-backup", TYPE: "3" }, template });
  }

  /** Adds the backup image of a VM. */
  addBackup(vmId: string, time: number, job = "100"): void {
    const storage = { TYPE: "6", STATE: "1", DATASTORE_ID: "101", SIZE: "5", SOURCE: "5eed0000" };
    const identity = { NAME: `${vmId} backup`, UID: "2", REGTIME: String(time) };
    this.images.set(String(200 + this.images.size), {
      fields: { ...storage, ...identity, VMS: `<ID>${vmId}</ID>` },
      template: { BACKUP_JOB_ID: job },
    });
  }
}
