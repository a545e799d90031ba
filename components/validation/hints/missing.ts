import { membersOf, typeAt } from "../schema";
import { joined, plainPath } from "./suggestInput";
import { yamlMembers } from "./yamlLine";

/** What stands for a value that only the user knows. */
const unknown = "…";
const provider = { issuer: unknown, certificate: unknown };

/** Examples of what has no default, by the end of its path, and what one has to know of them. */
const examples: Readonly<Record<string, readonly [value: unknown, more: string]>> = {
  version: ["7.4.0", ", or another version"],
  "settings.file": ["/etc/one/oned.conf", ", or another file"],
  "settings.path": ["MAC_PREFIX", ", or another name in that file"],
  "hypervisors.name": ["kvm1", ", or how the host is called"],
  "remotes.path": ["hooks/notify.sh", ", or another place"],
  "internetProxy.url": ["http://proxy.example.net:3128", ", with your proxy"],
  "issuer.name": ["letsencrypt", ", or how your issuer is called"],
  "gateway.name": ["public", ", or how your Gateway is called"],
  "destinations.range": ["192.0.2.0/24", ", or another range"],
  "entries.servicePort": [8080, ", the port that virtual machines connect to"],
  "entries.remoteAddr": ["192.0.2.7", ", with the address of the server"],
  "entries.remotePort": [8080, ", the port of the server"],
  "ldap.base": ["dc=example,dc=net", ", the place that has all users below it"],
  "ldap.hosts": [["ldap.example.net"], ", with your servers"],
  "saml.entityId": ["opennebula", ", or how the identity provider calls this cloud"],
  "saml.identityProviders": [[provider], ", which the provider's metadata has"],
  "s3.bucket": ["one-backups", ", or how your bucket is called"],
  "sftp.host": ["nas.example.net", ", with the address of the server"],
  "sftp.user": ["backup", ", or another user there"],
  "sftp.path": ["/srv/backups/one", ", or another folder that the user may write"],
  "sftp.privateKey": [unknown, ", the text of a private key that the server lets in"],
  "sftp.hostKey": [unknown, ", a line that `ssh-keyscan -t ed25519 HOST` prints"],
  "login.privateKey": [unknown, ", the text of a private key that the hosts let in"],
  "federation.mode": ["master", ", or `mode: slave` for a zone that joins"],
};

function exampleOf(path: string): readonly [value: unknown, more: string] {
  const found = Object.entries(examples).find(([end]) => path === end || path.endsWith(`.${end}`));
  return found?.[1] ?? [unknown, ""];
}

/** What to do about something that is missing and has no default, as the end of a sentence. */
export function missingText(path: string): string {
  const place = plainPath(path);
  const [value, more] = exampleOf(place);
  const line = yamlMembers({ [place.split(".").at(-1) ?? ""]: value });
  return `is missing, and it has no default; write \`${line}\`${more}.`;
}

/** The smallest value that a place takes. */
export function exampleAt(path: string): unknown {
  const type = typeAt(path) ?? {};
  const { properties, required = [] } = membersOf(type) ?? {};
  const [value] = exampleOf(path);
  if (properties === undefined || value !== unknown) return value;
  const members = Object.fromEntries(required.map((key) => [key, exampleAt(joined(path, key))]));
  return type.type === "array" ? [members] : members;
}
