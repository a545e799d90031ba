import { Config } from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

const registry = new Config().require("registry");

const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { build: { registry } },
  expose: { type: "LoadBalancer" },
  // These backups are on volumes in the cluster. To survive the loss of the cluster, set a bucket in `repository`.
  backup: {},
  vmBackup: {},
  // hypervisors: [{ name: "kvm1", address: "192.0.2.21" }],
});

export const { endpoints, enrolCommand, oneadminPassword } = frontEnd;
