// The users, networks, images and templates that both clouds begin with.
import { callAs } from "../../../image/support/xmlRpc";
import { runForOutput } from "../../../support/util/runCommand";
import type { TempDir } from "../../../support/util/tempDir";
import { administrator, type Cloud, member, Trial } from "./trial";

export const password = "Password-of-parity";

export const networks = { plain: 0, filtered: 1, dual: 2, ethernet: 3 } as const;
const networkTemplates = [
  `NAME=plain VN_MAD=bridge BRIDGE=plain GATEWAY=10.77.0.1 DNS="10.77.0.2 10.77.0.3" NETWORK_MASK=255.255.255.0 GUEST_MTU=1400
  AR=[TYPE=IP4,IP=10.77.0.10,MAC=02:00:00:00:01:00,SIZE=100] AR=[TYPE=IP4,IP=10.77.0.200,SIZE=4,SHARED=YES]`,
  `NAME=filtered VN_MAD=fw BRIDGE=filtered FILTER_IP_SPOOFING=YES FILTER_MAC_SPOOFING=YES
  AR=[TYPE=IP4,IP=10.78.0.10,MAC=02:00:00:00:02:00,SIZE=100]`,
  `NAME=dual VN_MAD=bridge BRIDGE=dual GATEWAY6=2001:db8::1
  AR=[TYPE=IP4_6,IP=10.79.0.10,MAC=02:00:00:00:03:00,SIZE=50,GLOBAL_PREFIX=2001:db8::,ULA_PREFIX=fd00:1::]
  AR=[TYPE=IP6_STATIC,IP6=2001:db8:1::10,MAC=02:00:00:00:04:00,PREFIX_LENGTH=64,SIZE=10]`,
  "NAME=ethernet VN_MAD=bridge BRIDGE=ethernet AR=[TYPE=ETHER,MAC=02:00:00:00:05:00,SIZE=50]",
];

export const images = { qcow2: 0, raw: 1, cdrom: 2, script: 3 } as const;
const imageTemplates = [
  ["qcow2", "TYPE=OS DEV_PREFIX=vd", 1],
  ["raw", "TYPE=OS", 1],
  ["cdrom", "TYPE=CDROM", 1],
  ["script", "TYPE=CONTEXT", 2],
] as const;

/** The second administrator owns these, and has given them to the team. */
export const templates = { linux: 0, windows: 1, router: 2 } as const;
const vmTemplates = [
  `NAME=linux CPU=0.01 MEMORY=64 DISK=[IMAGE_ID=${images.qcow2}] OS=[ARCH=x86_64] LOGO="images/logos/linux.png" HYPERVISOR=kvm
  GRAPHICS=[TYPE=VNC,LISTEN=0.0.0.0] NIC_DEFAULT=[MODEL=virtio] USER_INPUTS=[MOTTO="O|text|Your motto| |none"]
  CONTEXT=[NETWORK=YES,SSH_PUBLIC_KEY="$USER[SSH_PUBLIC_KEY]",MOTTO="$MOTTO",SET_HOSTNAME="$NAME"]`,
  `NAME=windows CPU=0.01 MEMORY=64 VCPU=2 DISK=[IMAGE_ID=${images.qcow2},DEV_PREFIX=sd,CACHE=none,DISCARD=unmap] DISK=[IMAGE_ID=${images.cdrom}] OS=[MACHINE=q35,SD_DISK_BUS=sata]
  FEATURES=[ACPI=yes,APIC=yes,LOCALTIME=yes,GUEST_AGENT=yes] INPUT=[TYPE=tablet,BUS=usb] VIDEO=[TYPE=virtio,RESOLUTION=1280x720]
  RAW=[TYPE=kvm,VALIDATE=yes,DATA="<description>Windows</description><pm><suspend-to-disk enabled='no'/></pm>"]`,
  `NAME=router CPU=0.01 MEMORY=64 VROUTER=YES DISK=[IMAGE_ID=${images.qcow2}] CONTEXT=[NETWORK=YES]`,
];

/** Writes the files that both clouds import. The guest only halts, so that its disk stays as it is. */
export async function writeSources(directory: TempDir): Promise<void> {
  directory.write("script", "#!/bin/sh\necho started\n");
  const script = `cd ${directory.path}; { printf '\\xf4\\xeb\\xfd%507s\\x55\\xaa' && seq 200000; } >raw; truncate -s 2M raw; cp raw cdrom
    for format in qcow2 vmdk; do qemu-img convert -O $format raw $format; done
    xz -k qcow2; gzip -k qcow2; bzip2 -k qcow2; qemu-img create -q -f qcow2 -u -b canary -F raw overlay 1M`;
  await runForOutput("bash", ["-ec", script]);
}

/** Creates the inventory. `origin` serves the sources. */
export async function createInventory(cloud: Cloud, origin: string): Promise<void> {
  await cloud.run(`onegroup create team
    for user in ${member} ${administrator}; do oneuser create $user ${password} --group team; done
    oneuser addgroup ${administrator} oneadmin; oneacl create '@100 VROUTER+VMGROUP/* CREATE' || true`);
  const call = callAs.bind(undefined, administrator, cloud.access);
  const share = (kind: string, id: string) =>
    call(`${kind}.chmod`, Number(id), 1, 1, 0, 1, 0, 0, 0, 0, 0);
  for (const template of networkTemplates) {
    await share("vn", await call("vn.allocate", template, -1));
  }
  for (const [name, attributes, datastore] of imageTemplates) {
    const template = `NAME=${name} PATH="${origin}/${name}" ${attributes}`;
    const image = await call("image.allocate", template, datastore, true);
    await new Trial(cloud, administrator).observeImage(Number(image), name);
    await share("image", image);
  }
  for (const template of vmTemplates) {
    await share("template", await call("template.allocate", template));
  }
}
