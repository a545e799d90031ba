// Ordinary work with OpenNebula's templates. Each user does all of it on both clouds.
import { images, networks, templates } from "./inventory";
import type { Trial } from "./trial";

/** The web servers with the sources of images. Only the first is within `importRanges`. */
export interface Origins {
  readonly allowed: string;
  readonly other: string;
}

type Work = (trial: Trial, origins: Origins) => Promise<unknown>;

const disk = `DISK=[IMAGE_ID=${images.qcow2}]`;
const nic = (network: number, attributes = "") =>
  `NIC=[NETWORK_ID=${network}${attributes && ","}${attributes}]`;
const start = (template: string) => (trial: Trial) => trial.start(template);

async function createImage(trial: Trial, name: string, attributes: string): Promise<number> {
  const image = await trial.create("image", `NAME="${name}" ${attributes}`, 1, true);
  await trial.observeImage(image, name);
  return image;
}

async function tryImport(trial: Trial, name: string, url: string): Promise<void> {
  const outcome = trial
    .create("image", `NAME=${name} PATH="${url}"`, 1, true)
    .then((image) => trial.awaitImage(image, name));
  trial.record(name, await outcome.then(() => "accepted").catch(() => "refused"));
}

/** Lets the scheduler place a VM. */
async function schedule(trial: Trial, template: string, step: string): Promise<void> {
  await trial.observe(await trial.create("vm", `CPU=0.01 MEMORY=64 ${template}`, false), step);
}

export const work: Readonly<Record<string, Work>> = {
  "a Linux template with user inputs": (trial) =>
    trial.instantiate(
      templates.linux,
      "start",
      `MOTTO="Ça va & it's <fine>" ${nic(networks.plain)}`,
    ),

  "a Windows template": (trial) => trial.instantiate(templates.windows),

  "UEFI with a TPM": async (trial) => {
    const vm = await trial.start(`${disk} OS=[MACHINE=q35,FIRMWARE=UEFI] TPM=[MODEL=tpm-crb]`);
    await trial.act(vm, "poweroff-hard", "POWEROFF");
    await trial.act(vm, "resume", "RUNNING");
  },

  "CPU, memory and boot options":
    start(`${disk} ${nic(networks.ethernet, "MODEL=e1000")} VCPU=2 VCPU_MAX=4
    MEMORY_MAX=128 MEMORY_RESIZE_MODE=BALLOONING HOT_RESIZE=[CPU_HOT_ADD_ENABLED=YES,MEMORY_HOT_ADD_ENABLED=YES]
    OS=[BOOT="disk0,nic0",MACHINE=pc] FEATURES=[PAE=yes,IOTHREADS=2,VIRTIO_SCSI_QUEUES=auto] CPU_MODEL=[MODEL=kvm64]`),

  "tuned and volatile disks":
    start(`DISK=[IMAGE_ID=${images.qcow2},SIZE=8,CACHE=writeback,IO=threads,SERIAL="Disk 1"]
    DISK=[IMAGE_ID=${images.raw},READONLY=YES,TARGET=sdc] DISK=[TYPE=fs,SIZE=4,FORMAT=qcow2,DEV_PREFIX=vd]
    DISK=[TYPE=fs,SIZE=4,FORMAT=raw,DEV_PREFIX=sd,DISCARD=unmap]`),

  "a console with a password": start(
    `${disk} GRAPHICS=[TYPE=vnc,LISTEN=127.0.0.1,KEYMAP=de,PASSWD="a>b\\"$c"]`,
  ),

  "a console's password with markup": (trial) =>
    trial.start(`${disk} GRAPHICS=[TYPE=vnc,PASSWD="a&b'<c"]`, "start", "ANY"),

  "context files and scripts":
    start(`${disk} ${nic(networks.dual)} CONTEXT=[NETWORK=YES,FILES_DS="$FILE[IMAGE_ID=${images.script}]",
    INIT_SCRIPTS=script,START_SCRIPT="echo 'it works' >/tmp/a; id -u | grep -x 0 && echo \\"root\\"",PASSWORD="a'b&c",TARGET=hdb]`),

  "aliases and IPv6": async (trial) => {
    const vm =
      await trial.start(`${disk} ${nic(networks.filtered, "NAME=first")} ${nic(networks.dual, 'IP6="2001:db8:1::12"')}
      NIC_ALIAS=[NETWORK_ID=${networks.plain},PARENT=first] CONTEXT=[NETWORK=YES]`);
    await trial.change(vm, "attachnic", `NIC_ALIAS=[NETWORK_ID=${networks.filtered},PARENT=first]`);
    await trial.change(vm, "detachnic", 2);
  },

  "a shared address": async (trial) => {
    // oned gives such a NIC a random MAC, so only the state is compared.
    await trial.start(`${disk} ${nic(networks.plain, "IP=10.77.0.200")}`, "NIC", "ANY");
    const alias = `NIC_ALIAS=[NETWORK_ID=${networks.plain},IP=10.77.0.200,PARENT=first]`;
    await trial.start(`${disk} ${nic(networks.plain, "NAME=first")} ${alias}`, "alias", "ANY");
  },

  "a reservation with a security group": async (trial) => {
    const network = await trial.call("vn.reserve", networks.filtered, "NAME=mine SIZE=3");
    const rules = `RULE=[PROTOCOL=TCP,RULE_TYPE=inbound,RANGE="22,80:90"] RULE=[PROTOCOL=ICMP,RULE_TYPE=outbound,NETWORK_ID=${network}]`;
    const group = await trial.create("secgroup", `NAME=web ${rules}`);
    const vm = await trial.start(`${disk} ${nic(Number(network), `SECURITY_GROUPS=${group}`)}`);
    const filter = await trial.cloud.server.runAsRoot(`iptables -S | grep one-${vm}-`);
    trial.record("start: packet filter", filter);
  },

  "a virtual router": async (trial) => {
    const nics = `${nic(networks.plain, "FLOATING_IP=YES")} ${nic(networks.filtered)}`;
    const router = await trial.create("vrouter", `NAME=router ${nics}`);
    await trial.call("vrouter.instantiate", router, 2, templates.router, "", true, "");
    for (const [index, vm] of (await trial.read("vrouter", router, "VMS/ID")).entries()) {
      await trial.deploy(Number(vm), `VM ${index}`);
    }
  },

  "a VM group and requirements": async (trial) => {
    const group = await trial.create("vmgroup", "NAME=tier ROLE=[NAME=web,POLICY=AFFINED]");
    const role = `${disk} VMGROUP=[VMGROUP_ID=${group},ROLE=web]`;
    await schedule(
      trial,
      `${role} SCHED_REQUIREMENTS="NAME=\\"kvm1\\"" SCHED_RANK="-RUNNING_VMS"`,
      "first",
    );
    const automatic = `NIC=[NETWORK_MODE=auto,SCHED_REQUIREMENTS="NAME = \\"dual\\""]`;
    await schedule(trial, `${role} ${automatic} SCHED_DS_REQUIREMENTS="ID=0"`, "second");
  },

  "a requirement with single quotes": async (trial) => {
    const template = `CPU=0.01 MEMORY=64 ${disk} SCHED_REQUIREMENTS="NAME='kvm1'"`;
    await trial.observePlacement(await trial.create("vm", template, false));
  },

  "a persistent disk with a snapshot": async (trial) => {
    const image = Number(await trial.call("image.clone", images.qcow2, "mine", -1));
    await trial.observeImage(image, "clone");
    await trial.call("image.persistent", image, true);
    const vm = await trial.start(`DISK=[IMAGE_ID=${image}]`);
    await trial.change(vm, "disksnapshotcreate", 0, "before the update");
    await trial.act(vm, "terminate-hard", "DONE");
    await trial.observeImage(image, "written back");
  },

  "a shareable disk": async (trial) => {
    const attributes = "TYPE=DATABLOCK SIZE=4 FORMAT=raw PERSISTENT=YES PERSISTENT_TYPE=SHAREABLE";
    const image = await createImage(trial, "quorum", attributes);
    await trial.start(`${disk} DISK=[IMAGE_ID=${image},DEV_PREFIX=vd]`);
  },

  "a CD-ROM, and devices that come and go": async (trial) => {
    const vm = await trial.start(
      `DISK=[IMAGE_ID=${images.cdrom}] ${disk} OS=[BOOT="disk0,disk1",MACHINE=pc]`,
    );
    await trial.change(vm, "attach", `DISK=[IMAGE_ID=${images.raw},DEV_PREFIX=sd]`);
    await trial.change(vm, "attachnic", nic(networks.filtered, "MODEL=e1000"));
    await trial.change(vm, "diskresize", 1, "8");
    await trial.act(vm, "poweroff-hard", "POWEROFF");
    await trial.change(vm, "detach", 2);
    await trial.change(vm, "resize", "MEMORY=96 VCPU=2", false);
    await trial.change(vm, "updateconf", 'OS=[BOOT="disk1"] INPUT=[TYPE=mouse,BUS=usb]', 1);
    await trial.act(vm, "resume", "RUNNING");
  },

  "the states of a VM": async (trial) => {
    const vm = await trial.start(`${disk} ${nic(networks.plain)} OS=[MACHINE=pc]`);
    await trial.change(vm, "snapshotcreate", "Bob's snapshot");
    await trial.change(vm, "snapshotrevert", 0);
    for (const [action, state] of [
      ["suspend", "SUSPENDED"],
      ["stop", "STOPPED"],
      ["undeploy-hard", "UNDEPLOYED"],
    ] as const) {
      await trial.act(vm, action, state);
      await trial.call("vm.action", "resume", vm);
      await trial.observe(vm, `after ${action}`);
    }
  },

  "a scheduled action": async (trial) => {
    const vm = await trial.start(disk);
    await trial.call("vm.schedadd", vm, "SCHED_ACTION=[ACTION=poweroff-hard,TIME=+1]");
    await trial.observe(vm, "scheduled", "POWEROFF");
  },

  "saving a VM": async (trial) => {
    const vm = await trial.instantiate(templates.linux, "start", nic(networks.filtered));
    await trial.observeImage(
      Number(await trial.change(vm, "disksaveas", 0, "copy", "", -1)),
      "copy",
    );
    await trial.act(vm, "poweroff-hard", "POWEROFF");
    const output = await trial.cloud.runClient(trial.user, `onevm save ${vm} saved`);
    await trial.waitFor(vm, "POWEROFF");
    trial.record("onevm save", /ID: \d+/.test(output) ? "accepted" : "refused");
  },

  imports: async (trial, { allowed }) => {
    for (const file of ["qcow2.xz", "qcow2.bz2", "qcow2.gz", "vmdk", "moved/moved/qcow2"]) {
      await createImage(trial, file.replaceAll("/", "-"), `PATH="${allowed}/${file}"`);
    }
    await createImage(trial, "blank", "TYPE=DATABLOCK SIZE=4 FORMAT=qcow2");
  },

  "values that reach the host": async (trial) => {
    await trial.start(`${disk} SPICE_OPTIONS=canary`, "privileged", "ANY");
    await trial.start(`${disk} CPU_MODEL=[FEATURES="(canary)"]`, "special characters", "ANY");
  },
};

/** Work that leaves the two clouds with different objects. */
export const divergentWork: Readonly<Record<string, Work>> = {
  "restricted imports": async (trial, { allowed, other }) => {
    await tryImport(trial, "LAN", `${other}/raw`);
    await tryImport(trial, "overlay", `${allowed}/overlay`);
  },
};
