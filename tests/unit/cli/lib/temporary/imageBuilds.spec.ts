import { existsSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { KubeApi } from "../../../../../cli/lib/kubernetes/client";
import { ensureImages } from "../../../../../cli/lib/temporary/imageBuilds";
import type { InterruptibleSession } from "../../../../../cli/lib/temporary/interrupts";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { buildKubeconfig } from "../../../../support/cli/cliHarness";
import { buildImageBuild } from "../../../../support/cli/desiredState";
import { FakeRegistry } from "../../../../support/servers/fakeRegistry";
import { useTempDir } from "../../../../support/util/tempDir";

describe("ensureImages", () => {
  const scratch = useTempDir();
  const registry = new FakeRegistry();
  let host = "";

  before(async () => {
    host = await registry.start();
  });
  after(() => {
    registry.stop();
  });

  /** Returns the Docker commands that were run for a front-end with this image. */
  async function recordDockerCalls(image: string): Promise<string> {
    scratch.write(
      "bin/docker",
      `#!/bin/sh\necho "$1 $2 $3 $4" >>"${scratch.resolve("calls")}"\n`,
      0o755,
    );
    const env = { ...process.env, PATH: `${scratch.resolve("bin")}:${process.env["PATH"] ?? ""}` };
    const images = [buildImageBuild(image), buildImageBuild(`${host}/another:1`)];
    const session: InterruptibleSession = {
      log: () => undefined,
      signal: new AbortController().signal,
    };
    // The image is pulled from a registry, so this cluster is never contacted.
    const kubeconfig = JSON.parse(buildKubeconfig("https://127.0.0.1:1")) as JsonObject;
    const login = { kubeconfig, context: "sample", server: "https://127.0.0.1:1" };
    const cluster = { api: await KubeApi.open(login), login };
    await ensureImages(images, [image], { cwd: scratch.path, env }, session, cluster);
    return existsSync(scratch.resolve("calls"))
      ? readFileSync(scratch.resolve("calls"), "utf8")
      : "";
  }

  it("builds and pushes an image only if the registry lacks it", async () => {
    registry.images.push("known");
    expect(await recordDockerCalls(`${host}/one:known`)).to.equal("");
    expect(await recordDockerCalls(`${host}/one:new`)).to.equal(
      `build --tag ${host}/one:new .\npush --quiet ${host}/one:new \n`,
    );
  });
});
