import { expect } from "chai";
import { restoreRequest, snapshotRule } from "../../../../components/backup/restoreSettings";
import { resolveSettings } from "../../../../components/resolve";
import { itDecides, itJudges } from "../../../support/ruleTable";
import { valueOf } from "../../../support/settle";

const repository = { volume: { existingClaim: "nas" } };
const password = "a-password-of-it";

itJudges("a restore", (more) => ({ restore: { repository, password, ...more } }), {
  allowed: [{}],
  refused: [
    [{ snapshot: "newest" }, 'restore.snapshot: "newest" isn\'t a snapshot; give'],
    [{ host: "a b" }, 'restore.host: "a b" is not a name for backups; use'],
    [
      { password: "canary" },
      "restore.password: the value (not shown) can't be the password of a repository",
    ],
    [{ repository: {} }, "restore.repository: has no destination; write"],
    [{ repository: { volume: {} } }, "existingClaim: is missing, and a new volume holds no backup"],
  ],
});

const own = { s3: { bucket: "opennebula-backups", accessKeyId: "a", secretAccessKey: "b" } };

itJudges("a restore of the front-end's own backups", (more) => ({ restore: {}, ...more }), {
  allowed: [{ backup: { repository: own, password } }, { backup: {} }, { backup: { password } }],
  refused: [
    [{ backup: { repository: own } }, "restore.password: is missing; write `password: …`"],
    [
      { restore: { password } },
      "restore.repository: is missing, and so is `backup`; write `repository: { vol",
    ],
  ],
});

it("a front-end that began with its own backups isn't restored again when these move", async () => {
  for (const bucket of ["opennebula-backups", "another"]) {
    const backup = { repository: { s3: { ...own.s3, bucket } }, password, host: "old/one" };
    const image = { reference: "registry.example.net/opennebula:7.4.0" };
    const { restore } = resolveSettings("one", { version: "7.4.0", image, restore: {}, backup });
    expect(restore).to.include({ host: "old/one" });
    const request = restore && (await valueOf(restoreRequest(restore, "old/one")));
    expect(request).to.equal("latest of old/one in its own backups");
  }
});

itDecides("a snapshot", snapshotRule, {
  allowed: ["latest", "0a1b2c3d", "a".repeat(64), "2026-01-31T12:00:00Z"],
  refused: ["", "Latest", "0a1b2c", "0A1B2C3D", "2026-01-31", "2026-13-31T12:00:00Z"],
});
