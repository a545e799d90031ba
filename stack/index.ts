import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "../index";
import { readComponentConfig } from "./config";

// Pulumi prints an error with its stack trace and all fields, but only the message of a RunError.
function deploy(): OpenNebula {
  const { name, args } = readComponentConfig();
  try {
    return new OpenNebula(name, args);
  } catch (error) {
    if (pulumi.InputPropertiesError.isInstance(error)) throw new pulumi.RunError(error.message);
    throw error;
  }
}

const frontEnd = deploy();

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
