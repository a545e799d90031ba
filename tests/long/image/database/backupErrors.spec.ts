import { expect } from "chai";
import {
  createFastRepository,
  verifyModifiedDatabase,
} from "../../../image/support/backupRepository";
import { TestFrontEnd } from "../../../image/support/testFrontEnd";
import { getConfiguredRepository } from "../../../support/image/packageRepository";
import { skipBecause } from "../../../support/mocha/skip";

const password = "a-password-of-the-repository";

describe("verification of a backup in which onedb finds errors", () => {
  before(function () {
    if (getConfiguredRepository() !== undefined) {
      skipBecause(this, "only the stub onedb simulates an error based on a user's name");
    }
  });
  const { pod } = TestFrontEnd.forSuite();

  before(async () => {
    await pod.write("repository-secrets/password", password);
    await createFastRepository(pod, password);
  });

  const verifyWithUser = (name: string) =>
    verifyModifiedDatabase(
      pod,
      `INSERT INTO user_pool SELECT 9, '${name}', body FROM user_pool WHERE oid = 0`,
    );

  it("warns if they can be repaired", async () => {
    const { code, stdout, stderr } = await verifyWithUser("stray");
    expect(code, stderr).to.equal(0);
    expect(stdout).to.match(
      /"verifyWarning":"onedb fsck found repairable errors: User 9 is missing from Group 0\. The/,
    );
  });

  it("fails if they can't be repaired", async () => {
    const { code, stdout, stderr } = await verifyWithUser("lost");
    expect(code, stderr).to.equal(1);
    expect(stdout).to.match(
      /"verifyError":".* can't repair .*: \[UNREPAIRED\] User 9 has no body\."/,
    );
  });
});
