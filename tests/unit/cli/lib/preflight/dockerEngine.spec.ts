import { expect } from "chai";
import { askDocker } from "../../../../../cli/lib/preflight/dockerEngine";
import { about, findingLines } from "../../../../../cli/lib/preflight/result";
import { buildOf } from "../../../../support/declaredStack";
import { scratchForEach } from "../../../../support/scratch";

const build = buildOf("localhost:5000/opennebula:7.4.0");

describe("doctor, Docker", () => {
  const folder = scratchForEach();
  beforeEach(() => {
    process.env["PATH"] = folder.path;
    delete process.env["DOCKER_HOST"];
  });

  /** What is found with a client like this; "" is none. */
  async function look(script = ""): Promise<[line: string, insecure: readonly string[]]> {
    if (script !== "") folder.write("docker", `#!/bin/sh\n${script}\n`, 0o755);
    const { finding, insecure } = await askDocker([build]);
    return [findingLines(about("Docker", finding)), insecure];
  }

  it("isn't asked where no image is built", async () => {
    const { finding } = await askDocker([]);
    expect(findingLines(about("Docker", finding))).to.equal(
      "ok       Docker: isn't needed: the stack builds no image.\n",
    );
  });

  it("tells version and platform, and which registries it trusts without TLS", async () => {
    const [line, insecure] = await look(`case $1 in
version) echo '{"Version":"28.1","Os":"linux","Arch":"arm64"}' ;;
info) echo '{"RegistryConfig":{"IndexConfigs":{"docker.io":{"Secure":true},"r:5000":{"Secure":false}}}}' ;;
esac`);
    expect(line).to.equal("ok       Docker: engine 28.1 for linux/arm64.\n");
    expect(insecure).to.deep.equal(["r:5000"]);
  });

  it("is asked where Pulumi's provider looks, which doesn't read contexts", async () => {
    const engine = `case "$1 $DOCKER_HOST" in
"version unix:///other.sock" | "version ") echo '{"Version":"28.1","Os":"linux","Arch":"arm64"}' ;;
"context ") echo '{"Host":"unix:///other.sock"}' ;;
"info unix:///other.sock") echo '{}' ;;
*) echo "No daemon at $DOCKER_HOST." >&2; exit 1 ;;
esac`;
    expect((await look(engine))[0]).to.match(
      /^fails .*doesn't read Docker's contexts; run export DOCKER_HOST=unix:\/\/\/other\.sock\.$/m,
    );
    process.env["DOCKER_HOST"] = "unix:///other.sock";
    expect((await look(engine))[0]).to.match(/^ok .*engine 28\.1/);
    process.env["DOCKER_HOST"] = "unix:///gone.sock";
    expect((await look(engine))[0]).to.match(/^fails .*No daemon at unix:\/\/\/gone\.sock\)/);
  });

  for (const [title, script, line] of [
    ["a command", "", /^fails .*no docker command on PATH, and this stack builds/],
    [
      "an engine, with the client's reason",
      "echo 'No daemon.' >&2; exit 1",
      /^fails .*\(No daemon\)/,
    ],
    [
      "an engine of which the client says something",
      "echo null",
      /^fails .*no Docker engine answers/,
    ],
  ] as const) {
    it(`fails without ${title}`, async () => {
      expect((await look(script))[0]).to.match(line);
    });
  }
});
