import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { expectSnapshot } from "../../support/mocha/snapshot";
import { projectRoot } from "../../support/projectFiles";
import { buildFakePublicKey } from "../../support/util/sampleKeys";
import { useTempDir } from "../../support/util/tempDir";
import { validateConfigFile } from "../../support/validation/configMistakes";

const hostKey = buildFakePublicKey("kvm1");
const withHostKey = (value: string): string =>
  `hypervisors:\n  - name: kvm1\n    sshHostKey: ${value}`;
const withBucket = (name: string): string =>
  `backup: { repository: { s3: { bucket: '${name}', accessKeyId: a, secretAccessKey: b } } }`;

/** Values that are almost valid, and the value that the error must suggest. */
const nearMisses: readonly (readonly [invalid: string, suggestion: string, corrected: string])[] = [
  [
    "access: { clientRanges: ['192.0.2.*'] }",
    "192.0.2.0/24",
    "access: { clientRanges: [192.0.2.0/24] }",
  ],
  [
    "access: { clientRanges: [192.0.2.0/255.255.255.0] }",
    "192.0.2.0/24",
    "access: { clientRanges: [192.0.2.0/24] }",
  ],
  [
    "access: { hypervisorRanges: [192.0.2.1] }",
    "192.0.2.1/32",
    "access: { hypervisorRanges: [192.0.2.1/32] }",
  ],
  ["backup: { schedule: 0 2 * * }", "0 2 * * *", "backup: { schedule: 0 2 * * * }"],
  [
    "database: { host: 'jdbc:mysql://db.example.net/one', existingSecret: login }",
    "db.example.net",
    "database: { host: db.example.net, existingSecret: login }",
  ],
  ["hostname: https://cloud.example.net/", "cloud.example.net", "hostname: cloud.example.net"],
  ["hypervisors: [{ name: kvm 1 }]", "kvm-1", "hypervisors: [{ name: kvm-1 }]"],
  [
    "hypervisors: [{ name: kvm1, address: root@192.0.2.1 }]",
    "192.0.2.1",
    "hypervisors: [{ name: kvm1, address: 192.0.2.1 }]",
  ],
  [
    "hypervisors: [{ name: kvm1, vmDriver: KVM }]",
    "kvm",
    "hypervisors: [{ name: kvm1, vmDriver: kvm }]",
  ],
  [
    "image: { reference: 'docker://registry.example.net/one:7.4' }",
    "registry.example.net/one:7.4",
    "image: { reference: 'registry.example.net/one:7.4' }",
  ],
  ["labels: { team: My Team }", "My-Team", "labels: { team: My-Team }"],
  ["monitorAddress: 192.0.2.1:4124", "192.0.2.1", "monitorAddress: 192.0.2.1"],
  ["name: My Cloud", "my-cloud", "name: my-cloud"],
  ["namespace: One_Cloud", "one-cloud", "namespace: one-cloud"],
  [
    "publicUrl: cloud.example.net",
    "https://cloud.example.net",
    "publicUrl: https://cloud.example.net",
  ],
  [
    "restore: { snapshot: '2026-12-24', password: canary-canary, repository: { volume: { existingClaim: a } } }",
    "2026-12-24T23:59:59Z",
    "restore: { snapshot: '2026-12-24T23:59:59Z', password: canary-canary, repository: { volume: { existingClaim: a } } }",
  ],
  [
    "settings: [{ file: oned.conf, path: A, value: b }]",
    "/etc/one/oned.conf",
    "settings: [{ file: /etc/one/oned.conf, path: A, value: b }]",
  ],
  ["storage: { size: 20 gib }", "20Gi", "storage: { size: 20Gi }"],
  ["storage: { size: 20 }", "20Gi", "storage: { size: 20Gi }"],
  ["storage: { size: 20GB }", "20Gi", "storage: { size: 20Gi }"],
  ["version: 7,4", "7.4", "version: 7.4"],
  ["version: v7.4.0", "7.4.0", "version: 7.4.0"],
  [withBucket("s3://backups/one"), "backups", withBucket("backups")],
  [withHostKey(`kvm1 ${hostKey}`), hostKey, withHostKey(hostKey)],
  [withHostKey(`"[192.0.2.1]:2222 ${hostKey}"`), hostKey, withHostKey(hostKey)],
  [withHostKey(hostKey.slice(12)), hostKey, withHostKey(hostKey)],
];

// Not one of Node.js's root certificates: their lengths change between versions, and with them the reported lines.
const certificate = `-----BEGIN CERTIFICATE-----
MIIBXjCCAQSgAwIBAgIUNY9x49nye1ClhCml5SjqSck2R5gwCgYIKoZIzj0EAwIw
FDESMBAGA1UEAwwJU2FtcGxlIENBMCAXDTI2MTIyNjE1NTAzOFoYDzIxMjYxMjAy
MTU1MDM4WjAUMRIwEAYDVQQDDAlTYW1wbGUgQ0EwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAAQZEh5c7z+hnWTmeKXgUZpFgbV7OlZ9gppIdcC7lfGCLkFnIl4wXtBD
J/i3qOl0ejBQ888Hl4I9ry77i21otXnoozIwMDAPBgNVHRMBAf8EBTADAQH/MB0G
A1UdDgQWBBSiKYvlg20RbQNutx0ss08UjGmJWDAKBggqhkjOPQQDAgNIADBFAiEA
8SSzXOrzWworUU9lAnXsIkC8VDOCsaXUppsKR+H7vFMCIEywzGlxqy7YUTGy9JIk
fTvlr56l3jc/7WR/e8OUm+4s
-----END CERTIFICATE-----`;
const [header = "", ...body] = certificate.trim().split("\n");
const indent = (lines: readonly string[], width = 6): string =>
  lines.map((line) => `\n${" ".repeat(width)}${line}`).join("");
const withCertificate = (value: string): string =>
  `login:\n  ldap:\n  - hosts: [ldap.example.net]\n    base: dc=net\n    caCertificate: ${value}`;
const validCertificate = withCertificate(`|${indent([header, ...body])}`);

/** Mistakes in YAML syntax or in pasted keys, each with its corrected form. */
const editingMistakes: Readonly<Record<string, readonly [invalid: string, corrected: string]>> = {
  "a misaligned list entry": [
    "hypervisors:\n  - name: kvm1\n  address: 192.0.2.1",
    "hypervisors:\n  - name: kvm1\n    address: 192.0.2.1",
  ],
  "a misaligned key": [
    "storage:\n  size: 9Gi\n retain: true",
    "storage:\n  size: 9Gi\n  retain: true",
  ],
  "a duplicate key": [
    "storage:\n  size: 9Gi\nstorage:\n  retain: true",
    "storage:\n  size: 9Gi\n  retain: true",
  ],
  "an unclosed quote": ["namespace: 'cloud", "namespace: 'cloud'"],
  "an unclosed brace": ["storage: { size: 9Gi", "storage: { size: 9Gi }"],
  "a doubled colon": ["storage:\n  size:: 9Gi", "storage:\n  size: 9Gi"],
  "a missing space after a colon": ["storage:\n  size:9Gi", "storage:\n  size: 9Gi"],
  "a pasted table": [
    "hypervisors:\nNAME   STATUS   AGE\nkvm1   Ready    5d",
    "hypervisors:\n  - name: kvm1",
  ],
  "an unquoted date": ["labels: { since: 2026-12-24 }", "labels: { since: '2026-12-24' }"],
  "a decimal comma": ["storage: { size: 1,5Ti }", "storage: { size: 1.5Ti }"],
  "a range of hosts": ["hypervisors: [{ name: 'kvm[08-10]' }]", "hypervisors: [{ name: kvm08 }]"],
  "replicas without shared datastores": [
    "replicas: 3",
    "replicas: 3\nstorage: { datastores: { accessMode: ReadWriteMany } }",
  ],
  "a truncated host key": [withHostKey(hostKey.slice(0, -12)), withHostKey(hostKey)],
  "a host key fingerprint": [withHostKey("SHA256:abcdefg"), withHostKey(hostKey)],
  "the path of a certificate": [withCertificate("/etc/ssl/ca.pem"), validCertificate],
  "the file name of a certificate": [withCertificate("ca.crt"), validCertificate],
  "a truncated certificate": [
    withCertificate(`|${indent([header, ...body.slice(0, -1)])}`),
    validCertificate,
  ],
  "a corrupt certificate": [
    withCertificate(`|${indent([header, ...body.slice(3)])}`),
    validCertificate,
  ],
  "an unindented certificate": [withCertificate(`${header}${indent(body, 4)}`), validCertificate],
  "a partly indented certificate": [
    withCertificate(`|${indent([header])}${indent(body, 4)}`),
    validCertificate,
  ],
};

describe("validation of a stack configuration file", () => {
  const directory = useTempDir();
  const getError = (config: string): Promise<string> => validateConfigFile(directory, config);

  for (const [invalid, suggestion, corrected] of nearMisses) {
    it(`suggests the correct value for ${invalid.replace(/\s+/g, " ").slice(0, 70)}`, async () => {
      expect(await getError(invalid))
        .to.contain(`"${suggestion}"`)
        .and.not.to.contain("canary");
      expect(await getError(corrected)).to.equal("");
    });
  }

  it("explains YAML and copy-and-paste mistakes, and accepts the corrected files", async () => {
    const messages: string[] = [];
    for (const [mistake, [invalid, corrected]] of Object.entries(editingMistakes)) {
      const error = await getError(invalid);
      expect(error, mistake).not.to.equal("");
      expect(await getError(corrected), mistake).to.equal("");
      messages.push(`# ${mistake}\n${error.replaceAll(directory.path, ".")}\n`);
    }
    expectSnapshot("messages/stack-file-editing-mistakes", messages.join("\n"));
  });

  it("accepts a certificate that is folded, unevenly indented or without PEM delimiters", async () => {
    for (const value of [
      `${header}${indent(body)}`,
      `>${indent([header, ...body])}`,
      `|${indent([header])}${indent(body, 9)}`,
      body.slice(0, -1).join(""),
    ]) {
      expect(await getError(withCertificate(value)), value).to.equal("");
    }
  });

  it("rejects every sample of invalid configuration without printing a secret", async () => {
    const samples = readFileSync(
      join(projectRoot, "tests/fixtures/invalidStackConfigs.txt"),
      "utf8",
    );
    for (const config of samples.trimEnd().split("\n")) {
      expect(await getError(config), config)
        .to.match(/\S: /)
        .and.not.to.match(/canary/i);
    }
  });
});
