import { symlinkSync } from "node:fs";
import { userInfo } from "node:os";
import { expect } from "chai";
import { accountHome } from "../../../../../cli/lib/util/homeDir";
import { findExecutable, findPlugin } from "../../../../../cli/lib/util/pulumiBinaries";
import { scratchForEach } from "../../../../support/scratch";

describe("what is installed of Pulumi", () => {
  const folder = scratchForEach();
  const executable = (name: string): string => folder.write(name, "", 0o755);

  beforeEach(() => {
    process.env["PATH"] = folder.at("path");
    process.env["PULUMI_HOME"] = folder.at("home");
  });

  it("is found on PATH", () => {
    const host = executable("path/pulumi-language-yaml");
    expect(findExecutable("pulumi-language-yaml")).to.equal(host);
    expect(findExecutable("pulumi-language-cobol")).to.equal(undefined);
  });

  it("is found beside the engine that a link on PATH leads to", () => {
    const engine = executable("engine/pulumi");
    const host = executable("engine/pulumi-language-yaml");
    folder.write("path/other");
    symlinkSync(engine, folder.at("path", "pulumi"));
    expect(findExecutable("pulumi-language-yaml")).to.equal(host);
  });

  it("is found where the engine is installed by its own script", () => {
    const host = executable("home/bin/pulumi-language-yaml");
    expect(findExecutable("pulumi-language-yaml")).to.equal(host);
  });

  it("is found where the npm package puts it, the newest first", () => {
    executable("home/versions/3.9.0/bin/pulumi-language-yaml");
    const newest = executable("home/versions/3.10.0/bin/pulumi-language-yaml");
    expect(findExecutable("pulumi-language-yaml")).to.equal(newest);
  });

  it("has plugins in versions, of which the newest counts unless one is named", () => {
    const plugin = (version: string): string =>
      executable(`home/plugins/resource-tls-v${version}/pulumi-resource-tls`);
    const [older, newer] = [plugin("5.9.1"), plugin("5.10.0")];
    executable("home/plugins/resource-tls-more-v9.0.0/pulumi-resource-tls-more");
    expect(findPlugin("tls", "")).to.equal(newer);
    expect(findPlugin("tls", "5.9.1")).to.equal(older);
    expect(findPlugin("tls", "6.0.0")).to.equal(undefined);
    expect(findPlugin("random", "")).to.equal(undefined);
  });

  it("is below the account's home, wherever HOME leads", () => {
    process.env["HOME"] = folder.path;
    expect(accountHome()).to.equal(userInfo().homedir).and.not.to.equal(folder.path);
  });

  it("has plugins on PATH, too", () => {
    const plugin = executable("path/pulumi-resource-tls");
    expect(findPlugin("tls", "5.6.1")).to.equal(plugin);
  });
});
