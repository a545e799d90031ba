import { join } from "node:path";
import { expect } from "chai";
import { useTestImage } from "../../image/support/suiteHooks";
import { tryDocker } from "../../support/image/docker";
import { skipBecause } from "../../support/mocha/skip";
import { projectRoot } from "../../support/projectFiles";
import type { CommandResult } from "../../support/util/runCommand";

const remotes = "/usr/share/opennebula-kubernetes/remotes";
const library = "/usr/local/lib/opennebula-kubernetes";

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

  const disableStage = (name: string) =>
    `sed -i '/=> %i/s/ ${name}//' ${library}/drivers/pipeline.rb`;
  const restoreDriver = (name: string) => `rm ${remotes}/../changed/${name}`;

  for (const [guards, damage] of Object.entries({
    "vm-admission import-request": `${disableStage("admit")} && ${disableStage("check_import")}`,
    "vm-confinement": `sed -i 's/NAMING = .*/NAMING = []/' ${library}/confinement/driver.rb`,
    "import-download": restoreDriver("datastore/downloader.sh"),
    "import-conversion": restoreDriver("datastore/fs/cp"),
    "backup-seal": disableStage("seal_secrets"),
    "login-limit": `sed -i 's/ OpenNebula::LoginLimit,//' ${library}/drivers/loader.rb`,
    fireedge: `sed -i '/^  replaceConsoleServer/d' ${library}/fireedge/guard.js`,
    "oneflow onegate": `sed -i '/prepend(One.*::\\(Templates\\|Limits\\)/d' ${library}/one{flow,gate}/server.rb`,
    "secrets network-access restricted-attributes": `echo >${library}/runtime/secrets.rb
      sed -i '/NET_ACL/d; s/ RECOVERY / /' ${library}/configuration/settings.sh`,
  })) {
    it(`fails without ${guards}, despite a waiver`, async function () {
      if (image.isStub) skipBecause(this, "the stub oned has no drivers");
      const waiver = `export OPENNEBULA_WAIVED_PATCHES="${guards}"`;
      const { code, stderr } = await verifyAfter("startup", `${damage} && ${waiver}`);
      for (const name of guards.split(" ")) expect(stderr).to.contain(`the guard ${name} `);
      expect(code).to.equal(1);
    });
  }
});
