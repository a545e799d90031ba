import { delimiter } from "node:path";
import { expect } from "chai";
import { credentialsFor } from "../../../../../cli/lib/images/dockerCredentials";
import { scratchForEach } from "../../../../support/scratch";

describe("doctor, login to a registry", () => {
  const host = "registry.example.net";
  const folder = scratchForEach();
  const kept = (content: unknown): void => {
    folder.write("config.json", JSON.stringify(content));
  };
  const find = (registry = host): ReturnType<typeof credentialsFor> =>
    credentialsFor(registry, {
      DOCKER_CONFIG: folder.path,
      PATH: `${folder.path}${delimiter}${process.env["PATH"] ?? ""}`,
    });
  const encoded = (text: string): string => Buffer.from(text).toString("base64");

  it("is none without docker login", async () => {
    expect(await find()).to.equal(undefined);
    folder.write("config.json", "not JSON");
    expect(await find()).to.equal(undefined);
    kept({ auths: { "other.example.net": { auth: encoded("me:x") } } });
    expect(await find()).to.equal(undefined);
  });

  it("is read from Docker's own file, colons in the password and all", async () => {
    kept({ auths: { [host]: { auth: encoded("me:a:b") } } });
    expect(await find()).to.deep.equal({ username: "me", password: "a:b" });
  });

  it("is Docker Hub's under its first address", async () => {
    kept({ auths: { "https://index.docker.io/v1/": { auth: encoded("me:x") } } });
    expect(await find("docker.io")).to.deep.equal({ username: "me", password: "x" });
  });

  it("is asked of the helper that keeps it", async () => {
    const helper =
      '#!/bin/sh\nread -r host\necho "{\\"Username\\":\\"me\\",\\"Secret\\":\\"of $host\\"}"\n';
    folder.write("docker-credential-sample", helper, 0o755);
    for (const config of [{ credHelpers: { [host]: "sample" } }, { credsStore: "sample" }]) {
      kept(config);
      expect(await find()).to.deep.equal({ username: "me", password: `of ${host}` });
    }
    kept({ credsStore: "gone" });
    expect(await find()).to.equal(undefined);
  });
});
