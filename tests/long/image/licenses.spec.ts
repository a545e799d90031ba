import { expect } from "chai";
import { useTestImage } from "../../image/support/suiteHooks";
import { docker, tryDocker } from "../../support/image/docker";
import { projectRoot } from "../../support/projectFiles";
import { runCommand } from "../../support/util/runCommand";

const name = `opennebula-licenses-${process.pid}`;
const tag = `opennebula-test:${name}`;

// Only the module "either" is redistributable.
const files = {
  "/usr/share/one/gems/specifications/odd-1.0.gemspec": "Gem::Specification.new",
  "/usr/lib/one/node_modules/closed/package.json":
    '{"name": "closed", "version": "1.0.0", "license": "UNLICENSED"}',
  "/usr/lib/one/node_modules/both/package.json":
    '{"name": "both", "version": "1.0.0", "license": "(MIT AND CC-BY-NC-4.0)"}',
  "/usr/lib/one/node_modules/either/package.json":
    '{"name": "either", "version": "1.0.0", "license": "(MIT OR CC-BY-NC-4.0)"}',
  "/usr/lib/one/ruby/onedb/migrator.rb": "# Licensed under LICENSE.onsla",
};

describe("scripts/release/check-licenses", () => {
  const image = useTestImage();

  after(async () => {
    await tryDocker(["rm", "--force", name]);
    await tryDocker(["image", "rm", "--force", tag]);
  });

  const check = (image: string) =>
    runCommand("scripts/release/check-licenses", [image], { cwd: projectRoot, seconds: 120 });

  it("counts the licenses in an image, and accepts free software", async () => {
    const { code, stdout, stderr } = await check(image.reference);
    expect(code, stderr).to.equal(0);
    expect(stdout).to.match(/^packages +\d+ main$/m);
  });

  it("lists the software that isn't redistributable, and fails", async () => {
    const script = Object.entries(files)
      .map(([path, text]) => `mkdir -p $(dirname ${path}) && echo '${text}' >${path}`)
      .join("\n");
    const container = ["--name", name, "--user", "0", "--network", "none", "--entrypoint", "bash"];
    await docker(["run", ...container, image.reference, "-c", script]);
    await docker(["commit", name, tag]);
    const { code, stderr } = await check(tag);
    expect(code).to.equal(1);
    expect(stderr).to.contain("gems odd-1.0: no license");
    expect(stderr).to.contain("modules closed: UNLICENSED");
    expect(stderr).to.contain("modules both: (MIT AND CC-BY-NC-4.0)").and.not.contain("either");
    expect(stderr).to.contain("/usr/lib/one/ruby/onedb/migrator.rb");
  });
});
