type Attributes = Record<string, string>;

/** An object of tests/standin/opennebula: its own fields, and those of its template. Values are XML. */
export interface Item {
  fields: Attributes;
  template: Attributes;
  /** XML beside them. */
  more?: string;
  /** What its owner has written; virtual machines only. */
  notes?: Attributes;
  records?: readonly Attributes[];
  /** What goes wrong with it. */
  plays?: { fails?: string; silent?: boolean };
}

export type Call = readonly [method: string, ...values: (string | number | boolean)[]];

/** What a program leaves of it. */
export interface State {
  readonly objects: Readonly<Record<string, Readonly<Record<string, Item>>>>;
  readonly calls: readonly Call[];
  readonly fetched: Readonly<Record<string, string>>;
  readonly last: Readonly<Record<string, number>>;
}

/** Password of the user who may speak for all others. */
export const serveradmin = "server-secret";

/** What the stand-in of OpenNebula has, before a program asks it, and afterwards. */
export class PlayedCloud {
  readonly datastores = new Map<string, Item>([
    ["1", { fields: { NAME: "default", TYPE: "0" }, template: {} }],
  ]);
  readonly jobs = new Map<string, Item>();
  readonly machines = new Map<string, Item>();
  readonly images = new Map<string, Item>();
  readonly templates = new Map<string, Item>();
  readonly networks = new Map<string, Item>();
  readonly clusters = new Map<string, Item>([["0", { fields: { NAME: "default" }, template: {} }]]);
  readonly hosts = new Map<string, Item>([
    ["0", { fields: { NAME: "kvm1", STATE: "2" }, template: {} }],
  ]);
  readonly users = new Map<string, Item>();
  readonly groups = new Map<string, Item>();
  /** What oned encrypts when it writes an object. */
  encrypted = ["RESTIC_PASSWORD", "RESTIC_S3_SECRET_ACCESS_KEY"];
  /** Megabytes of a new datastore. */
  room = 1000;
  /** What it was asked to change. */
  calls: readonly Call[] = [];
  /** What it has fetched, by the name of the image. */
  fetched: Readonly<Record<string, string>> = {};
  /** Numbers of objects that there were. */
  private last: Readonly<Record<string, number>> = { vm: 76, backupjob: 99, datastore: 100 };

  private get pools(): Readonly<Record<string, Map<string, Item>>> {
    return {
      datastore: this.datastores,
      backupjob: this.jobs,
      vm: this.machines,
      image: this.images,
      ...{
        template: this.templates,
        vn: this.networks,
        cluster: this.clusters,
        host: this.hosts,
      },
      ...{
        user: this.users,
        group: this.groups,
      },
    };
  }

  /** As the stand-in reads it. */
  toJSON(): object {
    const { encrypted, room, fetched, last } = this;
    const pools = Object.entries(this.pools).map(([kind, all]): [string, object] => [
      kind,
      Object.fromEntries(all),
    ]);
    const objects = Object.fromEntries(pools);
    return { objects, encrypted, room, fetched, last, serveradmin };
  }

  /** Takes over what a program has made of it. */
  read(text: string): State {
    const state = JSON.parse(text) as State;
    for (const [kind, pool] of Object.entries(this.pools)) {
      pool.clear();
      for (const [id, item] of Object.entries(state.objects[kind] ?? {})) pool.set(id, item);
    }
    this.calls = [...this.calls, ...state.calls];
    this.fetched = state.fetched;
    this.last = state.last;
    return state;
  }

  /** Adds a machine; by default it runs. */
  run(
    id: string,
    name: string,
    { state = "3", wish = "", more = "", owner = "2", nic = "", host = 0 } = {},
  ): void {
    for (const [kind, all] of Object.entries({ user: this.users, group: this.groups })) {
      all.set(owner, all.get(owner) ?? { fields: { NAME: `${kind}${owner}` }, template: {} });
    }
    const own = { UID: owner, GID: owner, UNAME: `user${owner}`, DEPLOY_ID: `one-${id}` };
    const fields = { ...own, NAME: name, STATE: state, LCM_STATE: "3", STIME: "1700000000" };
    const template = { NIC: `<BRIDGE>onebr9</BRIDGE><MAC>02:00:c0:00:02:0a</MAC>${nic}` };
    const notes = { BACKUP: wish };
    const HOSTNAME = this.hosts.get(String(host))?.fields["NAME"] ?? "";
    const place = { SEQ: "0", HID: String(host), HOSTNAME, DS_ID: "0", TM_MAD: "local" };
    this.machines.set(id, { fields, template, notes, more, records: [place] });
  }

  /** Has OpenNebula fail at whatever it does with a machine. */
  fail(machine: string, reason = "the datastore is full"): void {
    const found = this.machines.get(machine);
    if (found) found.plays = { fails: reason };
  }

  /** Adds the datastore that backups are in, which else the first of the settings makes. */
  addBackupDatastore(): void {
    const template = { RESTIC_PASSWORD: "a-password-of-12" };
    this.datastores.set("101", { fields: { NAME: "vm-backup", TYPE: "3" }, template });
  }

  /** Adds a backup of a machine, as OpenNebula keeps it. */
  addBackup(machine: string, time: number, job = "100"): void {
    const place = { TYPE: "6", STATE: "1", DATASTORE_ID: "101", SIZE: "5", SOURCE: "5eed0000" };
    const own = { NAME: `${machine} backup`, UID: "2", REGTIME: String(time) };
    this.images.set(String(200 + this.images.size), {
      fields: { ...place, ...own, VMS: `<ID>${machine}</ID>` },
      template: { BACKUP_JOB_ID: job },
    });
  }
}
