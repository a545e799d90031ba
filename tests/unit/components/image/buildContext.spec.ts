import * as fs from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import {
  ownBuildContext,
  readBuildContext,
  stageBuildContext,
} from "../../../../components/image/buildContext";
import { packageRoot } from "../../../../components/util";
import { scratchForEach } from "../../../support/scratch";

describe("build context", () => {
  const scratch = scratchForEach();
  let source: string;
  let program: string;

  beforeEach(() => {
    [source, program] = [scratch.at("docker"), scratch.at("program")];
    fs.mkdirSync(program);
    scratch.write("docker/Dockerfile", "FROM scratch\n");
    scratch.write("docker/roles/oned", "#!/bin/sh\n");
    scratch.write("docker/.dockerignore", "*.md\n");
  });

  const digestOf = (folder = source): string => readBuildContext(folder).digest;
  const stage = (): string => stageBuildContext(readBuildContext(source), program);

  it("is docker/ of this package", () => {
    const paths = ownBuildContext().files.map((file) => file.path);
    expect(paths).to.include.members(["Dockerfile", "entrypoint"]);
    expect(ownBuildContext().digest).to.equal(digestOf(join(packageRoot(), "docker")));
  });

  it("has its files in one order, whatever the file system's is", () => {
    const paths = readBuildContext(source).files.map((file) => file.path);
    expect(paths).to.deep.equal(["Dockerfile", "roles/oned"]);
  });

  it("is the same in a clone on Windows and in the npm package, beside what editors leave", () => {
    const before = readBuildContext(source);
    scratch.write("docker/Dockerfile", "FROM scratch\r\n");
    scratch.write("docker/roles/README.md", "# Roles\n");
    scratch.write("docker/.DS_Store", "");
    scratch.write("docker/roles/.oned.swp", "");
    expect(readBuildContext(source)).to.deep.equal(before);
  });

  it("has a digest that neither times nor modes nor the folder change", () => {
    const before = digestOf();
    fs.chmodSync(join(source, "Dockerfile"), 0o600);
    fs.utimesSync(join(source, "Dockerfile"), 1, 1);
    expect(digestOf()).to.equal(before);
    fs.cpSync(source, scratch.at("elsewhere"), { recursive: true });
    expect(digestOf(scratch.at("elsewhere"))).to.equal(before);
  });

  it("has a digest that every content, name and boundary changes", () => {
    const digests = [digestOf()];
    scratch.write("docker/roles/oned", "#!/bin/bash\n");
    digests.push(digestOf());
    scratch.write("docker/roles/hem");
    digests.push(digestOf());
    fs.rmSync(join(source, "roles", "hem"));
    scratch.write("docker/hem");
    digests.push(digestOf());
    expect(new Set(digests)).to.have.property("size", digests.length);
  });

  describe("staged for Docker", () => {
    it("lies at a relative path that is named by its content", () => {
      const path = stage();
      expect(path).to.equal(`.opennebula-kubernetes/docker-${digestOf().slice(0, 16)}`);
      expect(digestOf(join(program, path))).to.equal(digestOf());
    });

    it("lies at the same path on a machine with other modes, and has the same modes there", () => {
      const before = stage();
      fs.rmSync(join(program, before), { recursive: true });
      const mask = process.umask(0o077);
      fs.chmodSync(join(source, "roles", "oned"), 0o700);
      try {
        expect(stage()).to.equal(before);
      } finally {
        process.umask(mask);
      }
      const mode = (path: string): number => fs.statSync(join(program, before, path)).mode & 0o777;
      expect(["", "roles"].map(mode)).to.deep.equal([0o755, 0o755]);
      expect(["Dockerfile", "roles/oned"].map(mode)).to.deep.equal([0o644, 0o644]);
    });

    it("is left alone while it is complete", () => {
      const path = join(program, stage());
      const before = fs.statSync(path).ino;
      stage();
      expect(fs.statSync(path).ino).to.equal(before);
    });

    it("is looked through once for each context, unless it has gone", () => {
      const context = readBuildContext(source);
      const path = join(program, stageBuildContext(context, program));
      stageBuildContext(context, program);
      fs.writeFileSync(join(path, "hem"), "");
      stageBuildContext(context, program);
      expect(fs.readdirSync(path)).to.include("hem");
      fs.rmSync(path, { recursive: true });
      stageBuildContext(context, program);
      expect(digestOf(path)).to.equal(context.digest);
    });

    it("is made anew when someone changed it", () => {
      const path = join(program, stage());
      fs.writeFileSync(join(path, "Dockerfile"), "FROM other\n");
      stage();
      expect(fs.readFileSync(join(path, "Dockerfile"), "utf8")).to.equal("FROM scratch\n");
    });

    it("leaves nothing half-made behind, and nothing for git to see", () => {
      stage();
      scratch.write("docker/Dockerfile", "FROM next\n");
      stage();
      const store = join(program, ".opennebula-kubernetes");
      const entries = fs.readdirSync(store).sort();
      expect(entries).to.have.length(3);
      expect(entries[0]).to.equal(".gitignore");
      expect(fs.readFileSync(join(store, ".gitignore"), "utf8")).to.equal("*\n");
    });
  });
});
