/** A GPU with the fields that Sunstone's forms read. */
export const gpu = {
  ADDRESS: "0000:3b:00:4",
  BUS: "3b",
  CLASS: "0302",
  CLASS_NAME: "3D controller",
  DEVICE: "26b9",
  DEVICE_NAME: "AD102GL [L40S]",
  IFNAME: "-",
  PROFILES: "1145 (L40S-1B),1146 (L40S-2B)",
  SHORT_ADDRESS: "3b:00.4",
  SLOT: "00",
  SRIOV: "vf",
  SRIOV_NUM: "0",
  TYPE: "10de:26b9:0302",
  VENDOR: "10de",
  VENDOR_NAME: "NVIDIA Corporation",
  VMID: "-1",
};

const elements = Object.entries({ ...gpu, UUID: "private" }).map(
  ([name, value]) => `<${name}><![CDATA[${value}]]></${name}>`,
);

/** A script for oned's container that adds a host with the GPU. The host is offline, so no probe removes the GPU. */
export const addGpuHost = `set -e
onehost create gpu.invalid -i none -v kvm
onehost offline gpu.invalid
sqlite3 -cmd '.timeout 20000' ~/one.db "UPDATE host_pool
  SET body = replace(body, '<PCI_DEVICES>', '<PCI_DEVICES><PCI>${elements.join("")}</PCI>') WHERE name = 'gpu.invalid'"`;
