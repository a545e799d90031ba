import * as opennebula from "@pulumi/opennebula";
import type { CustomResource } from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import { OpenNebula, ServiceType } from "opennebula-kubernetes";

const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },
  // The KVM host and the workstation that runs `pulumi up` both reach the front-end at the load balancer's address.
  expose: { type: ServiceType.LoadBalancer },
  hypervisors: [{ name: "kvm1.example.net" }],
  // Like the front-end's, these backups are on a volume. To survive the loss of the cluster, set a bucket in `repository`.
  vmBackup: {},
});

// Pulumi creates this provider's resources after the front-end is ready, and deletes them before the front-end.
const provider = new opennebula.Provider("cloud", frontEnd.providerConfig);

/** Returns a resource's numeric OpenNebula ID. */
const getId = ({ id }: CustomResource) => id.apply(Number);

const network = new opennebula.VirtualNetwork(
  "private",
  {
    name: "private",
    // This driver enforces security groups, here on the bridge of libvirt's default network.
    type: "fw",
    bridge: "virbr0",
    tags: { CONF: "keep_empty_bridge=true", FILTER_IP_SPOOFING: "YES", FILTER_MAC_SPOOFING: "YES" },
    networkAddress: "192.168.122.0",
    networkMask: "255.255.255.0",
    gateway: "192.168.122.1",
    dns: "192.168.122.1",
  },
  { provider },
);

const addresses = new opennebula.VirtualNetworkAddressRange(
  "private",
  { virtualNetworkId: getId(network), arType: "IP4", ip4: "192.168.122.100", size: 50 },
  { provider },
);

const image = new opennebula.Image(
  "debian",
  {
    name: "debian",
    // The datastore "default".
    datastoreId: 1,
    type: "OS",
    path: "https://cloud.debian.org/images/cloud/trixie/latest/debian-13-generic-amd64.qcow2",
    devPrefix: "vd",
  },
  { provider },
);

const template = new opennebula.Template(
  "small",
  {
    name: "small",
    cpu: 0.5,
    vcpu: 1,
    memory: 1024,
    disks: [{ imageId: getId(image), size: 10240 }],
    nics: [{ networkId: getId(network) }],
    graphics: { type: "VNC" },
    context: { NETWORK: "YES", SSH_PUBLIC_KEY: "$USER[SSH_PUBLIC_KEY]" },
  },
  { provider },
);

const password = new random.RandomPassword("ada", { length: 20, special: false });

new opennebula.User(
  "ada",
  // 1 is the group "users". Without a group, the user would become an administrator of the cloud.
  { name: "ada", password: password.result, authDriver: "core", primaryGroup: 1 },
  { provider },
);

const vm = new opennebula.VirtualMachine(
  "first",
  // `destroy` doesn't wait for the guest to shut down.
  { name: "first", templateId: getId(template), hardShutdown: true },
  // The VM leases an address from this range, so it must be deleted first.
  { provider, dependsOn: addresses },
);

export const { endpoints } = frontEnd;
export const address = vm.ip;
