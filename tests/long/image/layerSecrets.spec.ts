import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "chai";
import { docker, requireDocker } from "../../support/image/docker";
import { getTestImage } from "../../support/image/testImage";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";

// File names of private keys and passwords. Public keys and configuration files are allowed.
const secretName =
  /(^|\/)(one_auth|\w+_auth|one_key|fireedge_key|id_(rsa|ed25519|ecdsa)|ssh_host_\w+_key|one\.db)$/;

describe("image layers", () => {
  const directory = createTempDir();
  let layers: string[];

  before(async function () {
    await requireDocker(this);
    const { reference } = await getTestImage();
    await docker(["save", "-o", join(directory, "image.tar"), reference]);
    await runForOutput("tar", ["-xf", join(directory, "image.tar"), "-C", directory]);
    const manifest: unknown = JSON.parse(await readFile(join(directory, "manifest.json"), "utf8"));
    layers = (manifest as [{ Layers: string[] }])[0].Layers.map((layer) => join(directory, layer));
  });

  async function listFiles(layer: string): Promise<string[]> {
    const names = (await runForOutput("tar", ["-tf", layer])).split("\n");
    return names.filter((name) => name !== "" && !name.endsWith("/"));
  }

  it("contain no file that is named like a secret, even if a later layer deletes it", async () => {
    const names = (await Promise.all(layers.map(listFiles))).flat();
    expect(names.filter((name) => name.endsWith("usr/bin/tini"))).to.have.length(1);
    const secrets = names.filter((name) => secretName.test(name) && !name.includes("/remotes/"));
    expect(secrets).to.deep.equal([]);
  });

  it("contain no private key in configuration and data directories", async () => {
    const sensitiveDirectories =
      /^(\.\/)?(etc|root|home|run|tmp|var\/lib\/one|usr\/share\/opennebula-kubernetes)\//;
    const options = { seconds: 300 };
    for (const layer of layers) {
      const names = (await listFiles(layer)).filter((name) => sensitiveDirectories.test(name));
      if (names.length === 0) continue;
      const list = { ...options, input: names.join("\n") };
      const content = await runForOutput("tar", ["-xOf", layer, "-T", "-"], list);
      expect(content.includes("PRIVATE KEY-----"), layer).to.equal(false);
    }
  });
});
