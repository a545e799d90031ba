import { join } from "node:path";
import { expect } from "chai";
import { useTestImage } from "../../image/support/suiteHooks";
import { docker, tryDocker } from "../../support/image/docker";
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
