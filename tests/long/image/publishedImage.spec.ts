import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { maskedArgument, secretArguments } from "../../../cli/lib/evaluate/resources/imageBuilds";
import { buildImage } from "../../../cli/lib/images/docker";
import { ProcessRunner } from "../../../cli/lib/pulumi/cli/subprocess";
import { docker, requireDocker, tryDocker } from "../../support/image/docker";
import { findInImage } from "../../support/image/findInImage";
import { startRepository } from "../../support/image/packageRepository";
import { Cleanup } from "../../support/mocha/cleanup";
import { projectRoot } from "../../support/projectFiles";
import {
  listCanaries,
  type Login,
  PrivateRepository,
  sampleLogins,
} from "../../support/servers/privateRepository";
import { runCommand } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";

const image = "opennebula-test-published";
const library = "/usr/local/lib/opennebula-kubernetes";
const { withSpaces, withoutSpaces } = sampleLogins;

// Only the module "either" is redistributable.
const addedFiles = {
  "/usr/share/one/gems/specifications/odd-1.0.gemspec": "Gem::Specification.new",
  "/usr/lib/one/node_modules/closed/package.json":
    '{"name": "closed", "version": "1.0.0", "license": "UNLICENSED"}',
  "/usr/lib/one/node_modules/both/package.json":
    '{"name": "both", "version": "1.0.0", "license": "(MIT AND CC-BY-NC-4.0)"}',
  "/usr/lib/one/node_modules/either/package.json":
    '{"name": "either", "version": "1.0.0", "license": "(MIT OR CC-BY-NC-4.0)"}',
  "/usr/lib/one/ruby/onedb/migrator.rb": "# Licensed under LICENSE.onsla",
};

const checkLicenses = (reference: string) =>
  runCommand("scripts/release/check-licenses", [reference], { cwd: projectRoot, seconds: 300 });

describe("an image for publishing, built from a repository that requires a login", () => {
  const remains = new Cleanup();
  let repository: PrivateRepository;

  before(async function () {
    await requireDocker(this);
    const packages = await startRepository();
    remains.add(packages.stop);
    repository = await new PrivateRepository(packages.url, withSpaces).start();
    remains.add(() => {
      repository.stop();
    });
    const args = {
      OPENNEBULA_VERSION: packages.version,
      OPENNEBULA_REPOSITORY: repository.url,
      OPENNEBULA_KEY: `${repository.url}/repo2.key`,
      OPENNEBULA_PUBLIC: "yes",
      FTP_PROXY: maskedArgument,
    };
    const secrets = { FTP_PROXY: `package-login:${withSpaces.username}:${withSpaces.password}` };
    const build = {
      name: image,
      context: "docker",
      network: "host",
      args,
      [secretArguments]: secrets,
      dockerfile: undefined,
      platform: undefined,
      registry: undefined,
      push: false,
    };
    await buildImage(
      build,
      new ProcessRunner({ cwd: projectRoot, env: process.env }),
      () => undefined,
    );
    remains.add(() => docker(["image", "rm", image]));
  });
  after(() => remains.run());

  /** Runs a script as a pod does, with the login's Secret mounted. Returns the exit code and the output. */
  async function run(
    script: string,
    { username, password }: Login,
    url = repository.url,
  ): Promise<string> {
    const secret = createTempDir();
    chmodSync(secret, 0o755);
    writeFileSync(join(secret, "login"), `${username}:${password}`);
    writeFileSync(join(secret, "repository"), url);
    const pod = [
      "--read-only",
      "--tmpfs",
      "/tmp",
      "--tmpfs",
      "/run/one:uid=9869",
      "--volume",
      `${secret}:/etc/opennebula/package-login:ro`,
    ];
    const { code, stdout, stderr } = await tryDocker([
      "run",
      "--rm",
      "--network",
      "host",
      ...pod,
      "--entrypoint",
      "bash",
      image,
      "-c",
      script,
    ]);
    expect(listCanaries().filter((canary) => (stdout + stderr).includes(canary))).to.deep.equal([]);
    return `${code} ${stdout}${stderr}`.trim();
  }

  it("has the login in no layer and not in its history", async () => {
    expect(await findInImage(image, listCanaries())).to.deep.equal([]);
    // The repository's URL is in the history and in a layer, which shows that the search covers both.
    expect((await findInImage(image, [repository.url])).length).to.be.at.least(2);
  });

  for (const [title, login] of Object.entries({ with: withSpaces, without: withoutSpaces })) {
    it(`downloads the migrators with a login ${title} spaces, and leaves no copy of the login`, async () => {
      repository.login = login;
      const script = `export LIBRARY=${library} ROLE=test TMPDIR=/tmp; . $LIBRARY/load database/migrators
        fetch_migrators || { cat /tmp/apt.log; exit 1; }; find /tmp -type f`;
      expect(await run(script, login)).to.match(/^0 \/tmp\/apt\.log\n.*downloading them[^\n]*$/);
      expect(await run(`bash ${library}/identity/check-package-login`, login)).to.equal("0");
    });
  }

  it("reports a wrong login to the preflight pod", async () => {
    repository.login = withoutSpaces;
    expect(await run(`bash ${library}/identity/check-package-login`, withSpaces)).to.match(
      /^1 packageLogin: .* rejected the username or password/,
    );
    expect(await run(`bash ${library}/database/reach-migrators`, withSpaces)).to.match(
      /^0 migrators .*401 +Unauthorized/,
    );
  });

  it("doesn't send the login of another repository", async () => {
    const output = await run(
      `bash ${library}/database/reach-migrators`,
      repository.login,
      `${repository.url}-other`,
    );
    expect(output).to.match(/^0 migrators .*401 +Unauthorized/);
  });

  it("never sent the login to the server that downloads are redirected to", () => {
    expect(repository.publicRequests).to.have.length.above(2);
    expect(repository.publicRequests.filter(({ hasLogin }) => hasLogin)).to.deep.equal([]);
  });

  it("passes the release's license check", async () => {
    const { code, stdout, stderr } = await checkLicenses(image);
    expect(code, stderr).to.equal(0);
    expect(stdout).to.match(/^packages +\d+ main$/m);
  });

  it("fails the license check with software that isn't redistributable", async () => {
    const name = `opennebula-test-licenses-${process.pid}`;
    remains.add(() => tryDocker(["image", "rm", "--force", name]));
    remains.add(() => tryDocker(["rm", "--force", name]));
    const script = Object.entries(addedFiles)
      .map(([path, text]) => `mkdir -p $(dirname ${path}) && echo '${text}' >${path}`)
      .join("\n");
    const container = ["--name", name, "--user", "0", "--network", "none", "--entrypoint", "bash"];
    await docker(["run", ...container, image, "-c", script]);
    await docker(["commit", name, name]);
    const { code, stderr } = await checkLicenses(name);
    expect(code).to.equal(1);
    expect(stderr).to.contain("gems odd-1.0: no license");
    expect(stderr).to.contain("modules closed: UNLICENSED");
    expect(stderr).to.contain("modules both: (MIT AND CC-BY-NC-4.0)").and.not.contain("either");
    expect(stderr).to.contain("/usr/lib/one/ruby/onedb/migrator.rb");
  });
});
