import { rootCertificates } from "node:tls";
import { expect } from "chai";
import {
  resticRepository,
  type Repository,
  resolveRepository,
} from "../../../../components/backup/repository";
import { Problems } from "../../../../components/validation/problems";
import { itJudges } from "../../../support/ruleTable";
import { sampleKeys } from "../../../support/sampleKeys";
import { valueOf } from "../../../support/settle";

const [caCertificate = ""] = rootCertificates;
const s3 = { bucket: "one-backups", accessKeyId: "AKIA", secretAccessKey: "canary" };
const sftp = {
  host: "backup.example.net",
  user: "one",
  path: "/srv/one",
  privateKey: sampleKeys.openssh.privateKey,
  hostKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGtleS1vZi1rdm0yLmV4YW1wbGUubmV0LWluLWRvY3Mt",
};
const endpoint = "http://minio.storage:9000/";

describe("a repository", () => {
  const places: readonly (readonly [location: string, Repository | undefined])[] = [
    ["/repository", undefined],
    ["s3:https://s3.amazonaws.com/one-backups", { s3 }],
    [`s3:${endpoint}one-backups/clouds/one`, { s3: { ...s3, endpoint, prefix: "clouds/one" } }],
    ["sftp:one@backup.example.net:/srv/one", { sftp }],
  ];
  for (const [location, repository] of places) {
    it(`may be ${location}`, async () => {
      const resolved = resolveRepository(new Problems(), "backup.repository", repository);
      expect(await valueOf(resticRepository(resolved))).to.equal(location);
    });
  }
});

itJudges("place of backups", (repository) => ({ backup: { repository } }), {
  allowed: [{ volume: { accessMode: "ReadWriteMany" } }, { s3 }, { sftp }],
  refused: [
    [{}, "backup.repository: has no destination; write"],
    [{ volume: {}, s3 }, "names volume and s3, but backups have one destination"],
    [{ volume: { size: "0" } }, 'backup.repository.volume.size: "0" is not a size; write'],
    [{ volume: { existingClaim: "A" } }, 'volume.existingClaim: "A" is not the name of a Kube'],
  ],
});

itJudges("bucket of backups", (more) => ({ backup: { repository: { s3: { ...s3, ...more } } } }), {
  refused: [
    [{ accessKeyId: undefined }, "backup.repository.s3.accessKeyId: is missing"],
    [{ endpoint: "s3.example.net" }, 's3.endpoint: "s3.example.net" is not an http or https URL'],
    [{ endpoint: "https://s3/one" }, 'endpoint: "https://s3/one" has a path; leave it out'],
    [{ endpoint: "https://me:canary@s3" }, "s3.endpoint: the value (not shown) has credentials in"],
    [{ bucket: "One" }, 's3.bucket: "One" is not the name of a bucket; write "one"'],
    [{ prefix: "/a" }, 's3.prefix: "/a" begins or ends with "/"; write "a".'],
    [{ region: "a b" }, 's3.region: "a b" is not a region; write'],
    [{ secretAccessKey: "canary canary" }, "secretAccessKey: the value (not shown) is not a key"],
    [{ caCertificate: "/canary.pem" }, "s3.caCertificate: the value (not shown) is the path of"],
    [{ endpoint, caCertificate }, "has no effect, because endpoint begins with http:"],
  ],
});

const account = { bucket: "one-backups", existingServiceAccount: "backups" };
const other = { ...account, existingServiceAccount: "others" };
const password = "canary-of-the-repository";

itJudges("right to a bucket", (args) => args, {
  allowed: [
    { backup: { repository: { s3: account }, include: ["datastores"] } },
    { backup: { repository: { s3: account } }, restore: { repository: { s3: other }, password } },
  ],
  refused: [
    [
      { backup: { repository: { s3: { bucket: "b-1" } } } },
      "backup.repository.s3: has no key; write",
    ],
    [
      { backup: { repository: { s3: { bucket: "b-1", accessKeyId: "canary" } } } },
      "s3.secretAccessKey: is missing; write",
    ],
    [
      { backup: { repository: { s3: { ...s3, existingServiceAccount: "backups" } } } },
      "s3.existingServiceAccount: is given beside a key; leave out",
    ],
    [
      { backup: { repository: { s3: { ...account, existingServiceAccount: "A b" } } } },
      's3.existingServiceAccount: "A b" is not the name of a Kubernetes object',
    ],
    [
      {
        backup: { repository: { s3: account }, include: ["datastores"] },
        restore: { repository: { s3: other }, password },
      },
      'restore.repository.s3.existingServiceAccount: "others" isn\'t the one of `backup`',
    ],
    [
      { vmBackup: { repository: { s3: account } } },
      "vmBackup.repository.s3.existingServiceAccount: has no effect on hypervisors",
    ],
  ],
});

itJudges(
  "server of backups",
  (more) => ({ backup: { repository: { sftp: { ...sftp, ...more } } } }),
  {
    refused: [
      [{ hostKey: undefined }, "backup.repository.sftp.hostKey: is missing"],
      [{ host: "ssh://a" }, 'sftp.host: "ssh://a" is '],
      [{ port: 0 }, "sftp.port: 0 is not a port number; give"],
      [{ user: "a b" }, 'sftp.user: "a b" is not the name of a user; use'],
      [{ path: "srv" }, 'sftp.path: "srv" is not an absolute path; write'],
      [{ hostKey: "x" }, 'sftp.hostKey: "x" is not a public key; give'],
      [{ privateKey: "canary" }, "sftp.privateKey: the value (not shown) is not a private key"],
    ],
  },
);
