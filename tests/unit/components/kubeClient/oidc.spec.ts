import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { mock } from "node:test";
import { expect } from "chai";
import { OidcProvider } from "../../../../components/kubeClient/oidc";
import { expiredJwt, KubeconfigServers } from "../../../support/kubernetes/kubeconfigServers";
import { expectRejection } from "../../../support/mocha/errors";
import { useTools } from "../../../support/mocha/tools";
import { useTempDir } from "../../../support/util/tempDir";

// kubectl differs in these cases, so they aren't in kubeconfigCases.ts.
describe("Refreshing an OIDC token", () => {
  const servers = new KubeconfigServers();
  const scratch = useTempDir();
  const content = "refresh-token: first-refresh\n";
  useTools("bash", "openssl");
  before(() => servers.start());
  after(() => {
    servers.stop();
  });
  afterEach(() => {
    mock.restoreAll();
    syncBuiltinESMExports();
  });

  function refresh(file: string, issuer = `https://${servers.address("server")}/issuer`) {
    const config = {
      "idp-issuer-url": issuer,
      "idp-certificate-authority-data": btoa(servers.pem("root.crt")),
      "client-id": "cli",
      "id-token": expiredJwt,
      "refresh-token": "first-refresh",
    };
    return new OidcProvider(config, [file], {}).getCredential();
  }

  function failRename(code: string): void {
    mock.method(fs, "renameSync", () => {
      throw Object.assign(new Error(code), { code });
    });
    syncBuiltinESMExports();
  }

  it("rejects an issuer or a token endpoint with plain HTTP", async () => {
    const file = scratch.write("config", content);
    const plain = `http://${servers.address("plain")}`;
    for (const issuer of [`${plain}/issuer`, `https://${servers.address("server")}/issuer/plain`]) {
      const error = await expectRejection(refresh(file, issuer), "OidcRefreshFailed");
      expect(error.message).to.contain(plain);
    }
  });

  it("replaces the kubeconfig in one step, and keeps its mode and a link to it", async () => {
    const file = scratch.write("config", content, 0o640);
    const link = scratch.resolve("link");
    fs.symlinkSync(file, link);
    const reader = fs.openSync(file, "r");
    await refresh(link);
    const seenByReader = fs.readFileSync(reader, "utf8");
    fs.closeSync(reader);
    expect(seenByReader).to.equal(content);
    expect(fs.readFileSync(file, "utf8")).to.contain("second-refresh");
    expect(fs.statSync(file).mode & 0o777).to.equal(0o640);
    expect(fs.readdirSync(scratch.path)).to.have.members(["config", "link"]);
  });

  it("leaves the kubeconfig intact on a full disk", async () => {
    const file = scratch.write("config", content);
    failRename("ENOSPC");
    await expectRejection(refresh(file), "KubeconfigUnwritable");
    expect(fs.readFileSync(file, "utf8")).to.equal(content);
    expect(fs.readdirSync(scratch.path)).to.deep.equal(["config"]);
  });

  it("saves the tokens in a kubeconfig that is a mount point", async () => {
    const file = scratch.write("config", content);
    failRename("EBUSY");
    await refresh(file);
    expect(fs.readFileSync(file, "utf8")).to.contain("second-refresh");
  });
});
