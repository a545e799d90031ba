/** What to enter for each required input, by the end of its property path. */
const hints: Readonly<Record<string, string>> = {
  version: 'an OpenNebula version, such as "7.4.0"',
  "settings.file": 'a configuration file, such as "/etc/one/oned.conf"',
  "settings.path": 'a key in that file, such as "MAC_PREFIX"',
  "hypervisors.name": 'the name of the host, such as "kvm1"',
  "remotes.path": 'a relative path, such as "hooks/notify.sh"',
  "internetProxy.url": 'the URL of the proxy, such as "http://proxy.example.net:3128"',
  "issuer.name": 'the name of the cert-manager issuer, such as "letsencrypt"',
  "gateway.name": "the name of an existing Gateway",
  "destinations.range": 'a CIDR range, such as "192.0.2.0/24"',
  "entries.servicePort": "the port that VMs connect to",
  "entries.remoteAddr": "the address of the server",
  "entries.remotePort": "the port of the server",
  "ldap.base": 'the base DN of all users, such as "dc=example,dc=net"',
  "ldap.hosts": 'a list of LDAP servers, such as ["ldap.example.net"]',
  "saml.entityId": 'the name of this cloud at the identity provider, such as "opennebula"',
  "saml.identityProviders":
    "a list with the `issuer` and `certificate` from each provider's metadata",
  "s3.bucket": "the name of the bucket",
  "sftp.host": "the address of the server",
  "sftp.user": "a user on the server",
  "sftp.path": 'a directory that the user can write to, such as "/srv/backups/one"',
  "sftp.privateKey": "a private key that the server authorizes",
  "sftp.hostKey": "a line printed by `ssh-keyscan -t ed25519 HOST`",
  "login.privateKey": "a private key that the hosts authorize",
  "federation.mode": '"master", or "slave" for a zone that joins a federation',
};

/** Returns the error message for a missing required input, given its path without list indexes. */
export function describeMissingInput(path: string): string {
  const [, hint] = Object.entries(hints).find(([end]) => `.${path}`.endsWith(`.${end}`)) ?? [];
  return hint === undefined ? "is required." : `is required. Set it to ${hint}.`;
}
