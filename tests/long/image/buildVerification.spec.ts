import { join } from "node:path";
import { expect } from "chai";
import { useTestImage } from "../../image/support/suiteHooks";
import { tryDocker } from "../../support/image/docker";
import { skipBecause } from "../../support/mocha/skip";
import { projectRoot } from "../../support/projectFiles";
import type { CommandResult } from "../../support/util/runCommand";

const remotes = "/usr/share/opennebula-kubernetes/remotes";
const library = "/usr/local/lib/opennebula-kubernetes";
const changeLvmDriver = `sed -i s/conv=sparse/oflag=direct/ ${remotes}/tm/lib/lvm.rb`;
const waive = (names: string) => `export OPENNEBULA_WAIVED_PATCHES="${names}"`;

describe("image build verification", () => {
  const image = useTestImage();

  /** Runs a verification stage in the image, after the `damage` script has broken it. */
  function verifyAfter(stage: string, damage: string): Promise<CommandResult> {
    const mount = ["-v", `${join(projectRoot, "docker", "verify")}:/source:ro`];
    const script = `cp -r /source /verify && ${damage} && bash /verify/${stage}`;
    const bash = ["--user", "0", "--entrypoint", "/bin/bash", image.reference, "-c", script];
    return tryDocker(["run", "--rm", "--network", "none", ...mount, ...bash]);
  }

  for (const [part, stage, damage, message] of [
    [
      "a file of a gem",
      "packages",
      // A build from source may take its gems from Debian.
      "rm /usr/share/one/gems/gems/json-*/lib/json/ext/generator/state.rb || find /usr -name augeas.rb -delete",
      /json\/ext\/generator\/state|augeas/,
    ],
    ["a command", "packages", "rm /usr/bin/qemu-img", /the command qemu-img is missing/],
    ["a service", "packages", "rm -r /usr/lib/one/onegate", /onegate-server\.rb is missing/],
    [
      "a module of FireEdge",
      "startup",
      "rm -r /usr/lib/one/fireedge/node_modules/winston",
      /Cannot find module 'winston'/,
    ],
    ...["oneflow", "onegate", "onehem"].map(
      (name) =>
        [
          `a working ${name}`,
          "startup",
          `sed -i '1a raise "damaged"' /usr/lib/one/${name}/${name}-server.rb`,
          new RegExp(`damaged.*${name} doesn't start`, "s"),
        ] as const,
    ),
    ["a driver that oned needs", "startup", `rm -r ${remotes}/scheduler`, /oned doesn't start/],
    [
      "a line that a patch changes, in any release",
      "startup",
      `${changeLvmDriver} && echo 7.4.99 >${remotes}/VERSION && ${waive("lvm-write")}`,
      /lvm-write-zeros doesn't match tm\/lib\/lvm\.rb.*"lvm-write-zeros" to image\.build\.waivedPatches/,
    ],
    [
      "a line that a patch of a program changes",
      "startup",
      `echo >/usr/lib/one/onegate/onegate-server.rb && LIBRARY=${library} bash -c '. $LIBRARY/configuration/patches.sh && patch_programs' >${remotes}/../mismatches`,
      /onegate-rewind doesn't match onegate\/onegate-server\.rb/,
    ],
    [
      "a line that the monitoring agent needs, even if its patch is waived",
      "startup",
      `sed -i /^STDIN=/d ${remotes}/im/run_monitord_client && ${waive("monitoring-key")}`,
      /monitoring-key doesn't match/,
    ],
    [
      "valid syntax in a patched file",
      "startup",
      `echo end >>${remotes}/im/lib/monitord_client.rb`,
      /breaks im\/lib\/monitord_client\.rb/,
    ],
  ] as const) {
    it(`fails without ${part}`, async () => {
      const { code, stderr } = await verifyAfter(stage, damage);
      expect(stderr).to.match(message).and.contain("verify: ERROR");
      expect(code).to.equal(1);
    });
  }

  it("fails for a preloaded library that it doesn't verify", async () => {
    const { code, stderr } = await verifyAfter("startup", `touch ${library}/raft/new.so`);
    expect(stderr).to.match(/verify: ERROR: the image has the libraries .*raft\/new\.so/);
    expect(code).to.equal(1);
  });

  for (const [file, message] of [
    ["raft/election_timer.so", "election_timer.so doesn't start an election"],
    ["raft/address_cache.so", "address_cache.so doesn't resolve names"],
    ["mysql/failures.so", "failures.so doesn't replace mysql_errno"],
  ] as const) {
    it(`fails if ${file} has no effect`, async function () {
      if (image.isStub) skipBecause(this, "the stub oned is a script");
      const damage = `cp ${library}/sqlite/changes.so ${library}/${file}`;
      const { code, stderr } = await verifyAfter("startup", damage);
      expect(stderr).to.contain(message).and.contain("verify: ERROR");
      expect(code).to.equal(1);
    });
  }

  it("fails if FireEdge would connect to a host's VNC port directly", async function () {
    if (image.isStub) skipBecause(this, "the stub FireEdge has no consoles");
    const damage = `sed -i '/^  replaceConsoleServer/d' ${library}/fireedge/guard.js`;
    const { code, stderr } = await verifyAfter("startup", damage);
    expect(stderr).to.contain("verify: ERROR: fireedge/guard.js doesn't take effect");
    expect(code).to.equal(1);
  });

  it("only warns if a waived patch, or one that removes a wait, doesn't match", async () => {
    const damage = `${changeLvmDriver} && sed -i /^sleep/d ${remotes}/vmm/kvm/shutdown && ${waive("kvm-save lvm-write-zeros")}`;
    const { code, stdout, stderr } = await verifyAfter("startup", damage);
    expect(code, stderr).to.equal(0);
    expect(stdout).to.contain("WARNING: the patch lvm-write-zeros doesn't match");
    expect(stdout).to.contain("WARNING: the patch kvm-shutdown-wait doesn't match");
  });
});
