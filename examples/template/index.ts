import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

const config = new pulumi.Config();
const frontEnd = new OpenNebula("one", {
  version: "7.4.0",
  image: { build: { registry: config.require("registry") } },
  expose: { type: "LoadBalancer" },
  // These backups are on volumes in the cluster. To survive the loss of the cluster, set a bucket in `repository`.
  backup: { password: config.getSecret("backup.password") }, // generated while unset
  vmBackup: {},
  // hypervisors: [{ name: "kvm1", address: "192.0.2.21" }],
});

export const { endpoints, oneadminPassword, backupPassword, caCertificate } = frontEnd;
export const { enrolCommand, hypervisorStates, lastBackup } = frontEnd;
// Not confidential, but marked secret so that `up` doesn't print this long value every time.
export const prepareCommand = pulumi.secret(frontEnd.prepareCommand);
