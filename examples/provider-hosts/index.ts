import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { OpenNebula, ServiceType, TrafficPolicy } from "opennebula-kubernetes";

// The front-end logs in with this key to install KVM on the new hosts.
const rootKey = new tls.PrivateKey("hosts", { algorithm: "ED25519" });
const sshKey = new digitalocean.SshKey("hosts", { publicKey: rootKey.publicKeyOpenssh });

// Any provider works whose servers support hardware virtualization.
const servers = ["kvm1", "kvm2"].map((name) => {
  // cloud-init installs this key, by which the front-end recognizes the server.
  const hostKey = new tls.PrivateKey(name, { algorithm: "ED25519" });
  const keys = {
    ed25519_private: hostKey.privateKeyOpenssh,
    ed25519_public: hostKey.publicKeyOpenssh,
  };
  const { ipv4Address } = new digitalocean.Droplet(name, {
    region: "fra1",
    image: "debian-12-x64",
    size: "g-8vcpu-32gb",
    sshKeys: [sshKey.fingerprint],
    userData: pulumi.interpolate`#cloud-config\n${pulumi.jsonStringify({ ssh_keys: keys })}`,
  });
  return { name, address: ipv4Address, sshHostKey: hostKey.publicKeyOpenssh };
});
const addresses = pulumi.all(servers.map(({ address }) => address));

const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { reference: "registry.example.net/cloud/opennebula:7.4.0" },
  expose: { type: ServiceType.LoadBalancer, externalTrafficPolicy: TrafficPolicy.Local },
  // Names, addresses and keys may be Outputs, and so may a whole list.
  hypervisors: servers,
  access: { hypervisorRanges: addresses.apply((all) => all.map((address) => `${address}/32`)) },
  enrolment: { login: { user: "root", privateKey: rootKey.privateKeyOpenssh } },
});

export const { endpoints, hypervisorStates, oneadminPassword } = frontEnd;
