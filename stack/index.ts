import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "../index";
import { readComponentConfig } from "./config";

const { name, args, options } = readComponentConfig();
const frontEnd = new OpenNebula(name, args, options);

export const {
  hostname,
  monitorAddress,
  endpoints,
  sshPublicKey,
  sshHostKey,
  enrolCommand,
  hypervisorStates,
  lastBackup,
  backupPassword,
  oneadminPassword,
  providerConfig,
  caCertificate,
  imageReference,
  namespace,
  resourceNames,
  podSelector,
} = frontEnd;

// Not confidential, but marked secret so that `up` doesn't print these long values every time.
export const prepareCommand = pulumi.secret(frontEnd.prepareCommand);
export const hostScript = pulumi.secret(frontEnd.hostScript);
