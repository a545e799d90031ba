import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { runBundle } from "../../../../../cli/commands/airGapBundle/command";
import {
  listRequiredPlugins,
  listUsedImages,
} from "../../../../../cli/commands/airGapBundle/contents";
import { type CommandResult, toErrorResult } from "../../../../../cli/lib/pulumi/commandContext";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import {
  buildImageBuild,
  buildFrontEndStatefulSet,
  buildKubeObject,
  createDesiredState,
} from "../../../../support/cli/desiredState";
import { FakePulumiCli } from "../../../../support/cli/fakePulumiCli";
import { useTools } from "../../../../support/mocha/tools";
import { runCommand } from "../../../../support/util/runCommand";
import { useTempDir } from "../../../../support/util/tempDir";

const digest = `sha256:${"0123456789abcdef".repeat(4)}`;
const reference = `registry.example.net:5000/cloud/opennebula@${digest}`;
const containers = (image: string, more: JsonObject = {}): JsonObject => ({
  containers: [{ name: "oned", image, ...more }],
});

it("a bundle lists each image once, by tag", () => {
  const job = { jobTemplate: { spec: { template: { spec: containers(reference) } } } };
  const stack = {
    ...createDesiredState(
      buildFrontEndStatefulSet(containers(reference)),
      buildFrontEndStatefulSet(containers("docker.io/library/mariadb:11.4", { name: "server" })),
      buildFrontEndStatefulSet(containers("r:5000/one", { imagePullPolicy: "Never" })),
      buildKubeObject("CronJob", "one-backup", { spec: job }),
    ),
    images: [buildImageBuild("r:5000/one")],
  };
  const found = listUsedImages(stack).map(
    ({ name, setting, build, isLocal }) => [name, setting, build !== undefined, isLocal] as const,
  );
  expect(found).to.deep.equal([
    ["opennebula:0123456789ab", "image.reference", false, true],
    ["mariadb:11.4", "database.bundled.reference", false, true],
    ["one:latest", "image.reference", true, true],
  ]);
});

describe("the plugins of a project that depends on this package", () => {
  const scratch = useTempDir();
  const component = "node_modules/opennebula-kubernetes";
  const install = (directory: string, name: string, version: string) =>
    scratch.write(
      `${directory}/node_modules/@pulumi/${name}/package.json`,
      JSON.stringify({ version, pulumi: { resource: true } }),
    );

  beforeEach(() => {
    scratch.write(
      "package.json",
      '{"dependencies":{"opennebula-kubernetes":"*","@pulumi/tls":"*"}}',
    );
    scratch.write(
      `${component}/package.json`,
      '{"dependencies":{"@pulumi/random":"*","@pulumi/tls":"*"}}',
    );
    install(".", "tls", "5.0.0");
    install(component, "random", "4.0.0");
  });

  it("include each of the component's providers once", () => {
    expect(listRequiredPlugins(scratch.path)).to.deep.equal([
      { name: "random", version: "4.0.0" },
      { name: "tls", version: "5.0.0" },
    ]);
  });

  it("can't have two versions of a provider", () => {
    install(component, "tls", "5.1.0");
    expect(() => listRequiredPlugins(scratch.path))
      .to.throw()
      .with.property("code", "PluginVersionConflict");
  });
});

describe("bundle, with a stub for Docker", () => {
  useTools("bash");
  const scratch = useTempDir();
  const docker = `case $1 in
save) echo layers; exit "\${BROKEN:-0}" ;;
image) echo "linux/arm64" ;;
pull) echo "Digest: ${digest}" ;;
esac
echo "$@" >>"$CALLS"`;

  beforeEach(() => {
    const tools = {
      docker,
      git: `printf 'package.json\\0gone\\0'`,
      pulumi: `echo "$@" >>"$CALLS"`,
    };
    for (const [name, script] of Object.entries(tools)) {
      scratch.write(`bin/${name}`, `#!/bin/sh\n${script}\n`, 0o755);
    }
    scratch.write("bin/pulumi-language-nodejs", "", 0o755);
    scratch.write("bin/pulumi-resource-random", "", 0o755);
    scratch.write("Pulumi.yaml", "name: sample\nruntime: nodejs\n");
    scratch.write("package.json", '{"dependencies":{"@pulumi/random":"^4","croner":"^1"}}');
    const provider = { version: "4.1.0", pulumi: { resource: true } };
    scratch.write("node_modules/@pulumi/random/package.json", JSON.stringify(provider));
    scratch.write("node_modules/croner/package.json", "{}");
    scratch.write("node_modules/pulumi/package.json", '{"version":"3.9.0"}');
    process.env["PATH"] = `${scratch.resolve("bin")}:${process.env["PATH"] ?? ""}`;
    Object.assign(process.env, { CALLS: scratch.resolve("calls"), HOME: scratch.resolve("home") });
  });

  function write(): Promise<CommandResult> {
    const place = { cwd: scratch.path, env: process.env };
    const rehearse = () =>
      Promise.resolve(createDesiredState(buildFrontEndStatefulSet(containers("r:5000/one:7.4.0"))));
    const tools = {
      execOptions: place,
      pulumi: new FakePulumiCli(),
      evaluate: rehearse,
      log: () => undefined,
    };
    return runBundle([], tools).catch(toErrorResult);
  }

  it("writes a bundle that `install` unpacks, and rejects a corrupted one", async () => {
    expect((await write()).text).to.contain("Wrote the bundle to ");
    expect(readFileSync(scratch.resolve("bundle/dev/contents"), "utf8")).to.match(
      /^stack dev\nplatform .+\nplugin random 4\.1\.0\nimage one:7\.4\.0 image\.reference linux\/arm64\n$/,
    );
    const install = (project: string): ReturnType<typeof runCommand> =>
      runCommand("bash", [
        scratch.resolve("bundle/dev/install"),
        "registry",
        scratch.resolve(project),
      ]);
    const { code, stdout, stderr } = await install("new/project");
    expect(code, stderr).to.equal(0);
    expect(stdout).to.contain(`image.reference: registry/one@${digest}`);
    expect(readdirSync(scratch.resolve("new/project"))).to.deep.equal([
      "node_modules",
      "package.json",
    ]);
    expect(readdirSync(scratch.resolve("home/.pulumi/versions/3.9.0/bin"))).to.include("pulumi");
    expect(readFileSync(scratch.resolve("calls"), "utf8"))
      .to.contain(
        "push --quiet registry/one:7.4.0\npull --platform linux/arm64 registry/one:7.4.0\n",
      )
      .and.contain("plugin install resource random 4.1.0 --file plugin-random.tar.gz\n");

    scratch.write("bundle/dev/one-7.4.0.tar.gz", "other");
    expect((await install("other")).stderr).to.contain("checksum mismatch");
  });

  it("keeps the previous bundle if writing a new one fails", async () => {
    await write();
    process.env["BROKEN"] = "3";
    expect(await write()).to.deep.equal({
      code: 1,
      text: "docker save failed: exit code 3\n",
    });
    expect(readdirSync(scratch.resolve("bundle"))).to.deep.equal(["dev"]);
    expect(existsSync(scratch.resolve("bundle/dev/SHA256SUMS"))).to.equal(true);
    scratch.write("bundle/dev/notes", "");
    expect(await write()).to.have.property("code", 2);
  });
});
