import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { packageRoot } from "../../../components/util";
import * as library from "../../../index";
import schema from "../../../schema.json";

const directory = join(packageRoot(), "components");
const sources = readdirSync(directory, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".ts"))
  .map((file) => ({ file, text: readFileSync(join(directory, file), "utf8") }));

describe("public API of the package", () => {
  it("exports only the component and its enums at run time", () => {
    expect(library).to.have.all.keys(
      "OpenNebula",
      "ServiceType",
      "TrafficPolicy",
      "PullPolicy",
      "SettingAction",
      "AccessMode",
      "FailurePolicy",
      "FederationMode",
      "ServiceLayout",
      "LdapEncryption",
      "LoginDriver",
      "SamlMappingMode",
      "KeyAlgorithm",
    );
    expect(library.OpenNebula.prototype).to.be.instanceOf(pulumi.ComponentResource);
  });

  it("exports every input and output type except the Kubernetes types", () => {
    const all = sources.map(({ text }) => text).join("");
    const packageTypes = Object.keys(schema.types)
      .map((token) => token.split(":").at(-1) ?? "")
      .filter((name) => new RegExp(`^export (interface|const) ${name}\\b`, "m").test(all));
    const exported = readFileSync(join(packageRoot(), "index.ts"), "utf8").split(/\W+/);
    expect(packageTypes).not.to.be.empty;
    expect(packageTypes.filter((name) => !exported.includes(name))).to.deep.equal([]);
  });

  it("calls every create function that a module exports", async () => {
    const entryPoints = sources.filter(({ file }) => file.endsWith("index.ts"));
    expect(entryPoints).not.to.be.empty;
    for (const { file } of entryPoints) {
      const moduleDirectory = dirname(file);
      const exports = (await import(join(directory, file))) as object;
      const others = sources.filter((source) => dirname(source.file) !== moduleDirectory);
      const uncalled = Object.keys(exports)
        .filter((name) => name.startsWith("create"))
        .filter((name) => !others.some(({ text }) => text.includes(`${name}(`)));
      expect(uncalled, moduleDirectory).to.deep.equal([]);
    }
  });
});
