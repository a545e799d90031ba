import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { packageRoot } from "../../../components/util";
import * as library from "../../../index";
import schema from "../../../schema.json";

const folder = join(packageRoot(), "components");
const sources = readdirSync(folder, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".ts"))
  .map((file) => ({ file, text: readFileSync(join(folder, file), "utf8") }));

describe("library", () => {
  it("has one component and the words of its arguments, and nothing else at run time", () => {
    expect(library).to.have.all.keys(
      ...["OpenNebula", "ServiceType", "TrafficPolicy", "PullPolicy", "SettingAction"],
      ...["AccessMode", "FailurePolicy", "FederationMode", "ServiceLayout"],
      ...["LdapEncryption", "LoginDriver", "SamlMappingMode", "KeyAlgorithm"],
    );
    expect(library.OpenNebula.prototype).to.be.instanceOf(pulumi.ComponentResource);
  });

  it("has every type of its arguments and outputs but Kubernetes' own", () => {
    const all = sources.map(({ text }) => text).join("");
    const own = Object.keys(schema.types)
      .map((token) => token.split(":").at(-1) ?? "")
      .filter((name) => new RegExp(`^export (interface|const) ${name}\\b`, "m").test(all));
    const exported = readFileSync(join(packageRoot(), "index.ts"), "utf8").split(/\W+/);
    expect(own).not.to.be.empty;
    expect(own.filter((name) => !exported.includes(name))).to.deep.equal([]);
  });

  it("calls each `create…` of its folders: a feature that nobody calls does nothing", async () => {
    const doors = sources.filter(({ file }) => file.endsWith("index.ts"));
    expect(doors).not.to.be.empty;
    for (const { file } of doors) {
      const room = dirname(file);
      const door = (await import(join(folder, file))) as object;
      const others = sources.filter((one) => dirname(one.file) !== room);
      const idle = Object.keys(door)
        .filter((name) => name.startsWith("create"))
        .filter((name) => !others.some(({ text }) => text.includes(`${name}(`)));
      expect(idle, room).to.deep.equal([]);
    }
  });
});
