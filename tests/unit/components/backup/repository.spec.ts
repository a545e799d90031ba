import { rootCertificates } from "node:tls";
import { expect } from "chai";
import {
  getResticLocation,
  type Repository,
  resolveRepository,
} from "../../../../components/backup/repository";
import { Problems } from "../../../../components/validation/problems";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { describeValidation } from "../../../support/validation/problems";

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

describe("getResticLocation", () => {
  const locations: readonly (readonly [location: string, Repository | undefined])[] = [
    ["/repository", undefined],
    ["s3:https://s3.amazonaws.com/one-backups", { s3 }],
    [`s3:${endpoint}one-backups/clouds/one`, { s3: { ...s3, endpoint, prefix: "clouds/one" } }],
    ["sftp:one@backup.example.net:/srv/one", { sftp }],
  ];
  for (const [location, repository] of locations) {
    it(`formats the location ${location}`, async () => {
      const resolved = resolveRepository(new Problems(), "backup.repository", repository);
      expect(await resolveOutput(getResticLocation(resolved))).to.equal(location);
    });
  }
});

describeValidation("backup.repository", (repository) => ({ backup: { repository } }), {
  valid: [{ volume: { accessMode: "ReadWriteMany" } }, { s3 }, { sftp }],
  invalid: [
    [{}, "Required", "backup.repository"],
    [{ volume: {}, s3 }, "Conflict", "backup.repository"],
    [{ volume: { size: "0" } }, "Invalid", "backup.repository.volume.size"],
    [{ volume: { existingClaim: "A" } }, "Invalid", "backup.repository.volume.existingClaim"],
  ],
});

describeValidation(
  "backup.repository.s3",
  (overrides) => ({ backup: { repository: { s3: { ...s3, ...overrides } } } }),
  {
    invalid: [
      [{ accessKeyId: undefined }, "Required", "backup.repository.s3.accessKeyId"],
      [{ endpoint: "s3.example.net" }, "Invalid", "backup.repository.s3.endpoint"],
      [{ endpoint: "https://s3/one" }, "Invalid", "backup.repository.s3.endpoint"],
      [{ endpoint: "https://me:canary@s3" }, "Invalid", "backup.repository.s3.endpoint"],
      [{ bucket: "One" }, "Invalid", "backup.repository.s3.bucket"],
      [{ prefix: "/a" }, "Invalid", "backup.repository.s3.prefix"],
      [{ region: "a b" }, "Invalid", "backup.repository.s3.region"],
      [{ secretAccessKey: "canary canary" }, "Invalid", "backup.repository.s3.secretAccessKey"],
      [{ caCertificate: "/canary.pem" }, "Invalid", "backup.repository.s3.caCertificate"],
      [{ endpoint, caCertificate }, "Conflict", "backup.repository.s3.caCertificate"],
    ],
  },
);

const account = { bucket: "one-backups", existingServiceAccount: "backups" };
const otherAccount = { ...account, existingServiceAccount: "others" };
const password = "canary-of-the-repository";

describeValidation("backup bucket credentials", (args) => args, {
  valid: [
    { backup: { repository: { s3: account }, include: ["datastores"] } },
    {
      backup: { repository: { s3: account }, include: [] },
      restore: { repository: { s3: otherAccount }, password },
    },
  ],
  invalid: [
    [{ backup: { repository: { s3: { bucket: "b-1" } } } }, "Required", "backup.repository.s3"],
    [
      { backup: { repository: { s3: { bucket: "b-1", accessKeyId: "canary" } } } },
      "Required",
      "backup.repository.s3.secretAccessKey",
    ],
    [
      { backup: { repository: { s3: { ...s3, existingServiceAccount: "backups" } } } },
      "Conflict",
      "backup.repository.s3.existingServiceAccount",
    ],
    [
      { backup: { repository: { s3: { ...account, existingServiceAccount: "A b" } } } },
      "Invalid",
      "backup.repository.s3.existingServiceAccount",
    ],
    [
      {
        backup: { repository: { s3: account }, include: ["datastores"] },
        restore: { repository: { s3: otherAccount }, password },
      },
      "Conflict",
      "restore.repository.s3.existingServiceAccount",
    ],
    [
      { vmBackup: { repository: { s3: account } } },
      "NotSupported",
      "vmBackup.repository.s3.existingServiceAccount",
    ],
  ],
});

describeValidation(
  "backup.repository.sftp",
  (overrides) => ({ backup: { repository: { sftp: { ...sftp, ...overrides } } } }),
  {
    invalid: [
      [{ hostKey: undefined }, "Required", "backup.repository.sftp.hostKey"],
      [{ host: "ssh://a" }, "Invalid", "backup.repository.sftp.host"],
      [{ port: 0 }, "Invalid", "backup.repository.sftp.port"],
      [{ user: "a b" }, "Invalid", "backup.repository.sftp.user"],
      [{ path: "srv" }, "Invalid", "backup.repository.sftp.path"],
      [{ hostKey: "x" }, "Invalid", "backup.repository.sftp.hostKey"],
      [{ privateKey: "canary" }, "Invalid", "backup.repository.sftp.privateKey"],
    ],
  },
);
