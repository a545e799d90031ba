import { join } from "node:path";
import { expect } from "chai";
import { useTestImage } from "../../image/support/suiteHooks";
import { skipBecause } from "../../support/mocha/skip";
import { projectRoot } from "../../support/projectFiles";
import { runCommand } from "../../support/util/runCommand";

// The drivers put /usr/bin first in PATH, which would hide the stubs that simulate the hosts.
const script = `export REMOTES=/var/lib/one/remotes
  mkdir -p $REMOTES /run/one /dev/vg-one-0 /var/lock/one
  cp -a /usr/share/opennebula-kubernetes/{remotes,changed}/. $REMOTES
  sed -i '/^export PATH=/d' /usr/lib/one/sh/scripts_common.sh $REMOTES/scripts_common.sh
  STUB_VOLUMES=1 ruby /fixtures/packaged.rb`;

describe("OpenNebula's patched transfer and KVM drivers", () => {
  const image = useTestImage();

  it("keep the last good copy when they are interrupted or repeated", async function () {
    if (image.isStub) skipBecause(this, "it needs OPENNEBULA_TEST_REPOSITORY");
    this.timeout(1_200_000);
    const fixtures = `${join(projectRoot, "tests/fixtures/drivers")}:/fixtures:ro`;
    const options = ["--rm", "--network=none", "--user=0", "--entrypoint=tini", "-v", fixtures];
    const { stdout, stderr } = await runCommand(
      "docker",
      ["run", ...options, image.reference, "--", "bash", "-ec", script],
      { seconds: 1100 },
    );
    expect(stdout, stdout + stderr).to.contain(" 0 failures, 0 errors, 0 skips");
  });
});
