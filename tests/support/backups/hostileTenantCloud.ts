import { escapeXml } from "../../image/support/xmlRpc";
import { FakeCloud, type FakeCloudState } from "../scripts/fakeCloud";
import { createRandom, pickRandom, sampleRandom } from "../util/random";

const managedBy = "opennebula-kubernetes";
/** Attribute names that a hostile tenant sets wherever possible: those that this project or OpenNebula interprets. */
const attributeNames =
  "DISK NIC NIC_ALIAS PCI CONTEXT OS RAW MEMORY CPU VCPU FEATURES GRAPHICS TOPOLOGY DEPLOY_ID EMULATOR VMGROUP SCHED_ACTION " +
  "IMAGE_ID NETWORK_ID TEMPLATE_ID HYPERVISOR MANAGED_BY RESTORE BACKUP_PLACE BACKUP_JOB_ID TRIED_VMS MARKED_ONLY UID RESTORED_TEXT_0 NOTE LABELS";
const objectNames = [
  "vm-backup",
  "vm-backup-trial",
  "vm-backup-trial-1",
  "patch-trial",
  "lan",
  "web",
];
const hostileStrings = [
  "it's `id` $(id)",
  "\u202e;rm -r /\t\n",
  "x".repeat(10_000),
  "<b>&amp;</b>",
  "",
  "-1",
];

/** Returns the ID of a tenant's image, above the IDs of backup images. */
const getImageId = (user: number | string): string => String(Number(user) + 5000);

/** A fake cloud with hostile tenants, for tests/fixtures/tenants.rb. */
export class HostileTenantCloud extends FakeCloud {
  /** Descriptions of the operations that affected another tenant's objects. */
  readonly wrongs: string[] = [];
  /** The XML of each backed-up VM, by snapshot ID. */
  readonly descriptions = new Map<string, string>();
  /** The owner of the VM that is being restored. */
  restored: number | undefined;
  private readonly random: () => number;
  private made: object = {};

  constructor(
    seed: number,
    readonly count: number,
  ) {
    super();
    this.random = createRandom(seed);
    this.addBackupDatastore();
    for (let user = 10; user < 10 + count; user++) this.addTenant(user);
  }

  /** Returns the ID of a tenant's VM. */
  getVmId(user: number): string {
    return String(100_000 + user);
  }

  private addTenant(user: number): void {
    const [id, victim] = [String(user), String(10 + Math.floor(this.random() * this.count))];
    const ownership = { UID: id, GID: id, STATE: "1" };
    const template = this.generateHostileAttributes(victim);
    for (const [kind, pool] of Object.entries({
      image: this.images,
      vn: this.networks,
      template: this.templates,
      backupjob: this.jobs,
    })) {
      const fields = {
        ...ownership,
        NAME: pickRandom(objectNames, this.random),
        TYPE: "0",
        REGTIME: "1",
      };
      pool.set(kind === "image" ? getImageId(user) : id, { fields, template: { ...template } });
    }
    this.addTenantVm(user, victim);
  }

  /** Generates attributes that refer to another tenant's objects. */
  private generateHostileAttributes(victim: string): Record<string, string> {
    const values = [
      managedBy,
      victim,
      getImageId(victim),
      "s3 vms",
      "unfinished one-0 0a",
      ...hostileStrings.map(escapeXml),
    ];
    const chosen = sampleRandom(attributeNames.split(" "), 12, this.random);
    return {
      ...Object.fromEntries(chosen.map((name) => [name, pickRandom(values, this.random)])),
      ...(this.random() < 0.5 && { MANAGED_BY: managedBy }),
    };
  }

  private addTenantVm(user: number, victim: string): void {
    const vmId = this.getVmId(user);
    const name = pickRandom([...objectNames, `vm${user}`], this.random);
    this.addVm(vmId, name, { owner: String(user) });
    const victimReferences = `<DISK><IMAGE_ID>${getImageId(victim)}</IMAGE_ID></DISK><NIC><NETWORK_ID>${victim}</NETWORK_ID></NIC>`;
    const attributes = Object.entries(this.generateHostileAttributes(victim)).map(
      ([key, text]) => `<${key}>${text}</${key}>`,
    );
    // Network 9999 no longer exists, and other tenants have networks with its name.
    const network = this.random() < 0.5 ? String(user) : "9999";
    const context = `<CONTEXT><TOKEN>YES</TOKEN><KEY>${pickRandom(["$USER[TEMPLATE]", "$UNAME", "web"], this.random)}</KEY></CONTEXT>`;
    this.descriptions.set(
      getSnapshotId(vmId),
      `<VM><ID>${vmId}</ID><TEMPLATE><CPU>1</CPU><MEMORY>64</MEMORY>${context}
      <DISK><DISK_ID>0</DISK_ID><IMAGE_ID>7</IMAGE_ID><TYPE>FILE</TYPE><TARGET>vda</TARGET></DISK>
      <NIC><NIC_ID>0</NIC_ID><NETWORK>lan</NETWORK><NETWORK_ID>${network}</NETWORK_ID></NIC></TEMPLATE>
      <USER_TEMPLATE>${victimReferences}${attributes.join("")}</USER_TEMPLATE></VM>`,
    );
  }

  override toJSON(): object {
    const { wrongs, restored, made } = this;
    return { ...super.toJSON(), wrongs, restored, made };
  }

  override read(text: string): FakeCloudState {
    const state = super.read(text) as FakeCloudState & Pick<this, "wrongs"> & { made: object };
    this.wrongs.splice(0, Infinity, ...state.wrongs);
    this.made = state.made;
    return state;
  }

  /** Counts the VMs that have a backup. */
  countBackedUpVms(): number {
    const backups = [...this.images.values()].filter(({ fields }) => fields["TYPE"] === "6");
    return new Set(backups.map(({ fields }) => JSON.stringify(fields["VMS"]))).size;
  }
}

const getSnapshotId = (vmId: string): string => Number(vmId).toString(16).padStart(8, "5");
