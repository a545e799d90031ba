import { readFileSync } from "node:fs";
import { expect } from "chai";
import {
  type ImageBuild,
  imageBuilds,
} from "../../../../../../cli/lib/evaluate/resources/imageBuilds";
import type { Registration } from "../../../../../../cli/lib/evaluate/resources/resource";
import { marked, placeholder } from "../../../../../../cli/lib/evaluate/resources/secrets";
import { buildImage } from "../../../../../../cli/lib/images/build";
import { Shell } from "../../../../../../cli/lib/pulumi/cli/subprocess";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { registrationOf } from "../../../../../support/resources";
import { scratchForEach } from "../../../../../support/scratch";

const image = (type: string) => (inputs: JsonObject) => registrationOf(type, "i", { inputs });
const classic = image("docker:index/image:Image");
const buildkit = image("docker-build:index:Image");

describe("the images that a deployment builds", () => {
  const folder = scratchForEach();

  function builds(...resources: Registration[]): ImageBuild[] {
    for (const name of ["docker", "stack"]) folder.write(`${name}/file`);
    return imageBuilds(resources, folder.at("stack"), folder.path);
  }

  it("are those of both providers, by name, and no other resource", () => {
    const found = builds(
      buildkit({ tags: ["b"] }),
      classic({ imageName: "a" }),
      image("docker:index/remoteImage:RemoteImage")({ name: "c" }),
    );
    expect(found.map(({ name }) => name)).to.deep.equal(["a", "b"]);
  });

  const build = { context: "docker", registry: "registry.example.net", push: true };

  it("have what Docker's provider is told", () => {
    const told = { dockerfile: "../docker/Dockerfile", platform: "linux/arm64", network: "host" };
    const inputs = {
      imageName: "a",
      build: { ...told, context: "../docker", args: { Z: "1", A: true } },
      registry: { server: "registry.example.net" },
    };
    const expected = { ...build, ...told, name: "a", args: { A: "true", Z: "1" } };
    expect(builds(classic(inputs))).to.deep.equal([expected]);
    expect(builds(classic({ imageName: "a", skipPush: true }))[0]?.push).to.equal(false);
  });

  it("have what BuildKit's provider is told", () => {
    const inputs = {
      tags: ["a", "b"],
      platforms: ["linux/amd64", "linux/arm64"],
      push: true,
      context: { location: "../docker" },
      dockerfile: { location: "file" },
      buildArgs: { A: "1" },
      network: "none",
      registries: [{ address: "registry.example.net" }],
    };
    const told = { dockerfile: "file", platform: "linux/amd64, linux/arm64", network: "none" };
    const expected = { ...build, ...told, name: "a", args: { A: "1" } };
    expect(builds(buildkit(inputs))).to.deep.equal([expected]);
  });

  it("keep a context that is no folder as it is written", () => {
    const context = "https://git.example.net/images.git#main";
    expect(builds(classic({ imageName: "a", build: { context } }))[0]?.context).to.equal(context);
    expect(builds(classic({ imageName: "a" }))[0]?.context).to.equal("stack");
  });

  it("show no secret among their arguments", () => {
    const args = { TOKEN: marked("canary"), ARCH: "amd64" };
    const [found] = builds(classic({ imageName: "a", build: { args } }));
    expect(found?.args).to.deep.equal({ ARCH: "amd64", TOKEN: "[secret]" });
    expect(JSON.stringify(found)).not.to.contain("canary");
  });

  it("are built with their secret arguments in Docker's environment", async () => {
    const args = { https_proxy: marked("canary"), TOKEN: marked(placeholder("token")) };
    folder.write("bin/docker", '#!/bin/sh\necho "$* $https_proxy $TOKEN" >called\n', 0o755);
    const shell = new Shell({ folder: folder.path, env: { PATH: folder.at("bin"), TOKEN: "own" } });
    for (const build of builds(classic({ imageName: "a", build: { args } }))) {
      await buildImage(build, shell, () => undefined);
    }
    expect(readFileSync(folder.at("called"), "utf8")).to.equal(
      "build --tag a --build-arg TOKEN --build-arg https_proxy stack canary own\n",
    );
  });
});
