import { createServer, type Server } from "node:http";
import { expect } from "chai";
import { BackupScripts } from "../../../support/backups/backupScripts";
import { useObjectLockStore } from "../../../support/backups/objectLockStore";
import { listen, closeServer } from "../../../support/servers/fakeHttpServer";

// Clear inherited AWS variables, so that each test controls which credentials the scripts find.
const noCredentials = {
  AWS_ACCESS_KEY_ID: "",
  AWS_SECRET_ACCESS_KEY: "",
  AWS_ROLE_ARN: "",
  AWS_WEB_IDENTITY_TOKEN_FILE: "",
  AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "",
  AWS_CONTAINER_CREDENTIALS_FULL_URI: "",
  AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: "",
};

describe("backups in an S3 bucket", function () {
  this.timeout(100_000);
  const store = useObjectLockStore(["weed"]);
  const scripts = new BackupScripts();
  const credentialServers: Server[] = [];

  before(() => {
    scripts.repository = `s3:${store().endpoint}/backups/clouds`;
  });

  after(() => {
    for (const server of credentialServers) closeServer(server);
  });

  it("use the IAM role of the pod's ServiceAccount", async () => {
    const { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey } = store().bucket("");
    const key = { AccessKeyId, SecretAccessKey, Token: "", Expiration: "2999-01-01T00:00:00Z" };
    const server = createServer((_request, response) => response.end(JSON.stringify(key)));
    credentialServers.push(server);
    const environment = {
      ...noCredentials,
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://${await listen(server)}/`,
    };
    const { code, stderr } = await scripts.runEntrypoint("backup", environment);
    expect(code, stderr).to.equal(0);
  });

  it("fail with a hint if the ServiceAccount has no IAM role", async () => {
    const { code, stderr } = await scripts.runEntrypoint("backup", noCredentials);
    expect(code).to.equal(1);
    expect(stderr).to.contain(
      "its ServiceAccount has no IAM role: annotate the ServiceAccount with",
    );
  });

  it("can be restored but not created with a read-only access key", async () => {
    scripts.writeSecret("access-key-id", "a-reader");
    scripts.writeSecret("secret-access-key", "a-secret-key");
    const { code, stdout, stderr } = await scripts.restore();
    expect(code, stderr).to.equal(0);
    expect(stdout).to.equal("oneadmin:secret\n");
    const denied = await scripts.runEntrypoint("backup", { OPENNEBULA_REACH_SECONDS: "4" });
    expect(denied.code).to.equal(1);
    expect(denied.stderr.trim().split("\n").at(-1)).to.match(
      /(?:can't be opened|failed to write the backup to repository s3:\S+): the object store denied access\. Correct the access key, or allow/,
    );
  });
});
