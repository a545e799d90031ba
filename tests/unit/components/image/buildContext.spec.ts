import * as fs from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import {
  getPackagedBuildContext,
  readBuildContext,
  stageBuildContext,
} from "../../../../components/image/buildContext";
import { packageRoot } from "../../../../components/util";
import { useTempDir } from "../../../support/util/tempDir";

describe("the Docker build context", () => {
  const scratch = useTempDir();
  let source: string;
  let program: string;

  beforeEach(() => {
    [source, program] = [scratch.resolve("docker"), scratch.resolve("program")];
    fs.mkdirSync(program);
    scratch.write("docker/Dockerfile", "FROM scratch\n");
    scratch.write("docker/roles/oned", "#!/bin/sh\n");
    scratch.write("docker/.dockerignore", "*.md\n");
  });

  const getDigest = (directory = source): string => readBuildContext(directory).digest;
  const stage = (): string => stageBuildContext(readBuildContext(source), program);

  it("is the package's docker/ directory", () => {
    const paths = getPackagedBuildContext().files.map((file) => file.path);
    expect(paths).to.include.members(["Dockerfile", "entrypoint"]);
    expect(getPackagedBuildContext().digest).to.equal(getDigest(join(packageRoot(), "docker")));
  });

  it("lists files in sorted order", () => {
    const paths = readBuildContext(source).files.map((file) => file.path);
    expect(paths).to.deep.equal(["Dockerfile", "roles/oned"]);
  });

  it("ignores README files and hidden files", () => {
    const before = readBuildContext(source);
    scratch.write("docker/roles/README.md", "# Roles\n");
    scratch.write("docker/.DS_Store", "");
    scratch.write("docker/roles/.oned.swp", "");
    expect(readBuildContext(source)).to.deep.equal(before);
  });

  it("has a digest that is independent of timestamps, file modes and location", () => {
    const before = getDigest();
    fs.chmodSync(join(source, "Dockerfile"), 0o600);
    fs.utimesSync(join(source, "Dockerfile"), 1, 1);
    expect(getDigest()).to.equal(before);
    fs.cpSync(source, scratch.resolve("elsewhere"), { recursive: true });
    expect(getDigest(scratch.resolve("elsewhere"))).to.equal(before);
  });

  it("has a digest that changes with any file's content or path", () => {
    const digests = [getDigest()];
    scratch.write("docker/roles/oned", "#!/bin/bash\n");
    digests.push(getDigest());
    scratch.write("docker/roles/hem");
    digests.push(getDigest());
    fs.rmSync(join(source, "roles", "hem"));
    scratch.write("docker/hem");
    digests.push(getDigest());
    expect(new Set(digests)).to.have.property("size", digests.length);
  });

  describe("stageBuildContext", () => {
    it("returns a relative, content-addressed path", () => {
      const path = stage();
      expect(path).to.equal(`.opennebula-kubernetes/docker-${getDigest().slice(0, 16)}`);
      expect(getDigest(join(program, path))).to.equal(getDigest());
    });

    it("produces the same path and file modes regardless of umask and source modes", () => {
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

    it("does not rewrite an intact directory", () => {
      const path = join(program, stage());
      const before = fs.statSync(path).ino;
      stage();
      expect(fs.statSync(path).ino).to.equal(before);
    });

    it("verifies a directory once per context, but recreates a deleted directory", () => {
      const context = readBuildContext(source);
      const path = join(program, stageBuildContext(context, program));
      stageBuildContext(context, program);
      fs.writeFileSync(join(path, "hem"), "");
      stageBuildContext(context, program);
      expect(fs.readdirSync(path)).to.include("hem");
      fs.rmSync(path, { recursive: true });
      stageBuildContext(context, program);
      expect(getDigest(path)).to.equal(context.digest);
    });

    it("recreates a modified directory", () => {
      const path = join(program, stage());
      fs.writeFileSync(join(path, "Dockerfile"), "FROM other\n");
      stage();
      expect(fs.readFileSync(join(path, "Dockerfile"), "utf8")).to.equal("FROM scratch\n");
    });

    it("leaves no temporary directories, and hides its output from Git", () => {
      stage();
      scratch.write("docker/Dockerfile", "FROM next\n");
      stage();
      const stagingRoot = join(program, ".opennebula-kubernetes");
      const entries = fs.readdirSync(stagingRoot).sort();
      expect(entries).to.have.length(3);
      expect(entries[0]).to.equal(".gitignore");
      expect(fs.readFileSync(join(stagingRoot, ".gitignore"), "utf8")).to.equal("*\n");
    });
  });
});
