import { join } from "node:path";
import { expect } from "chai";
import { useTestImage } from "../../image/support/suiteHooks";
import { buildImage, docker, tryDocker } from "../../support/image/docker";
import { getPackageBuildArgs, startRepository } from "../../support/image/packageRepository";
import { projectRoot } from "../../support/projectFiles";

const context = join(projectRoot, "docker");

describe("image build", () => {
  const image = useTestImage();

  function runInImage(script: string): Promise<string> {
    const bash = [
      "--user",
      "0",
      "--entrypoint",
      "/bin/bash",
      image.reference,
      "-euo",
      "pipefail",
      "-c",
    ];
    return docker(["run", "--rm", "--network", "none", ...bash, script]);
  }

  it("fails with an explanation if OPENNEBULA_VERSION is missing", async () => {
    const built = await tryDocker(["build", context]);
    expect(built.code).not.to.equal(0);
    expect(built.stdout + built.stderr).to.contain("OPENNEBULA_VERSION is empty");
  });

  it("has the distribution's current fixes after a change of the base image, despite the cache", async function () {
    this.timeout(1_800_000);
    // Like a dated tag, this base image has a layer that no earlier build has seen.
    const [base, tag] = ["opennebula-test-base:dated", "opennebula-test:rebuilt"];
    const input = `FROM ${process.env["OPENNEBULA_TEST_BASE_IMAGE"] ?? "debian:12-slim"}\nRUN echo ${Date.now()} >/date`;
    await docker(["build", "--tag", base, "-"], input);
    const repository = await startRepository();
    try {
      const args = { ...getPackageBuildArgs(repository), BASE_IMAGE: base };
      await buildImage({ context, tag, args });
      const script = `apt-get update -qq -o APT::Update::Error-Mode=any; apt-get --simulate upgrade | sed -n '/^Inst /p'`;
      const run = ["run", "--rm", "--network", "host", "--user", "0", "--entrypoint", "bash", tag];
      expect(await docker([...run, "-euo", "pipefail", "-c", script])).to.equal("");
    } finally {
      await repository.stop();
      await tryDocker(["image", "rm", tag, base]);
    }
  });

  it("includes every shared library that its programs need", async () => {
    // If OpenNebula's packages depend on iproute2, its ATM plugin comes without libatm1, which Debian only recommends.
    const missing = await runInImage(`
      export LD_LIBRARY_PATH=/usr/share/one/guacd/lib
      files=$(find /usr /var/lib -xdev -type f ! -name q_atm.so \\( -perm -u=x -o -name '*.so*' \\))
      { xargs ldd <<<"$files" 2>/dev/null || true; } |
        awk '/^\\//{ file = $1 } /not found/{ print file, $0 }'`);
    expect(missing).to.equal("");
  });
});
