import type { ServerResponse } from "node:http";
import { expect } from "chai";
import { repositoryOf, tokenServer } from "../../../../../cli/lib/images/registryClient";
import { imageFinding, pushFindings } from "../../../../../cli/lib/preflight/registry";
import { about, findingLines } from "../../../../../cli/lib/preflight/result";
import { buildOf } from "../../../../support/declaredStack";
import { RegistryStub } from "../../../../support/registryStub";
import { scratchForEach } from "../../../../support/scratch";

describe("doctor, place of an image", () => {
  const digest = `sha256:${"a".repeat(64)}`;
  for (const [image, host, path, reference] of [
    ["localhost:5000/opennebula:7.4.0", "localhost:5000", "opennebula", "7.4.0"],
    ["registry.example.net/cloud/one", "registry.example.net", "cloud/one", "latest"],
    [`registry.example.net/one:7@${digest}`, "registry.example.net", "one", digest],
    ["localhost/one:7", "localhost", "one", "7"],
    ["cloud/one:7", "docker.io", "cloud/one", "7"],
    ["one", "docker.io", "library/one", "latest"],
  ] as const) {
    it(`is taken from ${image}`, () => {
      expect(repositoryOf(image)).to.deep.equal({ host, path, reference });
    });
  }
});

describe("doctor, registry", () => {
  const folder = scratchForEach();
  let stub: RegistryStub;
  let host: string;

  beforeEach(async () => {
    stub = new RegistryStub();
    host = await stub.start();
    process.env["DOCKER_CONFIG"] = folder.path;
  });
  afterEach(() => {
    stub.stop();
  });

  const pushed = async (): Promise<string> =>
    findingLines(
      about("Registry", ...(await pushFindings([buildOf(`${host}/cloud/one:7.4.0`)], []))),
    );
  const found = async (): Promise<string> =>
    findingLines(about("Registry", await imageFinding(`${host}/one:7.4.0`)));
  const logIn = (password: string): void => {
    const auth = Buffer.from(`me:${password}`).toString("base64");
    folder.write("config.json", JSON.stringify({ auths: { [host]: { auth } } }));
  };

  for (const [login, password, uploads, said] of [
    ["none", "", 202, /^ok {7}Registry: .* accepts a push to cloud\/one\.\n$/],
    ["none", "", 404, /^fails .*refuses a push to cloud\/one \(404 Not Found\); create/],
    ["bearer", "right", 202, /^ok /],
    ["bearer", "wrong", 202, /^fails .*run docker login .* as a user who may push/],
    ["basic", "right", 202, /^ok /],
    ["basic", "", 202, /^warning .*needs a login; .*image\.build\.username/],
  ] as const) {
    it(`answers a push with login "${login}", password "${password}": ${said.source}`, async () => {
      Object.assign(stub, { login, uploads });
      if (password !== "") logIn(password);
      expect(await pushed()).to.match(said);
    });
  }

  it("begins an upload and takes it back, by a token for this repository and this deed", async () => {
    stub.login = "bearer";
    logIn("right");
    await pushed();
    const upload = "/v2/cloud/one/blobs/uploads/";
    expect(stub.requests).to.deep.equal([
      `POST ${upload}`,
      "GET /token?service=registry&scope=repository%3Acloud%2Fone%3Apull%2Cpush",
      `POST ${upload}`,
      `DELETE ${upload}an-upload?state=1`,
    ]);
  });

  it("keeps the login from another server on which an upload goes on", async () => {
    const other = new RegistryStub();
    stub.login = "basic";
    stub.location = `http://${await other.start()}/elsewhere`;
    logIn("right");
    expect(await pushed()).to.match(/^ok /);
    other.stop();
    expect(stub.logins).to.have.length(1);
    expect(other.requests).to.deep.equal(["DELETE /elsewhere"]);
    expect(other.logins).to.deep.equal([]);
  });

  it("keeps the login from a server without TLS, unless the registry has none itself", () => {
    const challenge = (scheme: string): string =>
      `Bearer realm="${scheme}://auth.example.net/token",service="registry"`;
    const address = "https://auth.example.net/token?service=registry";
    expect(tokenServer(challenge("https"), false).href).to.equal(address);
    expect(tokenServer(challenge("http"), true).protocol).to.equal("http:");
    expect(() => tokenServer(challenge("http"), false)).to.throw("without TLS");
  });

  it("fails where it isn't reached", async () => {
    stub.stop();
    expect(await pushed()).to.match(/^fails .*can't be reached .*ECONNREFUSED/);
  });

  it("isn't AirPlay, which has its port on a Mac", async () => {
    stub.server
      .removeAllListeners("request")
      .on("request", (_request, response: ServerResponse) => {
        response.writeHead(403, { server: "AirTunes/870.14.1" }).end();
      });
    expect(await pushed()).to.match(/^fails .* is this Mac's AirPlay, .* such as 5001/);
    expect(await found()).to.match(/^fails .* is this Mac's AirPlay/);
  });

  it("isn't asked about an image that isn't pushed", async () => {
    expect(await pushFindings([buildOf(`${host}/one:7`, false)], [])).to.deep.equal([]);
    expect(stub.requests).to.deep.equal([]);
  });

  it("has the image that the stack names, or not", async () => {
    expect(await found()).to.match(/^fails .*push it, or correct image\.reference/);
    stub.images.push("7.4.0");
    expect(await found()).to.match(/^ok .* exists/);
  });

  it("shows it to the nodes, for all that is known", async () => {
    stub.login = "basic";
    expect(await found()).to.match(/^warning .*image\.pullSecrets/);
    stub.stop();
    expect(await found()).to.match(/^warning .*can't be reached from here/);
  });
});
