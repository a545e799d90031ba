import { forMembers } from "../../../support/members";
import { itJudges } from "../../../support/ruleTable";

const s3 = { bucket: "machines", accessKeyId: "id", secretAccessKey: "key" };

itJudges("arguments of virtual machines' backups", (vmBackup) => ({ vmBackup }), {
  refused: [
    [{ schedule: "nightly" }, 'vmBackup.schedule: "nightly" is not a schedule'],
    [{ keepLast: 0 }, "vmBackup.keepLast: 0 is not a number of backups; give"],
    [{ onlyMarked: "yes" }, "vmBackup.onlyMarked: "],
    [{ trial: { timeoutSeconds: 5 } }, "vmBackup.trial.timeoutSeconds: 5 is not a time-out"],
    [{ repository: { volume: {}, s3 } }, "vmBackup.repository: names volume and s3, but"],
    [
      { repository: { s3: { ...s3, bucket: "No" } } },
      's3.bucket: "No" is not the name of a bucket',
    ],
    [{ repository: { volume: { size: "much" } } }, 'vmBackup.repository.volume.size: "much"'],
  ],
});

itJudges("circumstances of virtual machines' backups", (args) => args, {
  refused: [
    [{ version: "7.2", vmBackup: { repository: { s3 } } }, "s3: needs OpenNebula 7.4 or later"],
    [
      { ...forMembers, replicas: 3, vmBackup: { keepLast: 1 } },
      'volume.accessMode: "ReadWriteOnce" can\'t be mounted by 3 replicas; give "ReadWriteMany"',
    ],
    [
      { backup: { password: "it's-a-password" }, vmBackup: { keepLast: 1 } },
      "has a ' in it, which",
    ],
  ],
});
