import { createHash } from "node:crypto";
import { secretInputPaths } from "../../../components/validation";
import { getArgsSpec, getObjectType, type ObjectSpec } from "../../../components/validation/schema";
import type { OpenNebulaArgs } from "../../../index";
import { minimal } from "../scenarios";
import { generateHostKey, generateUserKey, sampleKeys } from "../util/sampleKeys";

/** Inputs whose names suggest a secret, but which hold a public key, the name of an object or a label key. */
const publicInput =
  /\.(hostKey|packageKey|(existing|certificate|tls)Secret)$|^((scheduling|pod)\..*|(remotes|configFiles)\.key|hypervisors\.sshHostKey)$/;

/** Lists the paths of all secret inputs in the schema, without list indexes. */
export function listSecretInputs(
  { properties = {} }: ObjectSpec = getArgsSpec(),
  parent = "",
): string[] {
  return Object.entries(properties).flatMap(([name, type]) => {
    const path = parent + name;
    const nested = getObjectType(type);
    if (nested?.properties !== undefined) return listSecretInputs(nested, `${path}.`);
    const isNamed =
      type.type === "string" &&
      /(password|passphrase|key|keyId|token|secret|credentials?)$/i.test(name);
    const isFlagged = "secret" in properties && ["value", "content"].includes(name);
    const isListed = secretInputPaths.includes(path) || path.endsWith("powerControl.options");
    return isListed || isFlagged || (isNamed && !publicInput.test(path)) ? path : [];
  });
}

/** A value for a secret input, and the parts of the value that must not appear anywhere. */
export interface Canary {
  readonly path: string;
  readonly value: string;
  readonly markers: readonly string[];
}

/** Creates a different canary for each input, and records the canaries. */
class Planter {
  readonly canaries: Canary[] = [];

  text(path: string, format = (marker: string) => `a<&%/+${marker}>z`): string {
    const marker = `Canary${createHash("sha256").update(path).digest("hex").slice(0, 12)}`;
    this.canaries.push({ path, value: format(marker), markers: [marker] });
    return format(marker);
  }

  key(path: string, { privateKey: value } = generateHostKey()): string {
    this.canaries.push({ path, value, markers: value.split("\n").slice(2, -3) });
    return value;
  }

  password(path: string) {
    return { password: this.text(`${path}.password`) };
  }

  login(path: string) {
    return { username: this.text(`${path}.username`), ...this.password(path) };
  }

  s3(path: string) {
    const accessKeyId = this.text(`${path}.s3.accessKeyId`, String);
    const secretAccessKey = this.text(`${path}.s3.secretAccessKey`, (marker) => `a/${marker}+z`);
    return { s3: { bucket: path.toLowerCase().replace(".", "-"), accessKeyId, secretAccessKey } };
  }

  sftp(path: string) {
    const server = { host: "sftp.example.net", hostKey: sampleKeys.openssh.publicKey, user: "u" };
    const privateKey = this.key(`${path}.sftp.privateKey`);
    return { sftp: { ...server, path: `/${path}`, privateKey } };
  }
}

const base = { version: minimal.version, namespace: "one", hostname: "one.example.net" };

/** Returns sets of component inputs, by description, that together have a different canary in every secret input. */
export function buildCanaryVariants() {
  // `credentials` has its own variant, because `restore` replaces the credentials with those in the backup.
  const plant = new Planter();
  const args: OpenNebulaArgs = {
    ...base,
    image: { reference: "registry.example.net/opennebula:7.4.0" },
    packageLogin: plant.login("packageLogin"),
    credentials: {
      oneadminPassword: plant.text("credentials.oneadminPassword"),
      sshPrivateKey: plant.key("credentials.sshPrivateKey", generateUserKey()),
      sshHostKey: plant.key("credentials.sshHostKey"),
    },
  };
  return {
    "supplied credentials": { args, canaries: plant.canaries },
    "S3 backups": buildCanaryArgs("s3"),
    "SFTP backups": buildCanaryArgs("sftp"),
  };
}

function buildCanaryArgs(variant: "s3" | "sftp") {
  const plant = new Planter();
  const store = (path: string) => plant[variant](path);
  const registry = { registry: "registry.example.net", username: "builder" };
  const database = { host: "db.example.net", username: "opennebula" };
  const ldap = { hosts: ["ldap.example.net"], base: "dc=a", user: "cn=a" };
  const setting = { file: "/etc/one/oneflow-server.conf", path: ":core_auth", secret: true };
  const content = `#!/bin/sh\nURL="${plant.text("remotes.content")}"\n`;
  const community = plant.text("hypervisors.powerControl.options");
  const pdu = { agent: "fence_apc_snmp", options: { ip: "pdu.example.net", plug: "1", community } };
  const args: OpenNebulaArgs = {
    ...base,
    expose: { type: "LoadBalancer" },
    image: { build: { ...registry, ...plant.password("image.build") } },
    packageLogin: plant.login("packageLogin"),
    keyRotation: { formerBackupPassword: plant.text("keyRotation.formerBackupPassword") },
    database: { ...database, password: plant.text("database.password", String) },
    login: { ldap: [{ ...ldap, ...plant.password("login.ldap") }] },
    backup: {
      ...plant.password("backup"),
      repository: store("backup.repository"),
      copy: { ...store("backup.copy"), locked: false },
    },
    restore: { ...plant.password("restore"), repository: store("restore.repository") },
    vmBackup: {
      repository: plant.s3("vmBackup.repository"),
      copy: { ...store("vmBackup.copy"), locked: false },
    },
    settings: [{ ...setting, value: plant.text("settings.value") }],
    remotes: [{ path: "hooks/notify", secret: true, content }],
    configFiles: [
      { path: "array.conf", secret: true, content: `TOKEN=${plant.text("configFiles.content")}\n` },
    ],
    enrolment: { login: { user: "admin", privateKey: plant.key("enrolment.login.privateKey") } },
    recovery: { user: "admin", ...plant.password("recovery") },
    hypervisors: [
      { name: "kvm1.example.net", powerControl: { ipmi: "bmc1.example.net" } },
      {
        name: "kvm2.example.net",
        powerControl: { ...pdu, ...plant.password("hypervisors.powerControl") },
      },
    ],
  };
  return { args, canaries: plant.canaries };
}
