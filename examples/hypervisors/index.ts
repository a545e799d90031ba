import { OpenNebula, ServiceType } from "opennebula-kubernetes";

const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },

  // KVM hosts copy images from the load balancer's address, and send monitoring data to it.
  expose: {
    type: ServiceType.LoadBalancer,
    // Allow access only from KVM hosts and administrators.
    loadBalancerSourceRanges: ["192.0.2.0/24", "198.51.100.0/24"],
  },

  // VMs reach OneGate at 169.254.16.9 from any network.
  tproxy: { enabled: true },

  // On each host, run the output `prepareCommand` once as root. `pulumi up` then adds it, and waits until it is monitored.
  hypervisors: [
    { name: "kvm1.example.net" },
    {
      name: "kvm2",
      address: "192.0.2.22",
      // The contents of the host's /etc/ssh/ssh_host_ed25519_key.pub.
      sshHostKey:
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGtleS1vZi1rdm0yLmV4YW1wbGUubmV0LWluLWRvY3Mt",
    },
  ],
  enrolment: { preflight: true },

  // Create this Secret before the first `pulumi up`, with the keys "username" and "password". If a private CA
  // signs the server's certificate, add `caCertificate`.
  database: { host: "mariadb.example.net", existingSecret: "one-database" },

  // Sets any other key in OpenNebula's configuration files.
  settings: [{ file: "/etc/one/oned.conf", path: "LOG/DEBUG_LEVEL", value: "4" }],

  // Users log in with their LDAP password.
  login: { ldap: [{ hosts: ["ldap.example.net"], base: "dc=example,dc=net", userField: "uid" }] },

  // Like the front-end's, these backups are on a volume. To survive the loss of the cluster, set a bucket in `repository`.
  vmBackup: {},

  storage: { size: "500Gi" },
  services: { oned: { resources: { requests: { cpu: "2", memory: "2Gi" } } } },
});

export const {
  hostname,
  monitorAddress,
  endpoints,
  enrolCommand,
  hypervisorStates,
  sshPublicKey,
  sshHostKey,
  oneadminPassword,
} = frontEnd;
