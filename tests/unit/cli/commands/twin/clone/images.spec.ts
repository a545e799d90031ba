import { existsSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { provideImages } from "../../../../../../cli/commands/twin/clone/images";
import type { Subject } from "../../../../../../cli/commands/twin/context";
import { Api } from "../../../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { buildOf } from "../../../../../support/declaredStack";
import { kubeconfigOf } from "../../../../../support/operation";
import { RegistryStub } from "../../../../../support/registryStub";
import { scratchForEach } from "../../../../../support/scratch";

describe("the image that a copy needs", () => {
  const folder = scratchForEach();
  const registry = new RegistryStub();
  let host = "";

  before(async () => {
    host = await registry.start();
  });
  after(() => {
    registry.stop();
  });

  /** What Docker is told for a front-end with this image. */
  async function docker(image: string): Promise<string> {
    folder.write("bin/docker", `#!/bin/sh\necho "$1 $2 $3 $4" >>"${folder.at("calls")}"\n`, 0o755);
    const env = { ...process.env, PATH: `${folder.at("bin")}:${process.env["PATH"] ?? ""}` };
    const release = { version: "7.4.0", image };
    const subject: Subject = {
      ...{ name: "one", namespace: "one", args: {}, verification: {} },
      ...{ running: release, declared: release },
    };
    const images = [buildOf(image), buildOf(`${host}/another:1`)];
    const stack = { provider: {}, resources: [], images };
    const place = { folder: folder.path, env };
    const user = { say: () => undefined, signal: new AbortController().signal };
    // A registry brings the image to the cluster, so nobody asks this one.
    const kubeconfig = JSON.parse(kubeconfigOf("https://127.0.0.1:1")) as JsonObject;
    const login = { kubeconfig, context: "sample", server: "https://127.0.0.1:1" };
    const cluster = { api: await Api.open(login), login };
    await provideImages(stack, [subject], place, user, cluster);
    return existsSync(folder.at("calls")) ? readFileSync(folder.at("calls"), "utf8") : "";
  }

  it("is built and pushed as `up` would, unless the registry has it", async () => {
    registry.images.push("known");
    expect(await docker(`${host}/one:known`)).to.equal("");
    expect(await docker(`${host}/one:new`)).to.equal(
      `build --tag ${host}/one:new .\npush --quiet ${host}/one:new \n`,
    );
  });
});
