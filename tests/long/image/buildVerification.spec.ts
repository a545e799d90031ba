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
  const disable = (file: string, script: string) => `sed -i '${script}' ${library}/${file}`;
  // Applies the list again without the drivers' guards, and prints their names.
  const unpatchDrivers = `ruby -r ${library}/changes/change -e '
    tree = Changes::Tree.new("${remotes}", "${remotes}/../changed", "")
    FileUtils.rm_r(tree.changed)
    changes = YAML.load_file("${library}/changes/list.yaml").reject { _1["targets"].to_s.include?("/usr/") && !_1["replaces"] }
    guards, others = changes.map { [Changes::Change.new(_1), _1] }.select { _1.first.needed?(tree) }
      .partition { |change, entry| change.kind == "guard" && (entry["by"] == "patch" || entry["replaces"]) }
    others.each { |change, _| change.apply(tree) }
    guards.each { |change, _| puts "removed #{change.name}" }'`;

  it("fails without each patch that is a guard", async function () {
    if (image.isStub) skipBecause(this, "the stub oned has no drivers");
    const { code, stdout, stderr } = await verifyAfter("startup", unpatchDrivers);
    const names = stdout.match(/(?<=^removed ).*/gm) ?? [];
    expect(names).to.have.length.above(20);
    expect(
      names.filter((name) => !stderr.includes(`the guard ${name} has no effect`)),
      stderr,
    ).to.deep.equal([]);
    expect(code).to.equal(1);
  });

  for (const [guards, damage] of Object.entries({
    "driver-loader vm-admission import-request": `${disableStage("admit")} && ${disableStage("check_import")}`,
    "vm-confinement onedrs-clusters": `${disable("confinement/driver.rb", "s/NAMING = .*/NAMING = []/")}
      ${disable("operations/driver.rb", "s/!optimized?(id)/false/")}`,
    "documents failures": `for file in undo/calls mysql/failures; do cp ${library}/raft/address_cache.so ${library}/$file.so; done`,
    "gates raft-relay monitoring-proxy fireedge_log": `${disable("edge/gate.sh", "/wait-for-body/d")}
      ${disable("raft/directory.rb", "s/peer.fingerprint == fingerprint/true/")}
      ${disable("monitoring/proxy.rb", "s/@settings.create_unsealed_decoder/:itself.to_proc/")}
      echo >${library}/runtime/fireedge_log.js`,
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
