import * as pulumi from "@pulumi/pulumi";
import { privateKeyInput, publicKeyRule } from "../credentials";
import {
  checkFields,
  hypervisorAddressRule,
  portRule,
  type Problems,
  type Rule,
  userNameRule,
} from "../validation";
import type { Store } from "./policy/destinations";

/** A folder of a machine with an SSH server. */
export interface SftpFolder {
  /** DNS name or IPv4 address of the machine. */
  host: pulumi.Input<string>;
  /** TCP port of its SSH server. Default: 22. */
  port?: number;
  /** User to log in as. */
  user: pulumi.Input<string>;
  /** Absolute path of the folder, which the user may write. */
  path: pulumi.Input<string>;
  /** Private key of the user, PEM or OpenSSH form, without passphrase. */
  privateKey: pulumi.Input<string>;
  /** Public SSH host key of the machine, "ssh-ed25519 AAAA…". */
  hostKey: pulumi.Input<string>;
}

const pathRule: Rule<string> = (value) =>
  /^(\/[A-Za-z0-9._-]+)+$/.test(value)
    ? undefined
    : /^[A-Za-z0-9._/-]+$/.test(value) && pathRule(`/${value}`) === undefined
      ? `is not an absolute path; write "/${value}".`
      : 'is not an absolute path; write one such as "/srv/backups/opennebula", of letters, digits, ".", "_" and "-".';

/** Checks the folder and fills in what was left out. */
export function resolveSftp(problems: Problems, path: string, sftp: SftpFolder): SftpFolder {
  return checkFields(
    problems,
    path,
    { port: 22, ...sftp },
    {
      host: { rule: hypervisorAddressRule, isAddress: true },
      port: portRule,
      user: userNameRule,
      path: pathRule,
      privateKey: privateKeyInput,
      hostKey: publicKeyRule,
    },
  );
}

/** The folder as a store of backups. */
export function sftpStore({ host, port = 22, user, path, ...keys }: SftpFolder): Store {
  return {
    location: pulumi.interpolate`sftp:${user}@${host}:${path}`,
    servers: [pulumi.output({ host, port })],
    variables: { OPENNEBULA_BACKUP_SFTP_PORT: String(port) },
    secrets: { "sftp-private-key": keys.privateKey, "sftp-host-key": keys.hostKey },
  };
}
