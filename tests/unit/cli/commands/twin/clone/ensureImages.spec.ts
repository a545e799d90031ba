import { existsSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { ensureCloneImages } from "../../../../../../cli/commands/twin/clone/ensureImages";
import type { InterruptibleSession } from "../../../../../../cli/commands/twin/interrupt";
import type { UpgradeTarget } from "../../../../../../cli/commands/twin/upgradeTargets";
import { KubeApi } from "../../../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { buildOf } from "../../../../../support/declaredStack";
import { kubeconfigOf } from "../../../../../support/operation";
import { RegistryStub } from "../../../../../support/registryStub";
import { scratchForEach } from "../../../../../support/scratch";

describe("ensureCloneImages", () => {
  const scratch = scratchForEach();
  const registry = new RegistryStub();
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
      `#!/bin/sh\necho "$1 $2 $3 $4" >>"${scratch.at("calls")}"\n`,
      0o755,
    );
    const env = { ...process.env, PATH: `${scratch.at("bin")}:${process.env["PATH"] ?? ""}` };
    const release = { version: "7.4.0", image };
    const target: UpgradeTarget = {
      name: "one",
      namespace: "one",
      args: {},
      verification: {},
      running: release,
      declared: release,
    };
    const images = [buildOf(image), buildOf(`${host}/another:1`)];
    const stack = { provider: {}, resources: [], images };
    const session: InterruptibleSession = {
      log: () => undefined,
      signal: new AbortController().signal,
    };
    // The image is pulled from a registry, so this cluster is never contacted.
    const kubeconfig = JSON.parse(kubeconfigOf("https://127.0.0.1:1")) as JsonObject;
    const login = { kubeconfig, context: "sample", server: "https://127.0.0.1:1" };
    const cluster = { api: await KubeApi.open(login), login };
    await ensureCloneImages(stack, [target], { cwd: scratch.path, env }, session, cluster);
    return existsSync(scratch.at("calls")) ? readFileSync(scratch.at("calls"), "utf8") : "";
  }

  it("builds and pushes an image only if the registry lacks it", async () => {
    registry.images.push("known");
    expect(await recordDockerCalls(`${host}/one:known`)).to.equal("");
    expect(await recordDockerCalls(`${host}/one:new`)).to.equal(
      `build --tag ${host}/one:new .\npush --quiet ${host}/one:new \n`,
    );
  });
});
