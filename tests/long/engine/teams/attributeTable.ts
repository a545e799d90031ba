// What a user can write into a VM's template, and what becomes of it. Each value is a harmless canary.
import { isAtLeast } from "../../../../components/util";
import { getConfiguredRepository } from "../../../support/image/packageRepository";

/** Templates that must never reach a host, by the attribute that the VM's error names. */
export const refused: readonly (readonly [attribute: string, template: string])[] = [
  ["OS/KERNEL", "OS=[KERNEL=/var/tmp/canary]"],
  ["OS/INITRD", "OS=[INITRD=/var/tmp/canary]"],
  ["OS/BOOTLOADER", "OS=[BOOTLOADER=/var/tmp/canary]"],
  [
    "OS/KERNEL_DS_SOURCE",
    "OS=[KERNEL_DS_SOURCE=/var/tmp/canary,KERNEL_DS_DSID=2,KERNEL_DS_TM=local]",
  ],
  ["OS/MACHINE", `OS=[MACHINE="pc'"]`],
  ["SPICE_OPTIONS", 'SPICE_OPTIONS="<canary/>"'],
  ["HYPERV_OPTIONS", 'HYPERV_OPTIONS="<canary/>"'],
  ["GRAPHICS/KEYMAP", `GRAPHICS=[TYPE=vnc,KEYMAP="de'"]`],
  ["INPUT/BUS", `INPUT=[TYPE=tablet,BUS="usb'"]`],
  ["CONTEXT/TARGET", `CONTEXT=[TARGET="hda'"]`],
  ["DISK/SERIAL", 'DISK=[IMAGE_ID=0,SERIAL="<canary/>"]'],
  ["DISK/CACHE", `DISK=[IMAGE_ID=0,CACHE="none'"]`],
  ["DISK/FS", 'DISK=[TYPE=fs,FORMAT=raw,SIZE=1,FS="ext4 canary"]'],
  ["DISK/SOURCE", "DISK=[TYPE=fs,FORMAT=raw,SIZE=1,SOURCE=/var/tmp/canary]"],
  ["DISK/CEPH_CONF", "DISK=[IMAGE_ID=0,CEPH_CONF=/var/tmp/canary]"],
  ["DISK/ISCSI_IQN", "DISK=[TYPE=fs,FORMAT=raw,SIZE=1,ISCSI_IQN=canary]"],
  ["NIC/SCRIPT", "NIC=[NETWORK_ID=0,SCRIPT=/var/tmp/canary]"],
  ["NIC/TARGET", "NIC=[NETWORK_ID=0,TARGET=canary]"],
  ["NIC/PHYDEV", "NIC=[NETWORK_ID=0,PHYDEV=canary]"],
  ["NIC/IP_LINK_CONF", 'NIC=[NETWORK_ID=0,IP_LINK_CONF="canary=1"]'],
  // From 7.6, oned removes this one.
  ...(isAtLeast(getConfiguredRepository()?.version ?? "7.4", "7.5")
    ? []
    : [["NIC/VROUTER_IP", "NIC=[NETWORK_ID=0,VROUTER_IP=192.0.2.1]"] as const]),
  ["NIC/MODEL", `NIC=[NETWORK_ID=0,MODEL="virtio'"]`],
  ["TPM_STATE", "TPM_STATE=canary"],
];

/** The attributes of disks, NICs and rules that the drivers read, but that need no check of their characters. */
export const unchecked: Readonly<Record<string, string>> = {
  ATTACH: "It is only compared.",
  FILTER_IP_SPOOFING: "It is only compared.",
  FILTER_MAC_SPOOFING: "It is only compared.",
  MIRROR_IDS: "oned replaces it with the network's mirrors, which need the ADMIN permission.",
  CONF: "It must come from the network or an administrator.",
  BRIDGE_CONF: "It must come from the network or an administrator.",
  IP_LINK_CONF: "It must come from the network or an administrator.",
  OVS_BRIDGE_CONF: "It must come from the network or an administrator.",
};
