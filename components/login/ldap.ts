import * as pulumi from "@pulumi/pulumi";
import type { EgressServer } from "../network";
import {
  certificateInput,
  checkFields,
  ldapHostRule,
  portRule,
  type Problems,
  type Rule,
  wholeNumberRule,
  type WithDefaults,
} from "../validation";
import { groupIdRule, yamlStringRule } from "./authFiles";

/** Encryption method for LDAP connections. */
export const LdapEncryption = {
  /** Implicit TLS (LDAPS). */
  SimpleTls: "simple_tls",
  /** StartTLS on the plain LDAP port. */
  StartTls: "start_tls",
  /** No encryption. Passwords are sent in plaintext. */
  None: "none",
} as const;
export type LdapEncryption = (typeof LdapEncryption)[keyof typeof LdapEncryption];

/** An LDAP directory, such as OpenLDAP or Active Directory. Configures /etc/one/auth/ldap_auth.conf. */
export interface LdapDirectory {
  /**
   * DNS names or IP addresses of the directory's servers, which must hold the same data. The first server that responds
   * authenticates the user. OpenNebula's configuration and log call them "server 1", "server 2" and so on, numbered
   * across all directories. Sets `:host` in ldap_auth.conf.
   */
  hosts: pulumi.Input<string>[];
  /** TCP port of the servers. Sets `:port` in ldap_auth.conf. Default: 636 with "simple_tls", otherwise 389. */
  port?: number;
  /**
   * Encryption method: "simple_tls" (LDAPS), "start_tls", or "none", which sends passwords unencrypted. With TLS,
   * server certificates are verified. Sets `:encryption` in ldap_auth.conf. Default: "simple_tls".
   */
  encryption?: LdapEncryption;
  /** PEM certificate of the CA that signed the servers' certificates. Default: the image's trusted public CAs. */
  caCertificate?: pulumi.Input<string>;
  /**
   * Login timeout per server, from 1 to 60 seconds, after which the next server is tried. It is capped at an equal
   * share of 80 seconds for all servers. Sets `:timeout` in ldap_auth.conf. Default: 5.
   */
  timeoutSeconds?: number;
  /**
   * Bind user for directory searches: a DN, or "name@domain" for Active Directory. Requires `password`. Sets `:user` in
   * ldap_auth.conf. Default: anonymous bind.
   */
  user?: pulumi.Input<string>;
  /** Password of the bind user. Sets `:password` in ldap_auth.conf. */
  password?: pulumi.Input<string>;
  /** Base DN of users and groups, such as "dc=example,dc=net". Sets `:base` in ldap_auth.conf. */
  base: pulumi.Input<string>;
  /**
   * Attribute that holds the login name: "uid" in most directories, "sAMAccountName" in Active Directory. Sets
   * `:user_field` in ldap_auth.conf. Default: "cn".
   */
  userField?: string;
  /** DN of the group whose members may log in. Sets `:group` in ldap_auth.conf. Default: all users may log in. */
  group?: pulumi.Input<string>;
  /**
   * Group attribute that lists the members, such as "member" or "memberUid". In Active Directory,
   * "member:1.2.840.113556.1.4.1941" also finds members of groups nested in `group`. Sets `:group_field` and
   * `:rfc2307bis` in ldap_auth.conf. Default: groups are read from the user's memberOf attribute, as in Active
   * Directory.
   */
  groupField?: string;
  /**
   * User attribute that `groupField` refers to. For "memberUid", use "uid". Sets `:user_group_field` in ldap_auth.conf.
   * Default: "dn".
   */
  userGroupField?: string;
  /**
   * DN of a group whose members become administrators of all their OpenNebula groups. Sets `:group_admin_group_dn` in
   * ldap_auth.conf. Default: none.
   */
  adminGroup?: pulumi.Input<string>;
  /**
   * ID of the OpenNebula group for users who match no group's GROUP_DN attribute. Sets `:mapping_default` in
   * ldap_auth.conf. Default: 1, which is "users".
   */
  defaultGroup?: number;
}

const defaults = {
  encryption: LdapEncryption.SimpleTls,
  timeoutSeconds: 5,
  userField: "cn",
  userGroupField: "dn",
  defaultGroup: 1,
};

export type LdapSettings = WithDefaults<LdapDirectory, "port" | keyof typeof defaults>;

const dnRule: Rule<string> = (value) =>
  /^[A-Za-z0-9][A-Za-z0-9.-]* *=.*[^ ,]$/s.test(value)
    ? yamlStringRule(value)
    : /^[\w-]+(\.[\w-]+)+$/.test(value)
      ? `is not a distinguished name (DN). Use "dc=${value.replaceAll(".", ",dc=")}".`
      : 'is not a distinguished name (DN). Use a value such as "ou=people,dc=example,dc=net".';

const attributeRule: Rule<string> = (value) =>
  /^[A-Za-z][A-Za-z0-9-]*$/.test(value)
    ? undefined
    : 'is not an LDAP attribute name. Use a name such as "uid".';

/** Validates an attribute name with an optional matching rule OID. */
const groupAttributeRule: Rule<string> = (value) =>
  /^[A-Za-z][A-Za-z0-9-]*(:\d+(\.\d+)+)?$/.test(value)
    ? undefined
    : 'is not an LDAP attribute name. Use a name such as "member", or "member:1.2.840.113556.1.4.1941" for nested groups in Active Directory.';

const timeoutRule = wholeNumberRule("a timeout", 1, 60, "seconds");

export function resolveLdapDirectory(
  problems: Problems,
  path: string,
  directory: LdapDirectory,
  hostNetwork: boolean,
): LdapSettings {
  const { encryption = defaults.encryption } = directory;
  const port = encryption === LdapEncryption.SimpleTls ? 636 : 389;
  checkDependentProperties(problems, path, directory);
  return checkFields<LdapSettings>(
    problems,
    path,
    { port, ...defaults, ...directory },
    {
      hosts: { rule: ldapHostRule(hostNetwork), isAddress: true },
      port: portRule,
      // Never print an invalid CA certificate in an error, because the user may have passed a private key by mistake.
      caCertificate: certificateInput,
      timeoutSeconds: timeoutRule,
      user: yamlStringRule,
      password: { rule: yamlStringRule, isSecret: true },
      base: dnRule,
      userField: attributeRule,
      group: dnRule,
      groupField: groupAttributeRule,
      userGroupField: attributeRule,
      adminGroup: dnRule,
      defaultGroup: groupIdRule,
    },
  );
}

function checkDependentProperties(
  problems: Problems,
  path: string,
  directory: LdapDirectory,
): void {
  const { hosts, user, password, groupField, userGroupField, encryption, caCertificate } =
    directory;
  if (hosts.length === 0) {
    problems.addWithoutValue(`${path}.hosts`, "is empty. List at least one server.", "Required");
  }
  if ((user === undefined) !== (password === undefined)) {
    const [missing, present] = user === undefined ? ["user", "password"] : ["password", "user"];
    const violation = `is required if \`${present}\` is set. Set both, or neither.`;
    problems.addWithoutValue(`${path}.${missing}`, violation, "Required");
  }
  if (userGroupField !== undefined && groupField === undefined) {
    const violation = "has no effect without `groupField`. Set `groupField`, or remove it.";
    problems.add(`${path}.userGroupField`, userGroupField, violation, "Conflict");
  }
  if (caCertificate !== undefined && encryption === LdapEncryption.None) {
    const violation = 'has no effect if `encryption` is "none". Remove one of the two.';
    problems.addWithoutValue(`${path}.caCertificate`, violation, "Conflict");
  }
}

/** Lists the servers of all directories, for the egress NetworkPolicy. */
export function listLdapServers(
  directories: readonly LdapSettings[] = [],
): pulumi.Output<EgressServer>[] {
  return directories.flatMap(({ hosts, port }) =>
    hosts.map((host) => pulumi.output({ host, port })),
  );
}

/** Returns the names of the servers in ldap_auth.conf, grouped by directory. */
export function getLdapServerNames(
  directories: readonly Pick<LdapSettings, "hosts">[],
): string[][] {
  let count = 0;
  return directories.map(({ hosts }) => hosts.map(() => `server ${(count += 1)}`));
}

/** Builds a server's entry for ldap_auth.conf. */
export function buildLdapServerEntry(
  directory: LdapSettings,
  host: pulumi.Input<string>,
  caFile: string | undefined,
): object {
  const { encryption, groupField } = directory;
  return {
    ":host": host,
    ":port": directory.port,
    ":timeout": directory.timeoutSeconds,
    // Without TLS options, net-ldap accepts any certificate.
    ...(encryption !== LdapEncryption.None && {
      ":encryption": {
        ":method": `:${encryption}`,
        ":tls_options": { ":verify_mode": verifyPeer, ":ca_file": caFile },
      },
    }),
    ":user": directory.user,
    ":password": directory.password,
    ":base": directory.base,
    ":user_field": directory.userField,
    ":group": directory.group,
    ":rfc2307bis": groupField === undefined,
    ":group_field": groupField,
    ":user_group_field": directory.userGroupField,
    ":group_admin_group_dn": directory.adminGroup,
    ":mapping_default": directory.defaultGroup,
  };
}

/** The value of Ruby's OpenSSL::SSL::VERIFY_PEER. */
const verifyPeer = 1;
