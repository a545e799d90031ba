import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { bundle } from "../../../../../cli/commands/bundle/command";
import { usedImages } from "../../../../../cli/commands/bundle/images";
import { type Answer, failureAnswer } from "../../../../../cli/lib/pulumi/commandContext";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { runCommand } from "../../../../support/command";
import { buildOf, frontEndOf, objectOf, stackOf } from "../../../../support/declaredStack";
import { PulumiStub } from "../../../../support/pulumiStub";
import { scratchForEach } from "../../../../support/scratch";

const digest = `sha256:${"0123456789abcdef".repeat(4)}`;
const reference = `registry.example.net:5000/cloud/opennebula@${digest}`;
const containers = (image: string, more: JsonObject = {}): JsonObject => ({
  containers: [{ name: "oned", image, ...more }],
});

it("a bundle has each image once, however pods name it", () => {
  const job = { jobTemplate: { spec: { template: { spec: containers(reference) } } } };
  const stack = {
    ...stackOf(
      frontEndOf(containers(reference)),
      frontEndOf(containers("docker.io/library/mariadb:11.4", { name: "server" })),
      frontEndOf(containers("r:5000/one", { imagePullPolicy: "Never" })),
      objectOf("CronJob", "one-backup", { spec: job }),
    ),
    images: [buildOf("r:5000/one")],
  };
  const found = usedImages(stack).map(
    ({ name, setting, build, isLocal }) => [name, setting, build !== undefined, isLocal] as const,
  );
  expect(found).to.deep.equal([
    ["opennebula:0123456789ab", "image.reference", false, false],
    ["mariadb:11.4", "database.bundled.reference", false, false],
    ["one:latest", "image.reference", true, true],
  ]);
});

describe("npm run bundle, with a stand-in for Docker", () => {
  const folder = scratchForEach();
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
      folder.write(`bin/${name}`, `#!/bin/sh\n${script}\n`, 0o755);
    }
    folder.write("bin/pulumi-language-nodejs", "", 0o755);
    folder.write("bin/pulumi-resource-random", "", 0o755);
    folder.write("Pulumi.yaml", "name: sample\nruntime: nodejs\n");
    folder.write("package.json", '{"dependencies":{"@pulumi/random":"^4","croner":"^1"}}');
    const provider = { version: "4.1.0", pulumi: { resource: true } };
    folder.write("node_modules/@pulumi/random/package.json", JSON.stringify(provider));
    folder.write("node_modules/croner/package.json", "{}");
    folder.write("node_modules/pulumi/package.json", '{"version":"3.9.0"}');
    process.env["PATH"] = `${folder.at("bin")}:${process.env["PATH"] ?? ""}`;
    Object.assign(process.env, { CALLS: folder.at("calls"), HOME: folder.at("home") });
  });

  function write(): Promise<Answer> {
    const place = { folder: folder.path, env: process.env };
    const rehearse = () => Promise.resolve(stackOf(frontEndOf(containers("r:5000/one:7.4.0"))));
    const tools = { place, pulumi: new PulumiStub(), rehearse, say: () => undefined };
    return bundle([], tools).catch(failureAnswer);
  }

  it("writes what `install` takes apart on the other side, unless a byte has changed", async () => {
    expect((await write()).text).to.contain("bundle/dev is complete");
    expect(readFileSync(folder.at("bundle/dev/contents"), "utf8")).to.match(
      /^stack dev\nplatform .+\nplugin random 4\.1\.0\nimage one:7\.4\.0 image\.reference linux\/arm64\n$/,
    );
    const install = (project: string): ReturnType<typeof runCommand> =>
      runCommand("bash", [folder.at("bundle/dev/install"), "registry", folder.at(project)]);
    const { code, stdout, stderr } = await install("new/project");
    expect(code, stderr).to.equal(0);
    expect(stdout).to.contain(`image.reference: registry/one@${digest}`);
    expect(readdirSync(folder.at("new/project"))).to.deep.equal(["node_modules", "package.json"]);
    expect(readdirSync(folder.at("home/.pulumi/versions/3.9.0/bin"))).to.include("pulumi");
    expect(readFileSync(folder.at("calls"), "utf8"))
      .to.contain(
        "push --quiet registry/one:7.4.0\npull --platform linux/arm64 registry/one:7.4.0\n",
      )
      .and.contain("plugin install resource random 4.1.0 --file plugin-random.tar.gz\n");

    folder.write("bundle/dev/one-7.4.0.tar.gz", "other");
    expect((await install("other")).stderr).to.contain("the bundle isn't as it was written");
  });

  it("leaves the bundle that was there if it can't make a new one, and says why", async () => {
    await write();
    process.env["BROKEN"] = "3";
    expect(await write()).to.deep.equal({
      code: 1,
      text: "docker save fails: exit code 3\n",
    });
    expect(readdirSync(folder.at("bundle"))).to.deep.equal(["dev"]);
    expect(existsSync(folder.at("bundle/dev/SHA256SUMS"))).to.equal(true);
    folder.write("bundle/dev/notes", "");
    expect(await write()).to.have.property("code", 2);
  });
});
