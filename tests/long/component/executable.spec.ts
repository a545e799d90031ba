import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb";
import { expect } from "chai";
import { ComponentPlugin } from "../../../cli/lib/evaluate/monitor/componentPlugin";
import { MockMonitor } from "../../../cli/lib/evaluate/monitor/mockMonitor";
import { toStruct } from "../../../cli/lib/evaluate/monitor/protoStruct";
import { serveMonitor } from "../../../cli/lib/evaluate/monitor/server";
import type { JsonObject } from "../../../cli/lib/util/json";
import { componentType } from "../../../components/util";
import { pack, writeExecutable } from "../../../scripts/release/pluginExecutable";
import { pluginSchema } from "../../support/pluginSchema";
import { projectFolder } from "../../support/projectFiles";
import { siteOf } from "../../support/resources";
import { minimal } from "../../support/scenarios";

describe("the executable of this platform", function () {
  this.timeout(300_000);
  let folder: string;
  let file: string;

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "executable-"));
    const written = join(folder, "written");
    writeExecutable(written);
    // As Pulumi installs it: from the archive, into another folder.
    const archive = pack(written, folder);
    expect(archive).to.match(/-v\d+\.\d+\.\d+-(linux|darwin|windows)-(amd64|arm64)\.tar\.gz$/);
    expect(spawnSync("tar", ["-xzf", archive, "-C", folder]).status).to.equal(0);
    rmSync(written, { recursive: true });
    file = join(folder, "pulumi-resource-opennebula-kubernetes");
  });

  after(() => {
    rmSync(folder, { recursive: true, force: true });
  });

  it("has the schema", async () => {
    const schema = readFileSync(join(projectFolder, "schema.json"), "utf8");
    expect(await pluginSchema(file, [], folder)).to.equal(schema);
  });

  it("makes a front-end with an image that it builds from its own files", async () => {
    const monitor = new MockMonitor(siteOf({ cwd: folder }));
    const service = await serveMonitor(monitor);
    const plugin = new ComponentPlugin(monitor.context, () => Promise.resolve(service.address), [
      file,
    ]);
    const args = { ...minimal, image: { build: { registry: "registry.example.net" } } };
    const inputs = JSON.parse(JSON.stringify(args)) as JsonObject;
    const message = new RegisterResourceRequest().setType(componentType).setName("one");
    try {
      await plugin.construct(message.setObject(toStruct(inputs)));
    } finally {
      plugin.stop();
      service.close();
    }
    const made = [...monitor.registrations.values()];
    expect(made.map(({ type }) => type)).to.include("kubernetes:apps/v1:StatefulSet");
    const image = made.find(({ type }) => type === "docker:index/image:Image");
    expect(JSON.stringify(image?.inputs)).to.match(/"context":"[^"]*docker-[0-9a-f]{16}"/);
  });
});
